// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/batches.hpp"

#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::eventctl {

bool event_group::has_room_for(std::string_view event) const {
  constexpr size_t events_max = limits::batch_events_max / 2;
  // Leaves room in the server's default body limit.
  constexpr size_t bytes_max = limits::body_bytes_default * 3 / 4;
  return lines.empty()
         || (lines.size() < events_max
             && joined.size() + event.size() < bytes_max);
}

void event_group::add(std::string_view event, size_t line) {
  joined.append(joined.empty() ? "" : ",").append(event);
  lines.push_back(line);
}

tools::http_request request_for(const event_group& x) {
  if (x.lines.size() == 1 && x.joined.size() + 2 > limits::body_bytes_default)
    if (auto binary = tools::binary_request({}, x.joined)) {
      tools::allow_large_event(*binary);
      return std::move(*binary);
    }
  return tools::batch_request({}, x.joined);
}

failure in_file(failure why, const event_group& of) {
  // "[2]" or "[2].id"
  auto end = why.field.find(']');
  if (!why.field.starts_with('[') || end == std::string::npos)
    return why;
  auto index = parse_number(std::string_view{why.field}.substr(1, end - 1));
  if (!index || *index >= of.lines.size())
    return why;
  auto counted = "event " + why.field.substr(0, end + 1) + " of the batch: ";
  if (why.detail.starts_with(counted))
    why.detail.erase(0, counted.size());
  why.detail = "line " + std::to_string(of.lines[*index]) + ": " + why.detail;
  why.field.erase(0, std::min(end + 2, why.field.size()));
  return why;
}

} // namespace eventd::eventctl
