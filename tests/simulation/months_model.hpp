// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace eventd::tests {

inline constexpr int64_t one_minute_ms = 60'000;
inline constexpr int64_t one_hour_ms = 60 * one_minute_ms;
inline constexpr int64_t one_day_ms = 24 * one_hour_ms;

/// Says what a channel must still have, and what it must have forgotten. Lower
/// limits count real time from before a publish. Upper limits count from its
/// answer, and only the *uptime*, in which the cluster has worked.
class channel_model {
public:
  struct limits {
    int64_t age_ms = 7 * one_day_ms;
    int64_t window_ms = 2 * one_minute_ms;
    uint64_t events = 0; ///< 0: any number.

    bool operator==(const limits&) const = default;
  };

  /// The events of one publish.
  struct batch {
    uint64_t first = 0;
    uint64_t end = 0;
    int64_t sent_ms = 0;
    int64_t answered_uptime_ms = 0;
  };

  /// An event or an id may stay this much longer than its limit says.
  static constexpr int64_t lateness_ms = one_minute_ms;

  channel_model(std::string name, limits rules)
    : name(std::move(name)), rules(rules) {}

  std::string name;
  limits rules;
  bool has_subscriber = false; ///< Its events may stay longer.

  uint64_t end() const { return ids_.size(); }
  const std::string& id_at(uint64_t offset) const { return ids_.at(offset); }
  const std::vector<batch>& batches() const { return batches_; }

  void add(const std::vector<std::string>& ids, int64_t sent_ms,
           int64_t answered_uptime_ms) {
    batches_.push_back(
      {end(), end() + ids.size(), sent_ms, answered_uptime_ms});
    for (const auto& id : ids) {
      newest_offsets_[id] = end();
      ids_.push_back(id);
    }
  }

  /// @pre `offset < end()`
  const batch& batch_at(uint64_t offset) const {
    return *std::ranges::upper_bound(batches_, offset, {}, &batch::end);
  }

  /// Returns the batch that has last stored this id, or null.
  const batch* batch_of(const std::string& id) const {
    auto found = newest_offsets_.find(id);
    return found == newest_offsets_.end() ? nullptr : &batch_at(found->second);
  }

  int64_t kept_until_ms(const batch& events) const {
    return events.sent_ms + rules.age_ms;
  }

  bool may_be_gone(uint64_t offset, int64_t now_ms) const {
    return now_ms >= kept_until_ms(batch_at(offset))
           || (rules.events != 0 && end() - offset > rules.events);
  }

  /// Retention removes whole batches, so a count needs enough newer events.
  int64_t gone_by_uptime_ms(const batch& events) const {
    auto due_ms = events.answered_uptime_ms + rules.age_ms;
    if (auto enough = events.end + rules.events;
        rules.events != 0 && enough <= end())
      due_ms = std::min(due_ms, batch_at(enough - 1).answered_uptime_ms);
    return due_ms + lateness_ms;
  }

  int64_t remembered_until_ms(const batch& events) const {
    return events.sent_ms + rules.window_ms;
  }

  int64_t forgotten_by_uptime_ms(const batch& events) const {
    return events.answered_uptime_ms + rules.window_ms + lateness_ms;
  }

private:
  std::vector<std::string> ids_; ///< By offset.
  std::vector<batch> batches_;
  std::map<std::string, uint64_t> newest_offsets_; ///< By id.
};

} // namespace eventd::tests
