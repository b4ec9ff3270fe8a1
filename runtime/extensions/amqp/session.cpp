// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/session.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/text/token.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "runtime/extensions/amqp/receiver.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

namespace {

constexpr size_t unsent_bytes_wanted = size_t{512} << 10;

/// The time that resumed receivers get for their deliveries before the next
/// ones resume. It is longer if connections compete for the node's memory.
constexpr int64_t resume_pause_ms = 2;
constexpr int64_t crowded_resume_pause_ms = 100;

} // namespace

access::action action_on(const actors::route_target& x, std::string_view verb,
                         std::string_view subresource) {
  auto made = access::on_events(verb, x.log_key);
  made.subresource = subresource;
  return made;
}

session::session(accepted_socket x, node_state& of_node)
  : client_connection(std::move(x)), node(of_node),
    id(actors::new_token().substr(0, 20)), progress(bus().context()),
    output_charge_(shared().session_bytes) {}

session::session(io_worker& worker, std::shared_ptr<access::caller> caller,
                 node_state& of_node)
  : client_connection(worker, std::move(caller)), node(of_node),
    id(actors::new_token().substr(0, 20)), progress(bus().context()),
    output_charge_(shared().session_bytes), is_writing_(true),
    is_open_locally_(true) {}

std::string& session::output() {
  if (!std::exchange(is_writing_, true))
    net::post(bus().context(), [self = shared_from_this()] { self->write(); });
  return output_;
}

void session::write() {
  writing_ = std::exchange(output_, {});
  is_writing_ = !writing_.empty();
  charge_output();
  if (!is_writing_)
    return writing_.shrink_to_fit();
  sent_s_ = bus().now_s();
  net::async_write(*socket_, net::buffer(writing_),
                   [self = shared_from_this()](auto failed, size_t) {
                     // What the client has sent before it left still counts.
                     self->has_left_ = self->has_left_ || failed;
                     self->write();
                     self->progress.notify();
                     if (std::exchange(self->was_full_, false))
                       self->on_room();
                   });
}

void session::charge_output() {
  output_charge_.set(unsent() + resumed_bytes_);
  node_output_charge_.set(output_charge_.bytes());
}

bool session::is_memory_short() const {
  return shared().session_bytes.used() > shared().session_bytes.bytes_max() / 2;
}

bool session::wants_deliveries() {
  charge_output();
  auto has_room = unsent() < unsent_bytes_wanted && takes_deliveries();
  was_full_ = was_full_ || !has_room;
  return has_room;
}

bool session::takes_deliveries() const {
  return !has_left_
         && unsent() < (is_memory_short() ? limits::small_body_bytes_max
                                          : 4 * unsent_bytes_wanted);
}

bool session::has_memory_for(size_t bytes) const {
  if (bytes > limits::amqp_large_bytes && bytes > resumed_bytes_
      && node.output_bytes.used() >= node.pool_bytes / 8 * 3) {
    node.starved_at_ms = bus().now_ms();
    return false;
  }
  return bytes <= limits::small_body_bytes_max || bytes <= resumed_bytes_
         || node.output_bytes.used() < node.output_bytes.bytes_max()
         || shared().session_bytes.left() > 0;
}

void session::await_room(receiver& x, size_t bytes) {
  if (!std::exchange(x.awaits_room, true))
    paused_.emplace_back(&x, bytes);
  if (!std::exchange(is_resuming_, true))
    spawn(bus().context(), resume_receivers(), shared_from_this());
}

void session::stop_awaiting_room(const receiver& x) {
  if (x.awaits_room)
    paused_.remove_if([&x](const auto& each) { return each.first == &x; });
}

task<> session::resume_receivers() {
  while (is_live() && !paused_.empty()) {
    if (!wants_deliveries()) {
      co_await progress.wait();
      continue;
    }
    size_t bytes = 0;
    while (!paused_.empty() && bytes < unsent_bytes_wanted
           && has_memory_for(paused_.front().second)) {
      auto [next, size] = paused_.front();
      paused_.pop_front();
      bytes += size;
      next->awaits_room = false;
      next->poke();
    }
    resumed_bytes_ = bytes;
    charge_output();
    auto pause_ms
      = is_memory_short() ? crowded_resume_pause_ms : resume_pause_ms;
    co_await sleep_ms(pause_ms);
    resumed_bytes_ = 0;
    charge_output();
  }
  is_resuming_ = false;
}

