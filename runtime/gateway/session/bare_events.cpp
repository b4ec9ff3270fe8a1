// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A WebSocket on a channel's events: the CloudEvents WebSocket binding.

#include "actors/base/text/debug_log.hpp"
#include "runtime/gateway/bus/channel_follower.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/session/routes.hpp"
#include "runtime/gateway/websocket/websocket.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

void close_for(websocket& socket, const failure& why) {
  auto code = close_code::bad_event;
  if (is_retryable(why))
    code = close_code::try_later;
  else if (why == ec::not_found)
    code = close_code::no_channel;
  else if (why == ec::forbidden || why == ec::unauthorized)
    code = lock_out_code(why);
  else if ((why.offset && why != ec::id_reused) || why.partitions > 0)
    code = close_code::gap;
  socket.close(code, why.detail);
}

failure gap_of(const channel_follower& x) {
  const auto& at = x.place();
  return {x.gap() == "epoch" ? ec::epoch_mismatch : ec::offset_trimmed,
          "events are gone: the channel begins at offset "
            + std::to_string(at.next.value) + " of epoch "
            + std::to_string(at.epoch.value),
          at.next.value};
}

task<> send_bare(websocket_ptr socket, channel_follower& x) {
  x.on_event = [&](feed_page& page, size_t i) {
    socket->send_shared(page, i, "bare", [&] {
      auto epoch = std::to_string(x.place().epoch.value);
      return (R"({"eventdepoch":")" + epoch + "\",").append(page.json(i), 1);
    });
  };
  x.on_gap = [&] { close_for(*socket, gap_of(x)); };
  if (auto ok = co_await x.run(*socket); !ok)
    close_for(*socket, ok.error());
}

task<result<std::shared_ptr<channel_follower>>>
open_bare(http_session& session) {
  EVENTD_CO_ASSIGN(auto query, parse_read_query(session.request().query));
  if (query.to || query.limit || query.last || query.wait_ms > 0)
    co_return failure{
      ec::invalid_request,
      "a WebSocket takes the parameters from, epoch, filter and partition"};
  auto x = std::make_shared<channel_follower>(
    session.bus(), std::string{session.request().key}, query.filter);
  EVENTD_CO_TRY(co_await x->open(query.from, query.epoch, query.partition));
  if (!x->gap().empty())
    co_return gap_of(*x);
  co_return x;
}

} // namespace

task<> handle_bare_events(http_session& session) {
  auto opened = co_await open_bare(session);
  if (!opened)
    co_return co_await session.fail(opened.error());
  auto socket = co_await accept_websocket(session, "cloudevents.json");
  if (!socket)
    co_return;
  auto& on = session.bus();
  auto& follower = **opened;
  spawn(on.context(), send_bare(socket, follower), *opened);
  auto key = session.request().key;
  auto publishing = access::on_events("create", key);
  // Messages are stored one at a time, so that none follows a refused event.
  while (auto text = co_await socket->read()) {
    EVENTD_TRACE("WebSocket client {}: publish {}", session.caller()->address(),
                 key);
    auto ok = session.caller()->count(publishing, text->size());
    if (ok)
      ok = session.caller()->check(publishing);
    if (!ok)
      close_for(*socket, ok.error());
    else if (auto stored = co_await on.publish(key, *text); !stored)
      close_for(*socket, stored.error());
  }
  follower.end();
  co_await socket->finish();
}

} // namespace eventd::runtime
