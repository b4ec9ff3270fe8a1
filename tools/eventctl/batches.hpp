// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/repeat_marker.hpp"
#include <span>

namespace eventd::eventctl {

/// Some events of a file that are published in one request.
struct event_group {
  std::vector<std::string_view> events;
  size_t bytes = 0;
  std::vector<size_t> lines; ///< Where each begins, from 1.
};

/// One JSON object of a file.
struct file_record {
  std::string_view json;
  size_t line = 0; ///< Where it begins, from 1.
};

/// Finds the objects in a text. They stand one a line, or as other tools leave
/// them: over several lines, with commas between, in an array, with the marks
/// of the server that they were read from. They point into the text. Pure; any
/// thread.
/// @errors `ec::invalid_event`, with the line: not a JSON object
result<std::vector<file_record>> records_of(std::string_view text);

/// Cuts events into groups that a server takes by default. Pure; any thread.
std::vector<event_group> groups_of(std::span<const file_record> events);

/// Returns all events as one group, however many they are. Pure; any thread.
event_group one_group_of(std::span<const file_record> events);

/// Turns the server's refusal of a group, which counts events, into one of the
/// file, which has lines: "event [2] of the batch: no id" is "line 7: no id".
failure in_file(failure why, const event_group& of);

/// Returns a batch. An event that is too large as JSON may fit in binary mode.
/// @param repeats null: the server does not know the marks of exact copies
result<tools::http_request> request_for(const event_group& x,
                                        tools::repeat_marker* repeats);

} // namespace eventd::eventctl
