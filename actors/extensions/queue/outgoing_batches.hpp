// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "actors/base/protocol/queues.hpp"
#include "actors/extensions/queue/topology.hpp"
#include "storage/model/erased_set.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// Packs a portion of a log's messages into one publish for each target. A
/// portion can be postponed to free its memory. Its messages are then added
/// again later, and go only to the targets that lack them. Pure.
class outgoing_batches {
public:
  void add(log_offset at, std::vector<target_ptr> targets, event_batch event) {
    if (auto earlier = lacking_.extract(at))
      targets = std::move(earlier.mapped());
    offsets_.push_back(event.first_offset = at);
    // Even a shared message takes some memory for each of its targets.
    bytes_ += event.records().size() + targets.size() * sizeof event;
    for (const auto& to : targets)
      by_uid_.try_emplace(to->uid, queue_request{to, queue_verb::publish})
        .first->second.events.push_back(event);
  }

  uint64_t bytes() const { return bytes_; }
  bool is_full() const { return bytes_ >= 2 * limits::entry_bytes_max; }
  bool has_postponed() const { return !lacking_.empty(); }

  /// Returns the publishes, by the uids of their targets.
  std::map<std::string, queue_request> take() {
    return std::exchange(by_uid_, {});
  }

  /// Notes a publish that its target has not taken.
  void postpone(const queue_request& publish) {
    is_complete_ = false;
    for (const auto& event : publish.events)
      lacking_[event.first_offset].push_back(publish.to);
  }

  /// No further attempt sends these messages.
  void withdraw(const storage::erased_set& erased) {
    if (erased.empty())
      return;
    auto is_erased = [&](log_offset at) { return erased.contains(at); };
    std::erase_if(lacking_, [&](const auto& x) { return is_erased(x.first); });
    std::ranges::copy_if(offsets_, std::inserter(withdrawn_, withdrawn_.end()),
                         is_erased);
  }

  void remove_withdrawn(queue_request& publish) const {
    std::erase_if(publish.events, [this](const event_batch& event) {
      return withdrawn_.contains(event.first_offset);
    });
  }

  /// Whether no publish of this portion was postponed.
  bool is_complete() const { return is_complete_; }

  /// Ends the portion, and returns whether it was complete.
  bool finish() {
    for (auto at : std::exchange(offsets_, {}))
      if (!is_complete_)
        lacking_.try_emplace(at);
    for (auto at : std::exchange(withdrawn_, {}))
      lacking_.erase(at);
    bytes_ = 0;
    return std::exchange(is_complete_, true);
  }

private:
  std::map<std::string, queue_request> by_uid_;
  std::vector<log_offset> offsets_;
  std::set<log_offset> withdrawn_; ///< Among `offsets_`.
  uint64_t bytes_ = 0;
  bool is_complete_ = true;
  std::map<log_offset, std::vector<target_ptr>> lacking_;
};

} // namespace eventd::actors
