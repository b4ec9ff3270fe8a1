// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <map>

#include "actors/kind/kind.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

class watch_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    change();
    for (size_t i = 0; i < cluster_.size(); ++i) {
      list(i);
      audit(i);
    }
  }

  std::string debt() const override {
    if (!has_ended_)
      return "a change of a ConfigMap is not answered";
    for (size_t i = 0; i < cluster_.size(); ++i)
      if (watchers_[i].seen != answered_)
        return watch_name(i) + " lacks a change";
    return {};
  }

private:
  /// The number in each ConfigMap, by its name.
  using numbers = std::map<std::string, std::string>;

  struct watcher {
    numbers seen;
    uint64_t version = 0;
    bool is_waiting = false;
  };

  static std::string watch_name(size_t i) {
    return "the watch on node " + std::to_string(i + 1);
  }

  static object_query query(bool fresh) {
    return {kind_of_manifest("v1", "ConfigMap"), "default", "", fresh};
  }

  static std::string number_in(const object_ptr& x) {
    if (!x)
      return {};
    return std::string{
      string_at(parse_document(x->document()).value(), "data.number")};
  }

  static numbers numbers_in(const object_list& list) {
    numbers made;
    for (const auto& x : list.objects)
      made[std::string{x->name()}] = number_in(x);
    return made;
  }

  void change() {
    has_ended_ = is_winding_down_;
    if (has_ended_)
      return;
    auto name = "map-" + std::to_string(cluster_.roll(4));
    auto number = std::to_string(++steps_);
    auto map = manifest("ConfigMap", name);
    map["data"] = json::object{{"number", number}};
    apply(map, [this, name, number] {
      answered_[name] = number;
      read_back();
    });
  }

  void read_back() {
    auto i = cluster_.any_node();
    cluster_.find(i, query(true), [this, i](const result<object_list>& x) {
      if (x && numbers_in(*x) != answered_)
        cluster_.fail("node " + std::to_string(i + 1)
                      + " lists other ConfigMaps than were answered");
      // After a long pause, no later change hides a missing one.
      auto pause_ms = cluster_.roll(16) == 0 ? 2'500 : cluster_.roll_ms(5, 120);
      cluster_.after(pause_ms, [this] { change(); });
    });
  }

  void list(size_t i) {
    cluster_.find(i, query(true), [this, i](const result<object_list>& x) {
      if (!x)
        return cluster_.after(100, [this, i] { list(i); });
      watchers_[i] = {numbers_in(*x), x->version};
      watch(i);
    });
  }

  void watch(size_t i) {
    auto& w = watchers_[i];
    w.is_waiting = true;
    cluster_.watch(i, query(false), w.version,
                   [this, i, &w](const result<object_changes>& x) {
                     w.is_waiting = false;
                     if (!x)
                       return list(i);
                     for (const auto& change : x->changes)
                       take(i, change);
                     w.version = std::max(w.version, x->version);
                     cluster_.after(1, [this, i] { watch(i); });
                   });
  }

  void take(size_t i, const object_change& x) {
    auto& w = watchers_[i];
    if (!x.after)
      return cluster_.fail(watch_name(i) + " tells of a deletion");
    auto& number = w.seen[std::string{x.after->name()}];
    if (x.version <= w.version)
      cluster_.fail(watch_name(i) + " goes back");
    if (number != number_in(x.before))
      cluster_.fail(watch_name(i) + " has skipped a change");
    number = number_in(x.after);
    w.version = x.version;
  }

  /// A watch must not wait while its own node knows more.
  void audit(size_t i) {
    cluster_.find(i, query(false), [this, i](const result<object_list>& x) {
      auto is_behind = x && x->version > watchers_[i].version
                       && numbers_in(*x) != watchers_[i].seen;
      cluster_.after(300, [this, i, is_behind, then = watchers_[i]] {
        const auto& w = watchers_[i];
        if (is_behind && then.is_waiting && w.is_waiting
            && w.version == then.version && cluster_.is_alive(i))
          cluster_.fail(watch_name(i) + " sleeps through a change");
        audit(i);
      });
    });
  }

  numbers answered_;
  std::vector<watcher> watchers_{cluster_.size()};
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_watch_workload(full_cluster& cluster) {
  return std::make_unique<watch_workload>(cluster);
}

} // namespace eventd::tests
