// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/permissions.hpp"

#include "actors/extensions/queue/message.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

namespace {

using access::amqp_right;

/// Of one message. Each may need a match on the I/O thread.
constexpr size_t checked_keys_max = 256;

/// Makes several checks, and keeps the first refusal.
struct name_checks {
  session& client;
  result<void> ok = {};

  void name(amqp_right right, std::string_view kind, std::string_view text) {
    if (ok)
      ok = client.caller()->check_name(right, client.space, kind, text);
  }

  /// Checks the exchange and the routing key of a binding.
  void source(const method& x) {
    name(amqp_right::read, "exchange", x.exchange);
    if (!ok || client.caller()->account()->topics.empty())
      return;
    auto found = client.hub().routes.exchange(client.space, x.exchange);
    if (!found || found->exchange.value().type == actors::exchange_type::topic)
      ok = client.caller()->check_topic(amqp_right::read, client.space,
                                        x.exchange, x.key);
  }
};

} // namespace

outcome<> check_permission(session& client, const method& x) {
  using enum method_id;
  if (!client.caller()->account())
    return {};
  name_checks needs{client};
  switch (x.id) {
  case basic_publish:
    needs.name(amqp_right::write, "exchange", x.exchange);
    break;
  case queue_declare:
    if (!x.passive && !x.queue.starts_with(actors::reply_queue))
      needs.name(amqp_right::configure, "queue", x.queue);
    break;
  case queue_delete:
    needs.name(amqp_right::configure, "queue", x.queue);
    break;
  case exchange_declare:
  case exchange_delete:
    if (!x.passive)
      needs.name(amqp_right::configure, "exchange", x.exchange);
    break;
  case queue_bind:
  case queue_unbind:
    needs.name(amqp_right::write, "queue", x.queue);
    needs.source(x);
    break;
  case exchange_bind:
  case exchange_unbind:
    needs.name(amqp_right::write, "exchange", x.destination);
    needs.source(x);
    break;
  case basic_consume:
  case basic_get:
  case queue_purge:
    if (x.queue != actors::reply_queue)
      needs.name(amqp_right::read, "queue", x.queue);
    break;
  default:
    break;
  }
  return needs.ok ? outcome<>{} : refusal::of(needs.ok.error());
}

outcome<> check_topics(session& client, const actors::exchange_spec& exchange,
                       std::string_view key, std::string_view headers) {
  auto& caller = *client.caller();
  if (!caller.account() || caller.account()->topics.empty()
      || exchange.type != actors::exchange_type::topic)
    return {};
  auto keys = actors::routing_keys(key, headers);
  if (keys.size() > checked_keys_max)
    return refusal{reply_code::precondition_failed,
                   "a user with topic permissions may give a message "
                     + std::to_string(checked_keys_max) + " routing keys"};
  for (auto each : keys)
    if (auto ok = caller.check_topic(amqp_right::write, client.space,
                                     exchange.name, each);
        !ok)
      return refusal::of(ok.error());
  return {};
}

outcome<> check_adoption(session& client, const actors::stored_object& log) {
  auto& caller = *client.caller();
  access::action what{"update", log.kind->group, log.kind->plural,
                      "",       client.space,    log.name()};
  if (!caller.account() || caller.rights().allows(caller.who(), what))
    return {};
  return refusal::of(caller.refuse(
    what,
    {ec::forbidden, "the " + std::string{log.kind->name} + " '"
                      + std::string{log.name()} + "' is not an exchange, and "
                      + caller.who().user + " has no role to update it"}));
}

task<outcome<>> check_shared_log(session& client, std::string exchange) {
  if (!client.caller()->account())
    co_return outcome<>{};
  for (const auto* kind : actors::kinds()) {
    if (kind->role != actors::kind_role::log || kind->has_own_names
        || kind == &actors::channel_kind)
      continue;
    actors::object_query what{kind, client.space,
                              actors::object_name_for(exchange), false};
    auto found = co_await client.bus().find_objects(what);
    if (!found)
      co_return refusal::of(found.error());
    for (const auto& log : found->objects)
      EVENTD_CO_TRY(check_adoption(client, *log));
  }
  co_return outcome<>{};
}

} // namespace eventd::runtime::amqp
