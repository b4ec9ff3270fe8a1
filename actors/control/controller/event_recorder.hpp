// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/objects/store/object_table.hpp"

namespace eventd::limits {

/// How many Kubernetes Events are kept, and for how long. The count holds for
/// each reason of a loss, and once more for all other Events together.
inline constexpr size_t incidents_max = 1'000;
inline constexpr int64_t incident_age_max_ms = 3'600'000;

/// The least time between two writes of one Event. Repeats are counted.
inline constexpr int64_t incident_pause_ms = 10'000;

} // namespace eventd::limits

namespace eventd::actors {

/// What happened to an object.
struct incident {
  bool is_bad = false;
  std::string reason;  ///< CamelCase: "DeliveryFailed".
  std::string message; ///< One sentence.
  /// Only the same message counts as a repeat, so that none is overwritten.
  bool is_distinct = false;
};

/// Decides which Kubernetes Events to write and to remove. There is one for
/// each object and reason, with a count. Pure. Threads: one.
class event_recorder {
public:
  /// Returns the Event to write and its key, or nothing if it only counts now.
  std::optional<std::pair<std::string, json::object>>
  record(const object_table& table, const stored_object& about,
         const incident& what, int64_t now_ms);

  /// Returns the keys of the Events that are too old, or beyond the limit.
  std::vector<std::string> outdated(const object_table& table, int64_t now_ms);

private:
  struct entry {
    int64_t written_ms = 0;
    uint64_t missed = 0; ///< Repeats since that write.
  };
  std::map<std::string, entry> recorded_; ///< By key, one for each Event.
};

} // namespace eventd::actors
