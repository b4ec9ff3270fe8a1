// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Server-sent events of all partitions of a channel. An id lists the position
// in each partition, "3:41,5:-1", so that an EventSource resumes in all.

#include <algorithm>
#include <deque>

#include "actors/base/protocol/partition.hpp"
#include "runtime/base/net/status.hpp"
#include "runtime/gateway/bus/channel_follower.hpp"
#include "runtime/gateway/bus/problem.hpp"
#include "runtime/gateway/http/event_stream.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// With more partitions, an id would not fit into the headers of a request.
constexpr uint32_t merged_partitions_max = 64;

/// The followers pause while this much text is waiting to be sent.
constexpr size_t merged_bytes_max = size_t{256} << 10;

/// Collects the events of one follower for each partition. Only the request's
/// own coroutine writes to the client.
struct merged_events final : downstream {
  explicit merged_events(net::io_context& context)
    : update(context), room(context) {}

  bool is_open() const override { return !outcome; }
  bool has_room() const override { return text.size() < merged_bytes_max; }
  task<> wait_for_room() override { return room.wait(); }
  void ping() override {}
  void flush() override { update.notify(); }

  std::string id() const {
    std::string joined;
    for (const auto& x : ids)
      joined.append(joined.empty() ? "" : ",").append(x);
    return joined;
  }

  void end(result<void> why) {
    if (!outcome)
      outcome = std::move(why);
    for (auto& x : followers)
      x.end();
    update.notify();
    room.notify();
  }

  task<result<void>> open(http_session& session, uint32_t partitions,
                          read_query query, std::string_view last_ids);
  task<> follow(size_t partition);
  task<> end_after_stored(bus& on);

  std::deque<channel_follower> followers;
  std::vector<std::string> ids; ///< Of the last event of each partition.
  std::string text;
  std::string headers;
  size_t ended_followers = 0;
  uint64_t left = 0;           ///< Events that may still be sent.
  bool tells_by_event = false; ///< `as_event` of `append_start`.
  bool tells_progress = false;
  std::optional<result<void>> outcome;
  wakeup update;
  wakeup room;
};

task<result<void>> merged_events::open(http_session& session,
                                       uint32_t partitions, read_query query,
                                       std::string_view last_ids) {
  // An EventSource reconnects with its first URL, which may be from before a
  // move.
  auto has_offset
    = query.from.what == position::kind::offset || query.epoch || query.last;
  if ((has_offset && last_ids.empty()) || query.to
      || partitions > merged_partitions_max)
    co_return actors::needs_partition(partitions);
  left = query.limit ? *query.limit : UINT64_MAX;
  tells_by_event = !session.header("sec-fetch-mode").empty();
  tells_progress = prefers(session.header_list("prefer"), "progress");
  std::string key{session.request().key};
  // A partition that the id lacks was added after the reader's last event.
  auto start = last_ids.empty() ? query.from : position{};
  read_account account;
  for (uint32_t i = 0; i < partitions; ++i) {
    auto from = start;
    std::optional<uint64_t> epoch;
    if (!last_ids.empty()) {
      auto last = parse_event_id(take_word(last_ids, ','));
      if (!last)
        co_return failure{
          ec::invalid_request,
          "Last-Event-ID must be epoch:offset for each partition",
          "last-event-id"};
      from = {position::kind::offset, last->next};
      epoch = last->epoch;
    }
    auto& follower = followers.emplace_back(session.bus(), key, query.filter);
    EVENTD_CO_TRY(co_await follower.open(from, epoch, i));
    if (!follower.gap().empty())
      co_return failure{
        follower.gap() == "epoch" ? ec::epoch_mismatch : ec::offset_trimmed,
        "events of partition " + std::to_string(i) + " are gone"};
    ids.push_back(id_before(follower.place().epoch, follower.place().next));
    account.add(follower.take_account());
  }
  add_range_notes(headers, account, query.filter_warning);
  append_start(text, id(), tells_by_event);
  co_return result<void>{};
}

task<> merged_events::follow(size_t partition) {
  auto& follower = followers[partition];
  const auto& at = follower.place();
  follower.on_event = [&](feed_page& page, size_t i) {
    ids[partition] = id_before(at.epoch, at.next + 1);
    append_sse(text, id(), /*name=*/{}, page.json(i));
    if (--left == 0)
      end({});
  };
  follower.on_skipped = [&] {
    ids[partition] = id_before(at.epoch, at.next);
    append_start(text, id(), tells_by_event);
    if (auto account = follower.take_account(); tells_progress)
      append_omissions(text, id(), {at.next.value, account});
  };
  auto done = co_await follower.run_until_failure(*this);
  if (!done || ++ended_followers == followers.size())
    end(done);
}

/// A client that has closed only its half still gets the stored events.
task<> merged_events::end_after_stored(bus& on) {
  for (auto& follower : followers) {
    auto status = co_await on.status_of(follower.place().channel);
    if (!status)
      co_return end(status.error());
    follower.end_at(status->end);
  }
}

task<> send_merged(http_session& session, event_stream& out,
                   std::shared_ptr<merged_events> all) {
  auto& on = session.bus();
  auto partitions = static_cast<uint32_t>(all->followers.size());
  auto added = actors::partition_name(session.request().key, partitions);
  for (size_t i = 0; i < partitions; ++i)
    spawn(on.context(), all->follow(i), all);
  session.when_client_leaves(
    [all, &on] { spawn(on.context(), all->end_after_stored(on), all); });
  while (out.is_open() && all->is_open()) {
    auto has_update = true;
    if (all->text.empty())
      has_update = co_await all->update.wait_ms(limits::heartbeat_ms);
    out.text = std::exchange(all->text, {});
    if (!has_update)
      out.ping();
    all->room.notify();
    if (!out.text.empty())
      co_await out.send();
    if (on.known(added))
      all->end(failure{
        ec::conflict, "partitions were added: connect again with the last id"});
  }
  auto done = all->outcome.value_or(result<void>{});
  all->end(done);
  out.text = std::move(all->text);
  if (!done && done.error() != ec::shutting_down)
    append_stream_error(out.text, done.error(), http_status(done.error().code));
  co_await out.end();
}

} // namespace

task<> stream_partitions(http_session& session, uint32_t partitions) {
  auto all = std::make_shared<merged_events>(session.bus().context());
  auto query = parse_read_query(session.request().query).value();
  if (auto ok = co_await all->open(session, partitions, std::move(query),
                                   session.header("last-event-id"));
      !ok)
    co_return co_await session.fail(ok.error());
  event_stream out{session};
  co_await out.begin(all->headers);
  co_await send_merged(session, out, all);
}

task<> stream_after_move(http_session& session, event_stream& out,
                         failure moved, uint64_t left) {
  auto all = std::make_shared<merged_events>(session.bus().context());
  read_query query;
  query.from = {position::kind::earliest};
  query.filter = parse_read_query(session.request().query)->filter;
  auto ok = co_await all->open(session, moved.partitions, std::move(query), {});
  all->left = left;
  if (ok && std::ranges::any_of(all->followers, [](const auto& follower) {
        return follower.place().next.value > 0;
      }))
    ok = failure{ec::offset_trimmed,
                 "retention has removed the first events after the move"};
  out.text += "event: moved\ndata: "
              + problem_json(moved, http_status(moved.code)) + "\n\n";
  if (!ok) {
    append_stream_error(out.text, ok.error(), http_status(ok.error().code));
    co_return co_await out.end();
  }
  all->text.insert(0, std::exchange(out.text, {}));
  co_await send_merged(session, out, all);
}

} // namespace eventd::runtime
