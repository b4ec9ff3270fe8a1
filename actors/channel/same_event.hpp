// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string_view>

#include "actors/channel/fingerprint.hpp"
#include "storage/model/event.hpp"

/// Tells a duplicate from another event that reuses its source and id
/// (decision 32). Pure.
namespace eventd::actors {

/// Returns "" if the event has no subject.
inline std::string_view subject_of(const event_view& event) {
  auto subject = event.find("subject");
  return subject ? subject->value : std::string_view{};
}

/// Whether two events have the same type, subject and data. JSON data is
/// compared by value.
bool have_same_content(const event_view& left, const event_view& right);

/// Returns a hash that such events share, within this process.
uint64_t hash_of_content(const event_view& event);

/// Compares published events with their originals. It parses each original only
/// once, because many small events may repeat the id of a large one.
class reuse_check {
public:
  /// Whether the event must be refused, because it is not the original whose
  /// dedup key it has. That is never so if the original is blank, or if either
  /// has a lineage: then the key alone decides.
  /// @param at the original's offset
  bool reuses_id(const event_view& event, const event_view& original,
                 log_offset at);

  /// Call it when the offsets from `first` on are taken back.
  void forget_from(log_offset first) {
    values_.erase(values_.lower_bound(first), values_.end());
  }

private:
  /// A keyed hash of each original's JSON value. None: it is not JSON.
  std::map<log_offset, std::optional<sip_words>> values_;
};

} // namespace eventd::actors
