// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "actors/control/runner/core.hpp"

namespace eventd::actors {

/// Reads the reports of one kind of actor from all nodes. `Atom` asks for them.
template <class T, class Atom>
class report_reader {
public:
  /// `is_complete` means that the node has no other reports.
  using update_handler = std::function<void(
    uint64_t node, const std::vector<T>& reports, bool is_complete)>;

  explicit report_reader(const controller_core& core) : core_(core) {}

  /// Collects the reports of these objects, or all if the query has no kind. A
  /// node of an older version sends more, and a node that is away sends none.
  void gather(const object_query& what,
              std::function<void(std::vector<T>)> then) const {
    report_query asked{
      what.kind ? prefix_of(*what.kind, what.namespace_name, what.name) : ""};
    for (const auto& x : what.chosen)
      asked.chosen.push_back(
        prefix_of(*x->kind, x->namespace_name(), x->name()));
    auto found = std::make_shared<std::vector<T>>();
    answer_counter answers{
      [found, then](const result<void>&) { then(std::move(*found)); }};
    for (auto node : nodes()) {
      auto done = answers.expect();
      auto take = [found, done](std::vector<T>& part) {
        std::move(part.begin(), part.end(), std::back_inserter(*found));
        done({});
      };
      auto fail = [done](const caf::error&) { done({}); };
      core_.ask(node, whom, gather_timeout, take, fail, Atom{}, asked);
    }
    answers.close();
  }

  /// Answers the present request with the newest reports of all nodes.
  caf::result<std::vector<T>> answer_all() const {
    auto promise = core_.self->template make_response_promise<std::vector<T>>();
    gather({}, [promise](std::vector<T> found) mutable {
      promise.deliver(std::move(found));
    });
    return promise;
  }

  // The others are for the leader of shard 0.

  /// Asks each node only for what is new, so that idle actors cost nothing.
  void poll(const update_handler& take) {
    for (auto node : nodes())
      poll_node(node, take);
  }

  /// Makes the next poll of each node ask for all reports.
  void want_all() {
    for (auto& [node, x] : feeds_)
      x.wants_all = true;
  }

  /// Passes an empty, complete list for each node that has stopped answering.
  void drop_silent(const update_handler& take) {
    for (auto& [node, x] : feeds_)
      if (node != core_.wiring.map->self()
          && core_.leader->ticks - x.heard_tick > silent_ticks_max) {
        x.heard_tick = core_.leader->ticks;
        x.wants_all = true;
        take(node, {}, true);
      }
  }

  /// Call it only when the term ends, because open polls point into the feeds.
  void clear() { feeds_.clear(); }

private:
  /// How far the reports of one node have been read.
  struct feed {
    uint64_t after = 0; ///< The number to ask with; 0 asks for all.
    uint64_t next = 0;
    uint64_t heard_tick = 0;
    bool wants_all = false;
    bool is_asking = false;
  };

  static constexpr bool of_sources = std::is_same_v<Atom, atom::sources>;
  static constexpr auto whom
    = of_sources ? call_target::controller : call_target::supervisor;
  static constexpr std::chrono::milliseconds gather_timeout{1'000};
  static constexpr std::chrono::milliseconds poll_timeout{2'000};
  static constexpr uint64_t silent_ticks_max = 5 * ticks_a_second;

  static std::string prefix_of(const resource_kind& kind,
                               std::string_view space, std::string_view name) {
    if (of_sources)
      return kind.key_prefix() + report_prefix(space, name);
    return report_prefix(space, name.empty() ? "" : kind.run_name(name));
  }

  std::set<uint64_t> nodes() const {
    return of_sources ? core_.reachable() : core_.leaders();
  }

  void poll_node(uint64_t node, const update_handler& take) {
    auto [place, is_first] = feeds_.try_emplace(node);
    auto& x = place->second;
    if (is_first)
      x.heard_tick = core_.leader->ticks;
    if (std::exchange(x.is_asking, true))
      return;
    auto after = std::exchange(x.wants_all, false) ? 0 : x.after;
    auto heard = core_.in_term<uint64_t, const std::vector<T>&>(
      [this, &x, node, after, take](uint64_t last,
                                    const std::vector<T>& update) {
        x.is_asking = false;
        x.heard_tick = core_.leader->ticks;
        // Each report is read twice, which shows that nothing has followed it.
        x.after = std::exchange(x.next, last);
        take(node, update, after == 0);
      });
    auto fail
      = core_.in_term<const caf::error&>([&x, after](const caf::error&) {
          x.is_asking = false;
          x.wants_all = x.wants_all || after == 0;
        });
    core_.ask(node, whom, poll_timeout, heard, fail, Atom{}, after);
  }

  const controller_core& core_;
  std::map<uint64_t, feed> feeds_; ///< By node.
};

} // namespace eventd::actors