void session::close() {
  is_open_locally_ = false;
  client_connection::close();
  progress.notify();
}

void session::report_loss(const actors::route_target& x) {
  if (!is_live())
    return;
  auto why = x.is_lost() ? " was lost with node " + std::to_string(x.node())
                         : " was deleted or taken over in the meantime";
  spdlog::info("AMQP client {} must connect again: {}{}", caller_->address(),
               x.log_key, why);
  abort({reply_code::connection_forced,
         title(x.queue ? "queue" : "exchange", x.spec().name) + why
           + "; connect and declare it again"});
}

void session::check_losses() {
  if (auto queue = losses.lost([this](uint64_t x) { return hub().is_away(x); }))
    report_loss(*queue);
}

outcome<> session::check(const access::action& what) {
  if (auto ok = caller_->check(what); !ok) {
    // A deleted user loses its connection, and not only this channel.
    auto is_there
      = caller_->account() ? caller_->check_again(what) : result<void>{};
    return refusal::of(is_there ? ok.error() : is_there.error());
  }
  return {};
}

/// Whether the client has this verb for any channel or queue of the namespace.
bool session::may_somewhere(std::string_view verb) const {
  if (!caller_->is_checked())
    return true;
  caller_->catch_up();
  if (caller_->has_permission(space))
    return true;
  auto may = [&](const actors::resource_kind& kind, std::string_view below) {
    return caller_->rights().allows_some(
      caller_->who(), {verb, kind.group, kind.plural, below, space});
  };
  using actors::channel_kind, actors::queue_kind;
  return may(queue_kind, "consumers") || may(queue_kind, "events")
         || may(channel_kind, "events") || may(queue_kind, "")
         || may(channel_kind, "");
}

outcome<> session::check_own_queue(bool needs_writer) {
  if (is_writer())
    return {};
  if (!needs_writer)
    for (const auto* verb :
         {"watch", "get", "list", "update", "patch", "delete"})
      if (may_somewhere(verb))
        return {};
  return check({"create", actors::queue_kind.group, "queues", "", space});
}

outcome<> session::check_publish(const actors::resource_kind& kind,
                                 std::string_view name) {
  return check({"create", kind.group, kind.plural, "events", space,
                actors::object_name_for(name)});
}

outcome<> session::check_consumer(const actors::route_target& queue) {
  if (!queue.object)
    return check_own_queue(false);
  auto now = caller_->is_checked() ? hub().routes.newest(queue) : nullptr;
  if (!now)
    return {};
  if (auto ok = caller_->check_name(access::amqp_right::read, space, "queue",
                                    now->spec().name);
      !ok)
    return refusal::of(ok.error());
  return owns(*now) ? check_sources(*now)
                    : check(action_on(*now, "create", "consumers"));
}

outcome<> session::check_sources(const actors::route_target& queue) {
  for (const auto& exchange : hub().routes.sources_of(queue))
    EVENTD_TRY(check(access::on_events(
      "watch", space + '/' + actors::object_name_for(exchange))));
  return {};
}

std::string session::title(std::string_view kind, std::string_view name) const {
  return std::string{kind} + " '" + std::string{name} + "' in vhost '"
         + virtual_host + "'";
}

task<> session::pause(uint64_t tries) {
  return sleep_ms(backoff<int64_t>(1, 100, tries));
}

task<bool> session::wait_until(std::function<bool()> is_over) {
  // The connection notifies once a second, so no timer has to be set.
  auto end_ms = bus().now_ms() + limits::amqp_timeout_ms;
  while (!is_over() && is_open() && bus().now_ms() < end_ms)
    co_await progress.wait();
  co_return is_over();
}

} // namespace eventd::runtime::amqp
