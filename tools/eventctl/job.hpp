// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "tools/eventctl/child.hpp"

/// Turns an event or call into the input of a command, and the command's
/// outcome into a message of eventd.v1. Pure; any thread.
namespace eventd::eventctl {

struct job {
  bool is_call = false;
  std::string token = {}; ///< The id of the call or delivery.
  /// The same if eventd hands this attempt out again. Empty for a call, and
  /// from an older server.
  std::string id = {};
  std::string name = {}; ///< For the log, such as "event 4711".
  child_input input = {};
};

/// Reads an `event` or `call` message.
job job_of(std::string_view message);

/// Returns the message that asks for more time.
std::string progress_message(const job& x);

/// Returns N if the last line is "Retry-After: N", and else 0.
uint64_t seconds_asked_in(std::string_view errors);

/// Returns the `ack` or `answer` that says that the job has failed. If the
/// last line of `text` is "Retry-After: SECONDS", an event is postponed.
std::string failure_message(const job& x, std::string_view code,
                            std::string_view text);

/// Returns the `ack` or `answer` that says that the job is done.
/// @errors the output cannot be the answer to a call
result<std::string> success_message(const job& x, std::string_view output);

} // namespace eventd::eventctl
