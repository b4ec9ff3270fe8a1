// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>
#include <vector>

#include "actors/base/protocol/inquiry.hpp"
#include "actors/channel/event_selector.hpp"
#include "actors/source/source_outbox.hpp"
#include "actors/source/source_position.hpp"

/// The events that a source has given up. Its position keeps each one with its
/// cause, until it is delivered or forgotten. Pure.
namespace eventd::actors {

/// Returns an event as a list shows it. @pre it has a `trouble`
failed_event item_of(const outgoing_event& event);

/// Adds the event to the list, or updates its cause. If it was parked, it no
/// longer is. @pre it has a `trouble`
void keep_failed(source_position& position, const outgoing_event& event);

inquiry_answer list_failed(const source_position& position,
                           const inquiry_request& request);

struct resent_events {
  size_t selected = 0;
  std::vector<outgoing_event> events; ///< Those that were not being resent yet.
};

/// Notes in the position that these events are being sent again, so that this
/// goes on after a restart. The caller sends them.
resent_events resend_failed(source_position& position,
                            const inquiry_request& request);

/// Removes events from the list, and returns their number.
size_t forget_failed(source_position& position, const inquiry_request& request);

/// Removes the parked and failed events that the selector selects, unless it is
/// a dry run. Returns their marks.
std::set<std::string> erase_stored(source_position& position,
                                   event_selector& selector, bool is_dry_run);

} // namespace eventd::actors
