// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <string>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include "runtime/backup/backup_maker.hpp"
#include "runtime/file/slow_work.hpp"
#include "runtime/http/http_session.hpp"
#include "runtime/net/wakeup.hpp"
#include "runtime/rest/routes.hpp"

/// Streams a backup. Other threads read the disk, one piece at a time.
namespace eventd::runtime {

namespace {

constexpr std::string_view without_majority_query = "withoutMajority=true";

/// Lets the kernel cut the connection if the client takes no byte for so long.
/// Unlike the deadline of a write, this spares a client that is only slow.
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
    if (is_there)
      is_there = co_await session.write(*piece);
    if (!is_there)
      co_return failure{ec::unreachable,
                        "the client has left, or has stopped reading"};
    if (shared.draining)
      co_return failure{ec::shutting_down, "the node stops"};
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
  auto query = session.request().query;
  if (!query.empty() && query != without_majority_query)
    return failure{ec::invalid_request,
                   "the only parameter is "
                     + std::string{without_majority_query},
                   std::string{query}};
  const auto& maker = session.shared().wiring.backups;
  if (!maker)
    return failure{ec::not_found, "this node has no data directory"};
  if (const auto& node = session.shared().options;
      node.stats->disk.is_stalled(node.mono_us() / 1'000))
    return failure{ec::io_error, "the disk is stalled; ask another node"};
  const auto& caller = *session.caller();
  return maker->claim(caller.who().user + " at " + caller.address());
}

} // namespace

task<> handle_backup(http_session& session) {
  if (auto ok = admit_backup(session); !ok)
    co_return co_await session.fail(ok.error());
  slow_work threads{session.worker().context()};
  // A silent client keeps all others from taking a backup.
  limit_client_silence(session, session.bounds().idle_timeout_s * 1'000 / 3);
  auto sent = co_await send_backup(session, threads);
  limit_client_silence(session, 0);
  if (sent)
    spdlog::info("backup: sent {} bytes", *sent);
  else
    spdlog::warn("backup: failed: {}", sent.error().detail);
  // This comes before the end of the answer, so the client can ask again.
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
    co_await session.end_stream();
  else if (session.status() == 0)
    co_await session.fail_as_node(sent.error());
  else
    session.cut_answer();
}

} // namespace eventd::runtime
