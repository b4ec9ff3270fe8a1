// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The live statistics in `status.eventd`.

#include <utility>

#include "actors/base/protocol/partition.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/status.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

std::string answer_in_a_word(int32_t status) {
  return status == 0 ? "no answer" : std::to_string(status);
}

/// Returns the worst thing that there is to say.
std::string delivery_in_a_word(const subscription_status& x) {
  if (x.paused)
    return "Paused";
  const auto& oldest = x.oldest;
  auto summary = words_of(oldest.reason).summary;
  auto is_moving = oldest.reason <= wait_reason::members_busy;
  if (!is_moving && !summary.empty())
    return std::string{summary};
  if (x.failures_in_row > 0)
    return "Failing: " + answer_in_a_word(x.last_status);
  if (oldest.retrying > oldest.postponed)
    return "Retrying: " + answer_in_a_word(oldest.retry_status);
  // A node of an older version reports no failures in a row.
  if (x.attempts_failed > 0 && x.delivered == 0 && x.failed == 0
      && oldest.lost_ms == 0 && oldest.postponed == 0 && x.low < x.end)
    return "Failing";
  if (oldest.is_losing)
    return "Losing events";
  if (oldest.is_late)
    return is_moving ? std::string{summary} : "Waiting";
  return oldest.filter_fails ? "Filter fails" : "OK";
}

/// Until a subscription has loaded its cursor, zeros would say that it is done.
void drop_unknown_counts(json::object& own, const subscription_status& report) {
  if (!report.ready && report.end == log_offset{})
    for (const auto* name : {"lag", "pending", "retrying", "failed", "skipped"})
      own.erase(name);
}

void add_backlog(json::object& own, const subscription_status& report) {
  const auto& x = report.oldest;
  own["pending"] = x.pending;
  own["retrying"] = x.retrying;
  if (x.postponed > 0)
    own["postponed"] = x.postponed;
  if (x.lost_ms > 0)
    own["lastLoss"] = json::object{
      {"at", format_time(x.lost_ms)},
      {"message", (x.loss.empty() ? "the channel has removed" : x.loss)
                    + " events before they were delivered"}};
  if (x.reason == wait_reason::none)
    return;
  auto& oldest = own["oldestWaiting"].emplace_object();
  oldest["offset"] = report.low.value + x.above_low;
  if (x.since_ms > 0)
    oldest["since"] = format_time(x.since_ms);
  oldest["reason"] = words_of(x.reason).name;
  oldest["message"] = readable(x.message);
  if (x.block != wait_block::none)
    oldest["blocks"] = x.block == wait_block::order ? "Order" : "Limit";
}

/// Whether this object of one partition tells more than that of another: the
/// older of two waiting events, or the newer of two losses.
bool tells_more(const json::object& x, const json::object& other) {
  if (x.contains("at"))
    return string_at(x, "at") > string_at(other, "at");
  return x.contains("since")
         && (!other.contains("since")
             || string_at(x, "since") < string_at(other, "since"));
}

/// Sorts the results of `delivery_in_a_word` by how bad they are.
int badness_of(std::string_view word) {
  if (word == "OK")
    return 0;
  return word == "Filter fails" || word.starts_with("Behind") ? 1 : 2;
}

/// Adds the statistics of one partition to those of all. Numbers add up, and of
/// a text the first one counts, unless it is the "OK" of `delivery`.
void add_partition(json::object& sums, json::object own,
                   std::string_view name) {
  auto partition = partition_in(name); // The sealed log has none.
  auto label = [partition](json::value& item) {
    if (partition)
      item.get_object()["partition"] = *partition;
  };
  for (auto& [key, x] : own) {
    auto [sum, is_new] = sums.emplace(key, x);
    if (x.is_array()) {
      auto& all
        = is_new ? sum->value().emplace_array() : sum->value().get_array();
      for (auto& item : x.get_array()) {
        label(item);
        all.push_back(item);
      }
    } else if (x.is_object()) {
      if (is_new || tells_more(x.get_object(), sum->value().get_object()))
        label(sum->value() = x);
    } else if (!is_new && x.is_number()) {
      sum->value() = number_at(sums, key) + number_at(own, key);
    } else if (x == true
               || (key == "delivery"
                   && badness_of(string_at(own, key))
                        > badness_of(string_at(sums, key)))) {
      sum->value() = x;
    }
  }
  own.erase("lastGivenUp");
  if (!partition) {
    sums["sealed"] = std::move(own);
    return;
  }
  own["partition"] = *partition;
  auto list = sums.emplace("byPartition", json::array{}).first;
  list->value().get_array().push_back(std::move(own));
}

/// SUBSCRIPTION cannot tell a user's pause from one for a missing object.
void explain_pause(json::object& status) {
  const auto& ready = ready_in(status);
  if (string_at(status, "eventd.pausedReason") != "Requested"
      || status_in(ready) != condition_status::no
      || !stored_condition(status, "Delivering").empty())
    return;
  auto& own = status.at("eventd").get_object();
  own["delivery"] = "Waiting: not ready";
  own["pausedReason"] = "NotReady";
  if (auto* oldest = own.if_contains("oldestWaiting"))
    oldest->get_object()["message"] = "delivery continues when it is ready";
}

json::array holders_in(const channel_status& report) {
  json::array all;
  for (const auto& holder : report.held.holders) {
    json::object item{{"reason", word_of(holder.reason)}};
    if (!holder.kind.empty()) {
      item["kind"] = holder.kind;
      item["name"] = holder.name.substr(holder.name.rfind('/') + 1);
    }
    item["offset"] = holder.offset;
    item["events"] = holder.events;
    item["bytes"] = holder.bytes;
    item["pinsLog"] = !holder.has_only_copies;
    item["message"] = describe(holder);
    item["release"]
      = release_command(holder, report.info.namespace_name, report.info.name);
    all.push_back(std::move(item));
  }
  return all;
}

} // namespace

