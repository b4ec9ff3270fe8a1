// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "actors/base/protocol/messages.hpp"
#include "storage/state/command.hpp"

/// A SCHEDULE's decisions about the requests that it serves together. Pure.
namespace eventd::actors {

/// These hashes are stored, so they must be the same in every build. For an
/// event that comes from a publisher, both functions return the same hash.
event_hash hash_of(const event_view& event);
event_hash hash_of(std::string_view source, std::string_view id);

struct schedule_job {
  event_batch events;
  schedule_request request;
  std::vector<event_hash> hashes = {}; ///< Of the events, or of the id.
  schedule_answer answer = {};
};

/// Returns the wall time at which a publish is due, but not before `now_ms`.
/// @errors `ec::invalid_request` if it is too far ahead
result<int64_t> due_time(const delivery_time& when, int64_t now_ms);

/// Answers publishes, and returns the change without its id and version.
/// Skips those whose answer `is_too_late`.
/// @pre `answer.due_ms` of each job is its `due_time`
/// @param waiting the events with their hashes; a replace needs the sizes
/// @param in_window what the dedup window says of each event; may be empty
storage::schedule_events sort_out(std::span<schedule_job> jobs,
                                  const schedule_page& waiting,
                                  std::span<const append_result> in_window,
                                  int64_t now_ms);

/// Answers checks. Returns whether any of their events is already scheduled.
bool mark_waiting(std::span<schedule_job> jobs, const schedule_page& waiting);

/// Answers a request for one event. A cancel takes it out of `found`.
std::optional<scheduled_event> take_found(schedule_job& job,
                                          schedule_page& found);

listed_event listed(const scheduled_event& scheduled);

storage::unschedule_events::item removal_item(const scheduled_event& event);

/// @errors `ec::corrupt_record`
result<event_batch> batch_of(std::span<const scheduled_event> events);

event_batch batch_of(std::span<const schedule_job> jobs);

} // namespace eventd::actors
