// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/protocol/partition.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/gateway/bus/inquiries.hpp"
#include "runtime/gateway/bus/losses.hpp"
#include "runtime/gateway/bus/read_account.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/kube_api/shown.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

/// Pauses, resumes and moves subscriptions.
namespace eventd::runtime {

namespace {

/// A pause or seek waits this long for older deliveries. With several nodes,
/// our tools go to the next one after 5 s.
constexpr int64_t open_deliveries_wait_ms = 3'000;

enum class cut_by : uint8_t { pause, seek };

/// Counts the deliveries that began before the pause or seek, and have not
/// ended. Returns none while it is not known.
task<std::optional<uint64_t>>
count_open_deliveries(bus& on, const std::vector<subscription_part>& parts,
                      cut_by cut) {
  uint64_t open = 0;
  for (const auto& part : parts) {
    auto status = co_await on.asks().ask(part.actor, actors::atom::status_v);
    // The pause may not have reached the actor yet.
    if (!status
        || (cut == cut_by::pause && !status->paused
            && status->low < status->end))
      co_return std::nullopt;
    auto newer = cut == cut_by::seek ? status->oldest.open_since_seek : 0;
    open += status->in_flight - std::min(newer, status->in_flight);
  }
  co_return open;
}

/// Waits a short while until no older delivery is open, and returns the last
/// count.
task<std::optional<uint64_t>> await_open_deliveries(bus& on, std::string key,
                                                    cut_by cut) {
  auto end_ms = on.now_ms() + open_deliveries_wait_ms;
  for (int64_t pause_ms = 2;; pause_ms = std::min<int64_t>(2 * pause_ms, 100)) {
    auto parts = co_await find_parts(on, key);
    std::optional<uint64_t> open;
    if (parts)
      open = co_await count_open_deliveries(on, *parts, cut);
    else if (parts.error() == ec::not_found
             || parts.error().reason == "NotRunning")
      open = 0;
    if (open == 0 || on.now_ms() >= end_ms)
      co_return open;
    co_await sleep_ms(pause_ms);
  }
}

task<> answer_with_open(http_session& session, std::string_view text,
                        std::optional<uint64_t> open) {
  auto& head = session.begin(200);
  if (open)
    add_header(head, "Eventd-Open-Deliveries", *open);
  if (open != 0)
    add_header(head, "Warning",
               fmt::format(R"(299 - "{} still open, and may yet arrive; )"
                           R"(to wait longer, pause until this warning ends")",
                           !open        ? "older deliveries are perhaps"
                           : *open == 1 ? "1 older delivery is"
                                        : std::to_string(*open)
                                            + " older deliveries are"));
  add_header(head, "Content-Type", "application/json");
  return session.finish(text);
}

/// Sets or removes the annotation `paused`.
task<> set_paused(http_session& session, bool paused) {
  const auto& request = session.request();
  if (!request.query.empty())
    co_return co_await session.fail({ec::invalid_request,
                                     "this request takes no parameter",
                                     std::string{request.query}});
  const auto& resources = session.shared().wiring.resources;
  std::string space{request.namespace_name};
  auto name = request.kind->run_name(request.name);
  auto changed = co_await session.bus().ask_owner<actors::resource_response>(
    resources, actors::atom::pause_v, space, name, paused);
  if (!changed)
    co_return co_await session.fail(changed.error());
  spdlog::info("subscription {} {}", request.key,
               paused ? "paused" : "resumed");
  std::optional<uint64_t> open;
  if (paused)
    open = co_await await_open_deliveries(
      session.bus(), std::string{request.key}, cut_by::pause);
  auto found = co_await find_subscription(
    session.bus(), std::string{request.key}, /*with_statistics=*/true);
  if (!found)
    co_return co_await session.fail(found.error());
  auto text = boost::json::serialize(
    shown(*found->objects[0], session.base_url(), found->statistics.get()));
  if (paused)
    co_await answer_with_open(session, text, open);
  else
    co_await session.answer_json(text);
}

/// One SUBSCRIPTION that a seek moves.
struct seek_step : subscription_part {
  log_offset to = {};
  uint64_t removed = 0;
  log_offset from = {};
  uint64_t skipped = 0; ///< Pending events that it passes over.
};

uint64_t skipped_by(const actors::subscription_status& before, log_offset to) {
  if (to >= before.end)
    return before.oldest.pending + (to - before.end);
  return std::min(before.oldest.pending, std::max(to, before.low) - before.low);
}

