// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the leader of shard 0 learns what SUBSCRIPTIONs and SOURCEs report. It
// asks each node only for what is new, so idle ones cost nothing.

#include <chrono>
#include <set>
#include <type_traits>
#include <utility>

#include "actors/controller/object_keeper.hpp"
#include "actors/controller/source_runner.hpp"

namespace eventd::actors {

namespace {

constexpr std::chrono::milliseconds feed_patience{2'000};

/// The sources of a node that is silent for so long count as not running.
constexpr uint64_t silent_ticks_max = 5 * keeper_ticks_a_second;

/// Only a complete list shows what a node has stopped running. It is read when
/// a shard has a new leader, and this often.
constexpr uint64_t complete_list_ticks = 60 * keeper_ticks_a_second;

bool has_same_conditions(const source_report& x, const source_report& y) {
  return x.standing == y.standing && x.reason == y.reason
         && x.message == y.message && x.status == y.status;
}

} // namespace

template <class T, class Atom, class Take>
void object_keeper::poll_node(report_feeds& feeds, uint64_t node, Atom what,
                              Take take) {
  constexpr auto of_sources = std::is_same_v<Atom, atom::sources>;
  auto [place, is_first] = feeds.try_emplace(node);
  auto& feed = place->second;
  if (is_first)
    feed.heard_tick = ticks_;
  if (std::exchange(feed.is_asking, true))
    return;
  auto after = std::exchange(feed.wants_all, false) ? 0 : feed.after;
  auto heard
    = [this, &feed, after, take](uint64_t last, const std::vector<T>& reports) {
        feed.is_asking = false;
        feed.heard_tick = ticks_;
        // Each report is read twice, which shows that nothing has followed it.
        feed.after = std::exchange(feed.next, last);
        take(reports, after == 0);
      };
  auto fail = alive<const caf::error&>([&feed, after](const caf::error&) {
    feed.is_asking = false;
    feed.wants_all = feed.wants_all || after == 0;
  });
  auto whom = of_sources ? call_target::controller : call_target::supervisor;
  auto heard_all = alive<const std::vector<T>&>(
    [heard](const std::vector<T>& reports) { heard(0, reports); });
  if (core_.speaks(node, effects_protocol))
    core_.ask(node, whom, feed_patience,
              alive<uint64_t, const std::vector<T>&>(heard), fail, what, after);
  else if (of_sources)
    core_.ask(node, whom, feed_patience, heard_all, fail, what, false);
  else
    core_.ask(node, whom, feed_patience, heard_all, fail, what);
}

void object_keeper::poll() {
  std::vector<uint64_t> owners(core_.wiring.map->shards());
  for (size_t i = 0; i < owners.size(); ++i)
    owners[i] = core_.wiring.map->owner(shard_id{i});
  if (std::exchange(owners_, owners) != owners
      || ticks_ % complete_list_ticks == 0)
    for (auto* feeds : {&subscription_feeds_, &source_feeds_})
      for (auto& [node, feed] : *feeds)
        feed.wants_all = true;
  for (auto node : core_.leaders())
    poll_node<subscription_status>(
      subscription_feeds_, node, atom::subs_v,
      [this](const auto& reports, bool) { take(reports); });
  if (core_.has_sources())
    for (auto node : core_.reachable())
      poll_node<std::string>(
        source_feeds_, node, atom::sources_v,
        [this, node](const auto& reports, bool is_complete) {
          take_sources(node, reports, is_complete);
        });
  for (auto& [node, feed] : source_feeds_)
    if (node != core_.wiring.map->self()
        && ticks_ - feed.heard_tick > silent_ticks_max) {
      feed.heard_tick = ticks_;
      feed.wants_all = true;
      take_sources(node, {}, true);
    }
}

void object_keeper::take(const std::vector<subscription_status>& reports) {
  for (const auto& report : reports) {
    for (const auto& key :
         keys_of(kind_role::subscription, report.namespace_name, report.name)) {
      const auto* row = core_.table.find(key);
      // A uid has 36 characters that stand nowhere else in a document.
      if (!row || row->object->document().find(report.uid) == std::string::npos)
        continue;
      auto news = reports_.take(report);
      if (!news.text.empty())
        core_.note("subscription " + report.namespace_name + "/" + report.name
                   + ": " + news.text);
      // A pause on request is no news to whoever asked for it.
      if (news.is_bad || news.reason == "DeliveryResumed")
        tell(key, {news.is_bad, news.reason, news.text});
      if (report.ready)
        starting_.erase(key);
      if (news.changes_conditions)
        mark(key);
    }
  }
  pump();
}

/// @param is_complete the node runs no other sources
void object_keeper::take_sources(uint64_t node,
                                 const std::vector<std::string>& reports,
                                 bool is_complete) {
  std::set<std::string> told;
  for (const auto& text : reports)
    if (auto now = decode_source_report(text)) {
      told.insert(now->uid);
      take_source(node, std::move(*now));
    }
  if (is_complete)
    std::erase_if(source_reports_, [&](const auto& x) {
      if (x.second.node != node || told.contains(x.first))
        return false;
      mark(x.second.key);
      return true;
    });
  pump();
}

void object_keeper::take_source(uint64_t node, source_report now) {
  if (auto known = source_reports_.find(now.uid);
      known != source_reports_.end() && known->second.node == node
      && has_same_conditions(known->second.last, now))
    return;
  for (const auto* kind : kinds()) {
    if (kind->role != kind_role::source || kind->name != now.kind)
      continue;
    auto key = kind->key_prefix() + now.name;
    const auto* row = core_.table.find(key);
    auto document = parse_document(row ? row->object->document() : "{}");
    if (!document || string_at(*document, "metadata.uid") != now.uid
        || !may_run_on(*document, node))
      continue;
    if (now.standing != source_standing::starting)
      starting_.erase(key);
    mark(key);
    auto& known = source_reports_[now.uid];
    known = {std::move(now), node, std::move(key)};
    return;
  }
}

/// While the shard of a source has no leader, any node may have run it last.
bool object_keeper::may_run_on(const json::object& source,
                               uint64_t node) const {
  auto wanted = node_of_source(core_, source);
  return wanted == node
         || (wanted == 0 && string_at(source, "spec.nodeName").empty());
}

/// The object is gone. Reports that come later find no row, and are ignored.
void object_keeper::forget_reports(const stored_object& x) {
  starting_.erase(x.key);
  retry_.erase(x.key);
  if (auto found = work_.find(x.key);
      found != work_.end() && !found->second.busy)
    work_.erase(found);
  if (auto document = parse_document(x.document())) {
    std::string uid{string_at(*document, "metadata.uid")};
    reports_.forget(uid);
    source_reports_.erase(uid);
  }
}

} // namespace eventd::actors
