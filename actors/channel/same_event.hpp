// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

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

/// Whether a published event must be refused, because it is not the original
/// whose dedup key it has. That is never so if the original is blank, or if
/// either has a lineage: then the key alone decides.
bool reuses_id(const event_view& event, const event_view& original);

} // namespace eventd::actors