/// Finds all offsets first, so that no partition moves if the engine is
/// unreachable.
task<result<std::vector<seek_step>>> seek(http_session& session,
                                          seek_query query) {
  auto& on = session.bus();
  EVENTD_CO_ASSIGN(auto parts,
                   co_await find_parts(on, std::string{session.request().key}));
  auto is_offset = query.to.what == position::kind::offset;
  EVENTD_CO_ASSIGN(auto chosen, choose_part(parts, query.partition, is_offset));
  std::vector<seek_step> all;
  for (size_t i = 0; i < parts.size(); ++i)
    if (!query.partition || i == chosen)
      all.push_back({parts[i]});
  for (auto& step : all) {
    // All partitions come after an offset in the sealed log.
    if (is_offset && &step != &all.front())
      query.to = {position::kind::earliest};
    EVENTD_CO_ASSIGN(auto log, co_await on.status_of(step.log));
    EVENTD_CO_ASSIGN(auto offset,
                     co_await on.find_offset(step.log, log, query.to));
    step.to = offset;
    step.removed = removed_from_range(query.to, step.to, log.earliest,
                                      log.removed_until_ms);
  }
  for (size_t i = 0; i < all.size(); ++i) {
    auto& step = all[i];
    auto before = co_await on.asks().ask(step.actor, actors::atom::status_v);
    if (!before && i == 0)
      co_return before.error();
    auto offset
      = co_await on.asks().ask(step.actor, actors::atom::seek_v, step.to);
    if (!offset) {
      failure why = offset.error();
      if (i > 0)
        why.detail
          += "; only the partitions below "
             + std::to_string(actors::partition_in(step.log).value_or(0))
             + " were moved";
      co_return why;
    }
    step.to = *offset;
    step.from = before ? before->low : step.to;
    step.skipped = before ? skipped_by(*before, step.to) : 0;
  }
  co_return all;
}

/// Names the new offset, and the old one so that the seek can be undone.
std::string describe_seek(const seek_step& step) {
  auto partition = actors::partition_in(step.log);
  return fmt::format(
    "continues from offset {}{}, and was at {}{}", step.to.value,
    partition ? " of partition " + std::to_string(*partition) : "",
    step.from.value,
    step.skipped == 0
      ? ""
      : fmt::format("; it skips {} pending event(s)", step.skipped));
}

std::string seek_answer(const std::vector<seek_step>& all) {
  boost::json::array partitions;
  uint64_t removed = 0;
  uint64_t skipped = 0;
  for (const auto& step : all) {
    removed += step.removed;
    skipped += step.skipped;
    if (auto partition = actors::partition_in(step.log))
      partitions.push_back(
        boost::json::object{{"partition", *partition},
                            {"offset", step.to.value},
                            {"previousOffset", step.from.value}});
  }
  boost::json::object answer;
  answer["offset"] = all.front().to.value;
  answer["previousOffset"] = all.front().from.value;
  if (skipped > 0)
    answer["skipped"] = skipped;
  if (removed > 0)
    answer["removed"] = removed;
  if (!partitions.empty() && !actors::partition_in(all.front().log))
    answer["sealed"] = {{"offset", all.front().to.value},
                        {"previousOffset", all.front().from.value}};
  if (!partitions.empty())
    answer["partitions"] = std::move(partitions);
  return boost::json::serialize(answer);
}

} // namespace

task<> handle_pause(http_session& session) {
  return set_paused(session, /*paused=*/true);
}

task<> handle_resume(http_session& session) {
  return set_paused(session, /*paused=*/false);
}

task<> handle_seek(http_session& session) {
  auto query = parse_seek_query(session.request().query);
  if (!query)
    co_return co_await session.fail(query.error());
  auto moved = co_await find_owner<std::vector<seek_step>>(
    [&] { return seek(session, *query); });
  if (!moved)
    co_return co_await session.fail(moved.error());
  std::string skips;
  for (const auto& step : *moved) {
    spdlog::log(step.skipped > 0 ? spdlog::level::warn : spdlog::level::info,
                "subscription {} {}", session.request().key,
                describe_seek(step));
    if (step.skipped > 0)
      skips += (skips.empty() ? "after a seek, it " : "; it ")
               + describe_seek(step);
  }
  if (!skips.empty())
    if (auto found = co_await find_subscription(
          session.bus(), std::string{session.request().key},
          /*with_statistics=*/false))
      co_await record_loss(session.bus(), found->objects[0], "EventsSkipped",
                           skips);
  auto open = co_await await_open_deliveries(
    session.bus(), std::string{session.request().key}, cut_by::seek);
  co_await answer_with_open(session, seek_answer(*moved), open);
}

} // namespace eventd::runtime
