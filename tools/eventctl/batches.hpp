// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"
#include "tools/client/cloudevent.hpp"

namespace eventd::eventctl {

/// Some events of a file that are published in one request. Pure.
struct event_group {
  /// Whether a server takes the group by default, with one more event.
  bool has_room_for(std::string_view event) const;
  void add(std::string_view event, size_t line);

  std::string joined;        ///< The events, with commas between.
  std::vector<size_t> lines; ///< Where each begins, from 1.
};

/// Turns the server's refusal of a group, which counts events, into one of the
/// file, which has lines: "event [2] of the batch: no id" is "line 7: no id".
failure in_file(failure why, const event_group& of);

/// Returns a batch. An event that is too large as JSON may fit in binary mode.
tools::http_request request_for(const event_group& x);

} // namespace eventd::eventctl
