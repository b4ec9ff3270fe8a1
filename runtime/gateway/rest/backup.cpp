// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <string>

#include <boost/asio/post.hpp>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include "runtime/base/file/slow_work.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/cluster/backup/backup_maker.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

/// Streams a backup. Other threads read the disk, one piece at a time.
namespace eventd::runtime {

namespace {

constexpr std::string_view without_majority_query = "withoutMajority=true";

/// How long a request waits for an evicted backup to remove its checkpoint.
constexpr int64_t eviction_wait_ms = 10'000;

/// How long a client may be silent, and how far it may fall behind.
uint64_t backup_timeout_ms(const http_session& session) {
  return session.bounds().idle_timeout_s * 1'000 / 3;
}

/// Lets the kernel cut the connection if the client reads nothing for `ms`.
/// Unlike a write deadline, this spares a client that is only slow.
/// @param ms 0 turns it off
void limit_client_silence(http_session& session, uint64_t ms) {
  auto value = static_cast<unsigned>(ms);
  ::setsockopt(session.socket()->raw().native_handle(), IPPROTO_TCP,
               TCP_USER_TIMEOUT, &value, sizeof value);
}

/// Sends all but the end of the answer, and returns the number of bytes.
task<result<uint64_t>> send_backup(http_session& session, slow_work& threads) {
  auto& shared = session.shared();
  auto maker = shared.wiring.backups;
  auto is_alone = session.request().query == without_majority_query;
  auto begin = [maker, is_alone] { return maker->begin(is_alone); };
  auto next = [maker] { return maker->next(); };
  std::string place = "the data directory";
  auto piece = co_await threads.run(place, begin);
  if (!piece)
    co_return piece.error();
  auto& head = session.begin(200);
  add_header(head, "Content-Type", "application/octet-stream");
  add_header(head, "Cache-Control", "no-store");
  auto is_there = co_await session.begin_stream();
  uint64_t bytes = 0;
  while (!piece->empty()) {
    maker->slot().begin_write(session.bus().now_ms());
    if (is_there)
      is_there = co_await session.write(*piece);
    maker->slot().end_write(piece->size(), session.bus().now_ms());
    if (maker->slot().is_free_soon())
      co_return failure{
        ec::conflict,
        "the client reads too slowly, and another has asked for a backup"};
    if (!is_there)
      co_return failure{ec::unreachable,
                        "the client has left, or has stopped reading"};
    if (shared.draining)
      co_return failure{ec::shutting_down, "the node is stopping"};
    bytes += piece->size();
    piece = co_await threads.run(place, next);
    if (!piece)
      co_return piece.error();
  }
  co_return bytes;
}

result<void> admit_backup(http_session& session) {
  // Even a page that may use the API must not get the keys.
  if (!session.header("origin").empty()
      || !session.header("sec-fetch-site").empty())
    return failure{ec::forbidden,
                   "a web page may not take a backup; use eventctl backup"};
  EVENTD_TRY(session.check_account("take a backup"));
  auto query = session.request().query;
  if (!query.empty() && query != without_majority_query
      && query != "withoutMajority=false")
    return failure{ec::invalid_request,
                   "the only parameter is "
                     + std::string{without_majority_query},
                   std::string{query}};
  if (!session.shared().wiring.backups)
    return failure{ec::not_found, "this node has no data directory"};
  if (const auto& node = session.shared().options;
      node.stats->disk.is_stalled(node.mono_us() / 1'000))
    return failure{ec::io_error, "the disk is stalled; ask another node"};
  return {};
}

task<result<void>> claim_backup_slot(http_session& session) {
  auto& on = session.bus();
  auto& slot = session.shared().wiring.backups->slot();
  backup_slot::client self;
  self.name
    = session.caller()->who().user + " at " + session.caller()->address();
  self.lag_ms_max = static_cast<int64_t>(backup_timeout_ms(session));
  self.evict = [&on, weak = session.weak_from_this()] {
    net::post(on.context(), [weak] {
      if (auto slow = weak.lock())
        slow->close();
    });
  };
  for (auto end_ms = on.now_ms() + eviction_wait_ms;;) {
    auto ok = slot.claim(self, on.now_ms());
    if (ok || !slot.is_free_soon() || on.now_ms() >= end_ms)
      co_return ok;
    co_await sleep_ms(limits::owner_retry_ms);
  }
}

} // namespace

task<> handle_backup(http_session& session) {
  if (auto ok = admit_backup(session); !ok)
    co_return co_await session.fail(ok.error());
  if (auto ok = co_await claim_backup_slot(session); !ok)
    co_return co_await session.fail(ok.error());
  slow_work threads{session.worker().context()};
  // A silent client would block the backups of all other clients.
  limit_client_silence(session, backup_timeout_ms(session));
  auto sent = co_await send_backup(session, threads);
  limit_client_silence(session, /*ms=*/0);
  if (sent)
    spdlog::info("backup: sent {} bytes", *sent);
  else
    spdlog::warn("backup: failed: {}", sent.error().detail);
  // Ends the backup before the answer, so the client can ask again at once.
  auto end = [maker = session.shared().wiring.backups] {
    maker->end();
    return true;
  };
  std::string place = "the checkpoint";
  auto ended = co_await threads.run(place, end);
  while (!ended && ended.error() == ec::overloaded
         && !session.shared().draining) {
    co_await sleep_ms(limits::stream_retry_ms);
    ended = co_await threads.run(place, end);
  }
  if (sent)
    co_return co_await session.end_stream();
  if (session.status() == 0)
    co_return co_await session.fail_as_node(sent.error());
  session.cut_answer();
  // The audit log has the 200 with which the answer began.
  session.caller()->note_change(session.action(), session.status(),
                                sent.error().detail);
}

task<> handle_backup_confirmation(http_session& session) {
  if (auto ok = admit_backup(session); !ok)
    co_return co_await session.fail(ok.error());
  auto now_s
    = static_cast<uint64_t>(session.shared().options.wall_ms() / 1'000);
  auto note = [maker = session.shared().wiring.backups, now_s] {
    return maker->last().set(now_s);
  };
  slow_work threads{session.worker().context()};
  std::string place = "the data directory";
  auto done = co_await threads.run(place, note);
  if (!done)
    co_return co_await session.fail_as_node(done.error());
  co_await session.answer_uncached("application/json", "{}");
}

} // namespace eventd::runtime
