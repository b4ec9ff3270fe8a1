// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/server/worker.hpp"

#include <functional>

#include <boost/asio/co_spawn.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/text/debug_log.hpp"
#include "runtime/base/threads/io_loop.hpp"
#include "runtime/gateway/server/client_connection.hpp"

namespace eventd::runtime {

namespace {

task<result<actors::object_list>>
find_delivery_secret(server_shared& shared, bridge& asks,
                     actors::object_query what) {
  if (!shared.serving)
    co_return failure{ec::overloaded, "the node does not know its Secrets yet"};
  co_return co_await asks.ask(shared.wiring.store, actors::atom::find_v, what);
}

dispatcher_options dispatcher_options_of(server_shared& shared, bridge& asks) {
  dispatcher_options x{shared.deliveries, shared.answers, shared.draining};
  x.attempts_max = shared.options.bounds.deliveries_max;
  x.idle_connections_max = shared.options.bounds.idle_connections_max;
  x.proxy = shared.options.proxy;
  x.guard = shared.authority.targets();
  x.wall_ms = shared.options.wall_ms;
  x.find_secret = [&shared, &asks](actors::object_query what) {
    return find_delivery_secret(shared, asks, std::move(what));
  };
  x.on_ended = [&shared] { shared.one_ended(); };
  return x;
}

} // namespace

io_worker::io_worker(caf::actor_system& system, server_shared& shared)
  : shared_(shared), work_(context_.get_executor()),
    timer_(context_.get_executor()),
    bus_(system, context_, shared,
         std::bind_front(&dispatcher::deliver, &dispatcher_)),
    dispatcher_(context_, dispatcher_options_of(shared, bus_.asks())) {}

void io_worker::run() {
  if (shared_.options.counts_seconds)
    spawn(context_, count_seconds());
  run_io_loop(context_);
}

task<> io_worker::count_seconds() {
  for (;;) {
    timer_.expires_after(std::chrono::seconds{1});
    auto [cancelled] = co_await timer_.async_wait(no_throw);
    if (cancelled)
      co_return;
    pass_second();
  }
}

void io_worker::pass_second() {
  bus_.pass_second();
  dispatcher_.sweep();
  // A connection that closes leaves the set only later, from its coroutine.
  for (auto* x : connections_)
    x->pass_second();
  dismiss_clients();
}

/// To its clients, a node that is cut off looks like one that stops. They all
/// know how to go on after that.
void io_worker::dismiss_clients() {
  // A removed node waits for the map too, so that it can answer its removal.
  if (!shared_.is_cut_off() || !shared_.wiring.map->is_cut_off())
    return;
  failure why{ec::shutting_down, shared_.why_cut_off()};
  for (auto* x : connections_)
    x->dismiss(why);
  bus_.end_waits(why);
}

void io_worker::adopt(wire_protocol& protocol, accepted_socket socket) {
  // It may have missed `drain` or `stop`.
  if (socket.pod ? !work_.owns_work() : shared_.draining.load())
    return;
  auto x = protocol.adopt(std::move(socket));
  enter(x.get());
  net::co_spawn(context_, x->start(protocol),
                [x](const std::exception_ptr& thrown) {
                  log_exception(thrown);
                  x->after_run();
                });
}

bool io_worker::may_log(std::string_view topic) {
  auto& until_s = silent_until_s_[topic];
  if (now_s() < until_s)
    return false;
  until_s = now_s() + refusal_silence_s;
  return true;
}

void io_worker::warn_rarely(std::string_view topic, std::string_view detail) {
  if (may_log(topic))
    spdlog::warn("{}: {}", topic, detail);
  else
    EVENTD_DEBUG("{}: {}", topic, detail);
}

void io_worker::warn_rarely_of(std::string_view topic, std::string_view subject,
                               std::string_view detail) {
  if (may_log("subjects"))
    warned_.clear();
  if (warned_.size() < warned_subjects_max
      && warned_.emplace(topic, subject).second)
    spdlog::warn("{}: {}", topic, detail);
  else
    EVENTD_DEBUG("{}: {}", topic, detail);
}

void io_worker::note_slow_client(std::string_view address) {
  if (!may_log("slow clients"))
    return;
  spdlog::warn("clients that send or read slowly hold too much memory, so the "
               "node closes connections, such as one of {}",
               address);
}

void io_worker::drain() {
  bus_.drain();
  for (auto* x : connections_)
    x->drain();
}

void io_worker::stop() {
  timer_.cancel();
  for (auto* x : connections_)
    x->close();
  dispatcher_.close();
  bus_.close();
  work_.reset();
}

} // namespace eventd::runtime
