// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/shown.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/kind/kind.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/kind/messaging/replies.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/status.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/net/clock.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime {

using actors::ensure_object;

namespace {

namespace json = boost::json;

using actors::kind_role;

std::string api_version_of(const actors::resource_kind& kind,
                           std::string_view version) {
  auto made = kind.api_version();
  if (!version.empty())
    made.replace(made.size() - kind.version.size(), kind.version.size(),
                 version);
  return made;
}

void add_partitions_of_log(json::object& document, channel_id id,
                           const actors::object_statistics& statistics) {
  std::vector<actors::channel_status> all;
  auto count = actors::number_at(document, "status.eventd.partitions");
  for (uint32_t i = 0; i < count && i < actors::partitions_max; ++i)
    if (auto found = statistics.channels.find(actors::partition_id(id, i));
        found != statistics.channels.end())
      all.push_back(found->second);
  if (all.empty())
    return;
  actors::add_dedup_reach(document, all, wall_ms());
  if (auto sealed = statistics.channels.find(id);
      sealed != statistics.channels.end())
    all.insert(all.begin(), sealed->second);
  actors::add_figures(ensure_object(document["status"]), all);
}

void add_figures_of_subscription(json::object& document, const std::string& uid,
                                 const actors::object_statistics& statistics) {
  std::vector<actors::subscription_status> all;
  for (auto x = statistics.subscriptions.lower_bound(uid);
       x != statistics.subscriptions.end()
       && actors::whole_name(x->first) == uid;
       ++x)
    all.push_back(x->second);
  // As text, 10 comes before 2.
  std::sort(all.begin(), all.end(), [](const auto& x, const auto& y) {
    return actors::partition_in(x.uid) < actors::partition_in(y.uid);
  });
  if (all.size() == 1 && all.front().uid == uid)
    actors::add_figures(ensure_object(document["status"]), all.front());
  else if (!all.empty())
    actors::add_figures(ensure_object(document["status"]), all);
}

void add_statistics_of_queue(json::object& document,
                             const actors::object_statistics& statistics) {
  auto found = statistics.queues.find(
    std::string{actors::string_at(document, "metadata.uid")});
  if (found == statistics.queues.end())
    return;
  auto& own = ensure_object(ensure_object(document["status"])["eventd"]);
  if (auto more = actors::parse_document(found->second))
    own.insert(more->begin(), more->end());
}

void add_figures(json::object& document, kind_role role,
                 const actors::object_statistics& statistics) {
  if (role == kind_role::log) {
    channel_id id{actors::number_at(document, "status.eventd.id")};
    if (auto found = statistics.channels.find(id);
        found != statistics.channels.end() && !actors::has_moved(document)) {
      actors::add_figures(ensure_object(document["status"]), found->second);
      actors::add_dedup_reach(document, {&found->second, 1}, wall_ms());
    } else {
      add_partitions_of_log(document, id, statistics);
    }
    add_statistics_of_queue(document, statistics);
  } else if (role == kind_role::nothing) {
    add_statistics_of_queue(document, statistics); // Those of a QueuePolicy.
  } else if (role == kind_role::subscription) {
    auto uid = std::string{actors::string_at(document, "metadata.uid")};
    add_figures_of_subscription(document, uid, statistics);
  } else if (role == kind_role::source || role == kind_role::group) {
    const auto& all
      = role == kind_role::group ? statistics.groups : statistics.sources;
    auto uid = std::string{actors::string_at(document, "metadata.uid")};
    if (auto found = all.find(uid); found != all.end())
      if (auto own = actors::parse_document(found->second))
        ensure_object(document["status"])["eventd"] = std::move(*own);
  }
}

/// During a failover, a Replay that lacks a report must not look finished.
bool has_all_reports(const json::object& replay,
                     const actors::object_statistics& statistics) {
  std::string uid{actors::string_at(replay, "metadata.uid")};
  return std::ranges::all_of(actors::ranges_of(replay), [&](const auto& x) {
    const auto& all = statistics.subscriptions;
    auto report
      = all.find(x.first ? actors::partition_name(uid, *x.first) : uid);
    return report != all.end() && report->second.ready;
  });
}

} // namespace

json::object shown(const actors::stored_object& x, std::string_view base_url,
                   const actors::object_statistics* statistics,
                   std::string_view version) {
  auto parsed = actors::parse_document(x.document());
  EVENTD_ASSERT(parsed);
  auto& document = *parsed;
  ensure_object(document["metadata"])["resourceVersion"]
    = std::to_string(x.version);
  if (!x.kind)
    return std::move(document);
  document["apiVersion"] = api_version_of(*x.kind, version);
  if (x.kind->has_log()
      && !actors::string_at(document, "status.address.url").empty())
    ensure_object(ensure_object(document["status"])["address"])["url"]
      = object_url(x, base_url);
  if (x.kind->has_log())
    actors::show_retention(*x.kind, document);
  // The notes on a template mean nothing while the Service runs elsewhere.
  if (x.kind->role == kind_role::workload
      && actors::find_path(document, "status.address")
      && !actors::find_path(document, "status.eventd.host"))
    ensure_object(document["status"]).erase("eventd");
  if (statistics
      && (x.kind != &actors::replay_kind
          || has_all_reports(document, *statistics)))
    add_figures(document, x.kind->role, *statistics);
  if (statistics && x.kind->role == kind_role::subscription)
    actors::show_replies(document);
  return std::move(document);
}

std::string object_url(const actors::stored_object& x,
                       std::string_view base_url) {
  EVENTD_ASSERT(x.kind && x.kind->has_log());
  std::string made{base_url};
  made.append("/").append(x.namespace_name());
  if (x.kind != &actors::kind_of(kind_role::log))
    made.append("/").append(x.kind->plural);
  return made.append("/").append(x.name());
}

} // namespace eventd::runtime
