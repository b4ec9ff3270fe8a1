// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/filter_edits.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "actors/base/filter/filter.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace filter_edits {

constexpr std::string_view edits_key = "earlierFilters";
constexpr size_t earlier_filters_max = 8;
constexpr std::chrono::seconds timeout{2};

/// How far the subscription has come in one log.
struct progress {
  log_offset low;
  log_offset end;
  uint64_t pending = 0;
  /// The earlier filters apply below it. None: the subscription cannot tell.
  std::optional<log_offset> filter_from = {};
};

const json::array& edits_in(const json::object& document) {
  static const json::array none;
  const auto* all = find_path(document, "status.eventd.earlierFilters");
  return all && all->is_array() ? all->get_array() : none;
}

log_offset end_in(const json::value& edit, size_t log) {
  const auto* ends
    = edit.is_object() ? edit.get_object().if_contains("ends") : nullptr;
  if (!ends || !ends->is_array() || log >= ends->get_array().size())
    return {};
  boost::system::error_code is_no_offset;
  auto end = ends->get_array()[log].to_number<uint64_t>(is_no_offset);
  return log_offset{is_no_offset ? 0 : end};
}

std::string text_of(const subscription_spec& spec) {
  return std::string{spec.filter ? spec.filter->text() : event_filter{}.text()};
}

/// A subscription that does not answer may need all that the log has.
term_task<progress> progress_in(const controller_core& core, channel_info log,
                                std::string subscription) {
  EVENTD_CO_ASSIGN(auto channel,
                   co_await core.request<channel_actor>(
                     core.wiring.directory, timeout, atom::lookup_v,
                     log.namespace_name + '/' + log.name));
  auto actor = co_await core.request<subscription_actor>(
    controller_actor{core.self}, timeout, atom::lookup_v, subscription);
  result<subscription_status> own = failure{ec::not_ready};
  if (actor)
    own = co_await core.request<subscription_status>(*actor, timeout,
                                                     atom::status_v);
  EVENTD_CO_ASSIGN(auto range, co_await core.request<channel_status>(
                                 channel, timeout, atom::status_v));
  if (!own || !own->ready)
    co_return progress{range.earliest, range.end, range.end - range.earliest};
  // It may not have heard of the newest events yet.
  co_return progress{own->low, range.end,
                     own->oldest.pending
                       + (std::max(range.end, own->end) - own->end),
                     log_offset{own->filter_from}};
}

/// Leaves out the filters whose events are done, and those that a seek ended.
json::array edits_in_force(const json::object& document,
                           const std::vector<progress>& all) {
  json::array edits;
  for (const auto& earlier : edits_in(document))
    for (size_t i = 0; i < all.size(); ++i)
      if (end_in(earlier, i) > all[i].low
          && all[i].filter_from != log_offset{0}) {
        edits.push_back(earlier);
        break;
      }
  return edits;
}

/// Returns the commands that apply the new filter to the pending events.
std::string seeks_for(const resource_kind& kind, const json::object& document,
                      const std::vector<channel_info>& logs,
                      const std::vector<progress>& all) {
  std::string text;
  for (size_t i = 0; i < logs.size(); ++i) {
    if (all[i].pending == 0)
      continue;
    text += fmt::format("{}eventctl {} seek {}/{} --to {}",
                        text.empty() ? "" : "; ", ascii::lower(kind.name),
                        string_at(document, "metadata.namespace"),
                        string_at(document, "metadata.name"), all[i].low.value);
    if (auto partition = partition_in(logs[i].name); logs.size() > 1)
      text += " --partition "
              + (partition ? std::to_string(*partition) : "sealed");
  }
  return text;
}

} // namespace filter_edits

} // namespace

term_task<> keep_earlier_filter(const controller_core& core,
                                const resource_kind& kind, json::object current,
                                edit& planned) {
  using namespace filter_edits;
  auto was = kind.read_subscription(current);
  auto is = kind.read_subscription(planned.document);
  if (!was || !is || text_of(was->spec) == text_of(is->spec))
    co_return {};
  std::string space{string_at(current, "metadata.namespace")};
  const auto* log = core.table.find_log(space, was->channel.run_name());
  if (!log || !log->opened)
    co_return {};
  auto logs = log->partitions(core.replicas.size());
  auto key = run_key(kind, space, string_at(current, "metadata.name"));
  std::vector<progress> all;
  json::array ends;
  uint64_t pending = 0;
  for (const auto& each : logs) {
    auto partition = partition_in(each.name);
    auto name = partition ? partition_name(key, *partition) : key;
    auto found = co_await progress_in(core, each, name);
    if (!found)
      co_return failure{ec::not_ready,
                        "the filter cannot change now, because the channel "
                        "does not say which events are pending: "
                          + found.error().detail};
    all.push_back(*found);
    ends.push_back(found->end.value);
    pending += found->pending;
  }
  auto edits = edits_in_force(current, all);
  if (std::ranges::any_of(all, [](const progress& x) {
        return x.end > std::max(x.low, x.filter_from.value_or(x.low));
      }))
    edits.push_back(json::object{
      {"generation", number_at(planned.document, "metadata.generation")},
      {"filter", text_of(was->spec)},
      {"ends", std::move(ends)}});
  auto seeks = seeks_for(kind, current, logs, all);
  if (edits.size() > earlier_filters_max)
    co_return failure{
      ec::conflict,
      fmt::format("events of {} earlier filters are still pending; wait until "
                  "they are delivered, or apply the current one to them: {}",
                  earlier_filters_max, seeks)};
  auto& own
    = ensure_object(ensure_object(planned.document["status"])["eventd"]);
  own.erase(edits_key);
  if (!edits.empty())
    own[edits_key] = std::move(edits);
  if (pending > 0)
    planned.warnings.push_back(fmt::format(
      "the new filter applies to later events; {} older event(s) are pending, "
      "and keep the filter that they had. A seek applies the new one to them, "
      "but also redelivers what was delivered after the first. For that, run: "
      "{}",
      pending, seeks));
  co_return {};
}

std::vector<earlier_filter> earlier_filters_in(const json::object& document,
                                               size_t log) {
  std::vector<earlier_filter> all;
  for (const auto& edit : filter_edits::edits_in(document)) {
    if (!edit.is_object())
      continue;
    auto filter = event_filter::parse(string_at(edit.get_object(), "filter"));
    all.push_back({number_at(edit.get_object(), "generation"),
                   filter_edits::end_in(edit, log),
                   filter && !filter->takes_all()
                     ? std::make_shared<const event_filter>(std::move(*filter))
                     : nullptr});
  }
  return all;
}

void carry_earlier_filters(const json::object& old_status,
                           json::object& status) {
  if (const auto* all
      = object_at(old_status, "eventd").if_contains(filter_edits::edits_key))
    ensure_object(status["eventd"])[filter_edits::edits_key] = *all;
}

} // namespace eventd::actors
