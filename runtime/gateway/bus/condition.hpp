// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/conditions.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"

/// Reads the condition of a publish. Pure.
namespace eventd::runtime {

/// Reads "EPOCH:OFFSET". The condition has the default filter.
/// @errors `ec::invalid_request`
result<actors::append_condition> parse_condition(std::string_view position);

/// Returns the condition with the filter that a user has typed.
/// @errors `ec::invalid_request`
result<actors::append_condition>
with_conflict_filter(actors::append_condition condition,
                     std::string_view typed);

/// The condition of an HTTP request.
struct request_condition {
  actors::append_condition condition;
  std::string filter_warning;
  /// All headers but those of the condition, which no event may have.
  std::vector<cloudevents::field> other_fields;
};

/// Returns what `Eventd-If-Unchanged-From` and `Eventd-Conflict-Filter` ask
/// for, or null if the request has neither.
/// @errors `ec::invalid_request`
result<std::unique_ptr<request_condition>>
condition_of(std::span<const cloudevents::field> fields);

/// Checks that these events can be stored whole, and that the filter can judge
/// one of them. With a misspelt name it judges none, and would protect nothing.
/// @errors `ec::invalid_request`, also if there are no events, or if two have
///   the same id
result<void> check_conditional_events(const actors::append_condition& condition,
                                      const event_batch& events);

failure delayed_with_condition();

} // namespace eventd::runtime
