// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/handshake.hpp"

#include "actors/base/object/metadata.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

using enum method_id;

namespace {

constexpr uint16_t proposed_heartbeat_s = 60;
constexpr uint32_t frame_bytes_min = 4'096;

/// Shorter than the silence after which nodes close their link.
constexpr int64_t routes_lease_ms = 500;

std::string server_properties() {
  std::string capabilities;
  for (const auto* name :
       {"publisher_confirms", "exchange_exchange_bindings", "basic.nack",
        "consumer_cancel_notify", "connection.blocked",
        "authentication_failure_close", "per_consumer_qos", "direct_reply_to",
        "consumer_priorities"})
    actors::add_field(capabilities, {name, 't', "\1"});
  std::string made;
  actors::add_field(made, {"capabilities", 'F', capabilities});
  for (auto [name, value] : {std::pair{"product", "eventd"},
                             {"version", EVENTD_VERSION},
                             {"platform", "C++"},
                             {"cluster_name", "eventd"},
                             {"copyright", "The eventd authors"},
                             {"information", "Licensed under Apache-2.0"}})
    actors::add_field(made, {name, 'S', value});
  return made;
}

} // namespace

void handshake::begin() {
  auto takes_certificates = !client_.shared().options.access.client_ca.empty();
  client_.send(0, connection_start, uint8_t{0}, uint8_t{9},
               long_bytes{server_properties()},
               long_bytes{takes_certificates ? "PLAIN AMQPLAIN EXTERNAL"
                                             : "PLAIN AMQPLAIN"},
               long_bytes{"en_US"});
}

task<outcome<>> handshake::take(const method& x) {
  if (x.id != next_)
    co_return refusal{reply_code::command_invalid,
                      "this method is not expected on channel 0 now"};
  if (x.id == connection_start_ok)
    co_return co_await start(x);
  if (x.id == connection_tune_ok)
    co_return tune(x);
  if (x.id == connection_open)
    co_return co_await open(x);
  auto done = co_await renew_token(std::string{x.secret});
  if (done)
    client_.send(0, connection_update_secret_ok);
  co_return done;
}

/// A login with a password does not expire, so it needs no new secret.
task<outcome<>> handshake::renew_token(std::string token) {
  const auto& caller = *client_.caller();
  if (!caller.is_checked() || caller.account())
    co_return outcome<>{};
  auto known = co_await find_owner<void>(
    [&] { return client_.log_in(token, logging_in); });
  if (!known)
    co_return refusal::of(known.error());
  if (caller.who().user != client_.user)
    co_return refusal{reply_code::not_allowed,
                      "the new token belongs to another user"};
  co_return outcome<>{};
}

task<outcome<>> handshake::log_in(login given) {
  const auto& caller = *client_.caller();
  auto known = co_await client_.log_in(given.user, given.password, logging_in);
  if (known) {
    auto has_token = caller.is_checked() && !caller.account();
    client_.user = has_token ? caller.who().user : given.user;
    co_return outcome<>{};
  }
  auto why = refusal::of(known.error());
  if (why.code == reply_code::access_refused)
    why.detail = "Login was refused: " + why.detail;
  co_return why;
}

task<outcome<>> handshake::start(const method& x) {
  EVENTD_CO_ASSIGN(auto given, decode_login(x.type, x.secret));
  EVENTD_CO_TRY(co_await log_in(given));
  auto properties = actors::table_to_json(x.table);
  auto can = actors::object_at(properties, "capabilities");
  client_.hears_cancel = can["consumer_cancel_notify"] == true;
  client_.hears_blocked = can["connection.blocked"] == true;
  // These libraries expect it of every server that does not call itself
  // RabbitMQ. Celery uses the first.
  client_.qos_changes_consumers
    = properties["product"] == "py-amqp"
      || properties["product"] == "node-amqp-coffee";
  client_.send(0, connection_tune, limits::amqp_channels_max,
               limits::amqp_frame_bytes_max, proposed_heartbeat_s);
  next_ = connection_tune_ok;
  co_return outcome<>{};
}

/// Zero means that the client has no limit of its own.
outcome<> handshake::tune(const method& x) {
  channels_max = x.count == 0 ? limits::amqp_channels_max : x.count;
  auto bytes = x.size == 0 ? limits::amqp_frame_bytes_max : x.size;
  if (channels_max > limits::amqp_channels_max)
    return refusal{reply_code::not_allowed,
                   "channel_max must be at most "
                     + std::to_string(limits::amqp_channels_max)};
  if (bytes < frame_bytes_min || bytes > limits::amqp_frame_bytes_max)
    return refusal{reply_code::not_allowed,
                   "frame_max must be from " + std::to_string(frame_bytes_min)
                     + " to " + std::to_string(limits::amqp_frame_bytes_max)};
  client_.frame_bytes_max = bytes;
  heartbeat_s = x.heartbeat_s;
  next_ = connection_open;
  return {};
}

task<outcome<>> handshake::open(const method& x) {
  client_.virtual_host = x.virtual_host;
  client_.space = actors::namespace_of_vhost(x.virtual_host);
  if (actors::is_reserved_namespace(client_.space))
    co_return refusal{reply_code::not_allowed,
                      "vhost " + client_.virtual_host
                        + " not found: that namespace is reserved"};
  EVENTD_CO_TRY(co_await catch_up());
  auto& caller = *client_.caller();
  caller.catch_up();
  if (!caller.may_enter(client_.virtual_host)) {
    failure why{ec::forbidden, "access to vhost '" + client_.virtual_host
                                 + "' refused for user '" + client_.user + "'"};
    co_return refusal{reply_code::not_allowed,
                      caller.refuse(logging_in, why).detail};
  }
  client_.send(0, connection_open_ok, "");
  next_ = connection_update_secret;
  co_return outcome<>{};
}

bool handshake::may_be_stale() const {
  return is_done() && client_.hub().wiring.link
         && (client_.bus().now_ms() - client_.node.current_at_ms
               > routes_lease_ms
             || client_.hub().wiring.map->is_behind());
}

task<outcome<>> handshake::catch_up() {
  auto& bus = client_.bus();
  auto end_ms = bus.now_ms() + limits::amqp_timeout_ms;
  for (uint64_t tries = 0;; ++tries) {
    auto asked_ms = bus.now_ms();
    // Any fresh read waits for all that shard 0 has stored.
    auto read = co_await bus.find_objects({&actors::queue_kind, "-", "-"});
    if (read) {
      client_.node.current_at_ms = asked_ms;
      co_return outcome<>{};
    }
    if (!client_.is_live() || !is_done() || bus.now_ms() >= end_ms)
      co_return refusal{reply_code::connection_forced,
                        "this node cannot serve: " + read.error().detail};
    co_await session::pause(tries);
  }
}

} // namespace eventd::runtime::amqp