void add_figures(json::object& status, const channel_status& report) {
  auto& own = ensure_object(status["eventd"]);
  own.emplace("engine", report.info.in_memory ? "memory" : "eventd");
  own["durability"] = report.info.in_memory ? "memory" : "fsync";
  own["storedEvents"] = report.end - report.earliest - report.erased.count;
  if (report.erased.count > 0)
    own["erased"] = report.erased.count;
  own["earliestOffset"] = report.earliest.value;
  if (report.earliest_ms != 0)
    own["earliestTime"] = to_rfc3339(static_cast<int64_t>(report.earliest_ms));
  own["endOffset"] = report.end.value;
  own["bytes"] = report.bytes;
  own["published"] = report.published;
  own["duplicates"] = report.duplicates;
  if (report.corrupt_offset)
    own["corruptOffset"] = *report.corrupt_offset;
  if (!report.held.holders.empty())
    own["heldBy"] = holders_in(report);
  if (report.held.others > 0)
    own["heldByOthers"] = report.held.others;
  const auto& later = report.scheduled;
  if (later.count == 0)
    return;
  own["scheduled"] = later.count;
  own["scheduledBytes"] = later.bytes;
  own["nextDeliverAt"] = to_rfc3339(later.first_ms);
  if (!later.problem.empty())
    own["overdue"] = readable(later.problem);
}

void add_dedup_reach(json::object& document,
                     std::span<const channel_status> all, int64_t now_ms) {
  const auto& shortest
    = std::ranges::max_element(all, {}, [now_ms](const channel_status& part) {
        return part.dedup.since_ms(now_ms);
      })->dedup;
  if (shortest.window_ms == 0 && shortest.retry_window_ms == 0)
    return;
  auto created_ms
    = parse_time(string_at(document, "metadata.creationTimestamp"));
  auto since = to_rfc3339(
    std::max(shortest.since_ms(now_ms),
             created_ms && *created_ms <= now_ms ? *created_ms : int64_t{0}));
  auto& own = ensure_object(ensure_object(document["status"])["eventd"]);
  if (shortest.window_ms > 0)
    own["dedupSince"] = since;
  if (!shortest.falls_short(now_ms))
    return;
  auto reach = shortest.retry_window_ms > shortest.window_ms
                 ? "for the retries of webhooks, the dedup window reaches back "
                   "only to "
                     + to_rfc3339(shortest.lost_until_ms)
                 : "the dedup window reaches back only to " + since;
  own["dedupWarning"] = reach + ": " + std::string{shortest.explanation()};
}

void add_figures(json::object& status, const subscription_status& report) {
  json::object own;
  own["offset"] = report.low.value;
  own["lag"] = report.end > report.low ? report.end - report.low : 0;
  own["inFlight"] = report.in_flight;
  own["waiting"] = report.waiting;
  add_backlog(own, report);
  own["delivered"] = report.delivered;
  own["attemptsFailed"] = report.attempts_failed;
  own["deadLettered"] = report.dead_lettered;
  own["givenUp"] = report.given_up;
  own["skipped"] = report.skipped;
  if (report.erased > 0)
    own["erased"] = report.erased;
  own["failed"] = report.failed;
  own["failedLacking"] = report.failed_lacking;
  own["failuresInRow"] = report.failures_in_row;
  own["filterPassed"] = report.filter_passed;
  own["filterRejected"] = report.filter_rejected;
  own["filterErrors"] = report.filter_errors;
  if (report.filter_from > 0)
    own["earlierFilter"] = json::object{{"until", report.filter_from}};
  if (!report.filter_error.empty())
    own["filterLastError"] = report.filter_error;
  own["delivery"] = delivery_in_a_word(report);
  own["paused"] = report.paused;
  if (!report.paused_reason.empty())
    own["pausedReason"] = report.paused_reason;
  if (!report.last_error.empty())
    own["lastError"] = readable(report.last_error);
  json::array given_up;
  for (auto& x : report.last_given_up)
    given_up.push_back(json::object{
      {"offset", x.offset.value}, {"code", x.code}, {"reason", x.reason}});
  if (!given_up.empty())
    own["lastGivenUp"] = std::move(given_up);
  drop_unknown_counts(own, report);
  status["eventd"] = std::move(own);
  explain_pause(status);
}

void add_figures(json::object& status, std::span<const channel_status> all) {
  for (const auto& x : all) {
    json::object one;
    add_figures(one, x);
    auto& own = one["eventd"].get_object();
    own.erase("engine");
    if (x.info.id != whole_id(x.info.id)) { // Only the engine knows these.
      own.erase("bytes");
      own.erase("durability");
    }
    add_partition(ensure_object(status["eventd"]), std::move(own), x.info.name);
  }
  if (auto& sums = ensure_object(status["eventd"]); sums.contains("sealed")) {
    sums.erase("bytes"); // They would be those of the sealed log alone.
    sums.erase("durability");
  }
}

void add_figures(json::object& status,
                 std::span<const subscription_status> all) {
  json::object sums;
  std::string position;
  for (const auto& x : all) {
    add_to_position(position, x.name, x.low);
    json::object one;
    add_figures(one, x);
    add_partition(sums, std::move(one["eventd"].get_object()), x.name);
  }
  for (const auto& x : all)
    drop_unknown_counts(sums, x);
  if (all.size() > 1 && std::ranges::all_of(all, &subscription_status::ready))
    sums["position"] = position;
  if (!all.empty())
    for (auto& sum : sums) // The stored fields stay.
      ensure_object(status["eventd"])[sum.key()] = std::move(sum.value());
  explain_pause(status);
}

} // namespace eventd::actors
