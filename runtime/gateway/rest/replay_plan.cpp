// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/replay_plan.hpp"

#include <atomic>

#include "actors/base/protocol/partition.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// A count may read a whole log, so a node runs only this many at a time.
/// Further counts fail with `ec::overloaded`.
constexpr size_t replay_plans_max = 16;

/// Returns a Replay without its ranges.
boost::json::object replay_document(const actors::stored_object& through,
                                    const actors::subscription_manifest& its,
                                    const replay_query& query) {
  boost::json::object owner{{"apiVersion", through.kind->api_version()},
                            {"kind", through.kind->name},
                            {"name", through.name()}};
  boost::json::object spec{{"through", owner},
                           {"channel",
                            {{"apiVersion", its.channel.api_version},
                             {"kind", its.channel.kind},
                             {"name", its.channel.name}}}};
  if (!query.filter.empty())
    spec["filter"] = query.filter;
  if (query.parallel)
    spec["parallel"] = *query.parallel;
  if (query.rate)
    spec["rate"] = *query.rate;
  owner["uid"] = its.spec.uid;
  owner["controller"] = true;
  boost::json::object metadata{{"name", query.name},
                               {"namespace", through.namespace_name()}};
  metadata["ownerReferences"].emplace_array().push_back(owner);
  return {{"apiVersion", actors::replay_kind.api_version()},
          {"kind", actors::replay_kind.name},
          {"metadata", metadata},
          {"spec", spec}};
}

class replay_planner {
public:
  replay_planner(const event_search& search, const replay_query& query)
    : search_(search), query_(query) {}
  ~replay_planner() { --running; }
  replay_planner(const replay_planner&) = delete;
  replay_planner& operator=(const replay_planner&) = delete;

  task<result<replay_plan>> run(const actors::stored_object& through) {
    if (!has_room_ && counts())
      co_return failure{ec::overloaded,
                        "too many replays are being counted on this node"};
    EVENTD_CO_TRY(read(through));
    auto key = spec_.namespace_name + '/' + spec_.channel;
    EVENTD_CO_ASSIGN(
      auto logs, co_await logs_to_search(search_.on, key, query_.partition));
    // A caller that asks for the earliest event knows older ones are gone.
    auto wants_remains
      = query_.from.what == position::kind::earliest && !query_.last;
    auto moved_to = logs.front().moved_to;
    // An offset without a partition belongs to the sealed log.
    if (moved_to > 0 && query_.to.what == position::kind::offset)
      logs.resize(1);
    if (logs.size() > 1
        && (moved_to > 0 ? query_.last.has_value() : query_.needs_one_log()))
      co_return actors::needs_partition(moved_to > 0 ? moved_to : logs.size());
    for (const auto& log : logs) {
      EVENTD_CO_TRY(co_await add_range(log));
      if (moved_to > 0 && query_.from.what == position::kind::offset)
        query_.from = {position::kind::earliest};
      if (moved_to > 0)
        query_.epoch.reset();
    }
    if (logs.size() - (moved_to > 0 ? 1 : 0)
        > std::min(query_.rate.value_or(UINT64_MAX),
                   query_.parallel.value_or(UINT64_MAX)))
      warn(
        "each partition sends at least one event at a time, and one a second");
    auto& spec = plan_.document["spec"].get_object();
    spec["ranges"] = std::move(ranges_);
    if (plan_.account.removed > 0 && !wants_remains
        && search_.on.shared().wiring.members.all_speak(
          actors::feature::replay_accounts, "this count"))
      spec["removed"] = plan_.account.removed;
    co_return std::move(plan_);
  }

private:
  bool counts() const { return query_.last || query_.is_dry_run; }

  result<void> read(const actors::stored_object& through) {
    auto document = actors::parse_document(through.document()).value();
    auto manifest = EVENTD_TRY(through.kind->read_subscription(document));
    auto title = std::string{through.kind->name} + " '"
                 + std::string{through.name()} + "'";
    const auto& channel = manifest.channel;
    if (const auto& named = query_.channel;
        !named.empty() && named != channel.name && named != channel.run_name())
      return failure{ec::invalid_request,
                     title + " gets the events of the " + channel.kind + " '"
                       + channel.name + "', not those of '" + named + "'",
                     "channel"};
    plan_.document = replay_document(through, manifest, query_);
    auto merged
      = EVENTD_TRY(actors::manifest_of_replay(plan_.document, document));
    spec_ = merged.spec;
    if (auto warning = warning_about_filter(query_.filter); !warning.empty())
      warn(warning);
    if (spec_.paused)
      warn(title + " is paused, and the replay waits until it is resumed");
    if (query_.parallel > spec_.max_in_flight)
      warn(title + " allows only " + std::to_string(spec_.max_in_flight)
           + " deliveries at a time");
    if (query_.parallel > 1U
        && merged.delivery.ordering == actors::delivery_ordering::ordered)
      warn(title + " is ordered, so the replay sends one event at a time");
    if (auto rate = manifest.spec.rate;
        rate > 0 && query_.rate.value_or(rate) >= rate)
      warn(title + " allows only " + std::to_string(spec_.rate)
           + " requests a second; the replay shares them with the live events, "
             "which go first");
    return {};
  }

  task<result<void>> add_range(const found_log& log) {
    auto from
      = co_await search_.on.find_offset(log.key, log.status, query_.from);
    auto to = co_await search_.on.find_offset(log.key, log.status, query_.to);
    if (!from || !to)
      co_return from ? to.error() : from.error();
    EVENTD_CO_ASSIGN(auto range, range_in(log.status, query_, *from, *to));
    auto removed
      = removed_from_range(query_.from, range.from, log.status.earliest,
                           log.status.removed_until_ms);
    if (counts()) {
      EVENTD_CO_ASSIGN(auto found,
                       co_await search_.last_matching(
                         log, range.from, range.end, spec_.filter.get(),
                         query_.last.value_or(UINT64_MAX)));
      plan_.matching += found.count;
      plan_.account.add(found.account);
      if (found.count == query_.last) {
        range.from = found.first;
        removed = 0;
      }
    }
    plan_.account.removed += removed;
    plan_.account.memory_since = memory_since(query_.from, log.status.info);
    if (removed > 0 && query_.from.what == position::kind::time)
      warn("retention may have removed events of that time; the replay begins "
           "with the earliest one that is left");
    if (log.status.scheduled.count > 0)
      warn("the replay leaves out delayed events that are not due yet");
    boost::json::object item{{"epoch", range.epoch.value},
                             {"from", range.from.value},
                             {"to", range.end.value}};
    if (log.partition)
      item["partition"] = *log.partition;
    ranges_.push_back(std::move(item));
    co_return result<void>{};
  }

  /// Skips duplicates, because several partitions may cause the same warning.
  void warn(std::string_view text) {
    auto& all = plan_.warnings;
    if (std::find(all.begin(), all.end(), boost::json::value(text))
        == all.end())
      all.emplace_back(text);
  }

  static inline std::atomic<size_t> running{0};

  const event_search& search_;
  replay_query query_;
  const bool has_room_ = running++ < replay_plans_max;
  actors::subscription_spec spec_;
  boost::json::array ranges_;
  replay_plan plan_;
};

} // namespace

task<result<replay_plan>> plan_replay(const event_search& search,
                                      actors::object_ptr through,
                                      replay_query query) {
  replay_planner planner{search, query};
  co_return co_await planner.run(*through);
}

} // namespace eventd::runtime
