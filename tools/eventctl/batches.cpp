// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/batches.hpp"

#include <algorithm>

#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"
#include "tools/client/event_text.hpp"

namespace eventd::eventctl {

namespace {

using runtime::cloudevents::json_reader;
using runtime::cloudevents::json_value;

constexpr size_t events_max = limits::batch_events_max / 2;
/// Leaves room in the server's default body limit.
constexpr size_t bytes_max = limits::body_bytes_default * 3 / 4;

/// What may stand between events: white space, the commas and brackets of an
/// array, and the record separator of RFC 7464.
constexpr std::string_view between = " \t\r\n,[]\x1e";

void add_to(event_group& group, file_record record) {
  group.events.push_back(record.json);
  group.bytes += record.json.size() + 1;
  group.lines.push_back(record.line);
}

} // namespace

result<std::vector<file_record>> records_of(std::string_view text) {
  std::vector<file_record> out;
  size_t line = 1;
  for (size_t at = 0;;) {
    auto begin = std::min(text.find_first_not_of(between, at), text.size());
    line += static_cast<size_t>(
      std::count(text.begin() + at, text.begin() + begin, '\n'));
    if (begin == text.size())
      return out;
    json_reader in{text.substr(begin), limits::json_depth_max};
    json_value event;
    if (text[begin] != '{' || !in.read_value(event)) {
      auto problem = in.failed() ? std::string{"the JSON "} + in.problem()
                                     + ", in the event that begins in line "
                                     + std::to_string(line)
                                 : "an event in JSON begins with '{'";
      auto where = runtime::failure_at(text, begin + in.position(), problem);
      return failure{ec::invalid_event, where.detail};
    }
    out.push_back({event.raw, line});
    line += static_cast<size_t>(
      std::count(event.raw.begin(), event.raw.end(), '\n'));
    at = begin + event.raw.size();
  }
}

std::vector<event_group> groups_of(std::span<const file_record> events) {
  std::vector<event_group> out;
  for (auto record : events) {
    if (out.empty() || out.back().lines.size() == events_max
        || out.back().bytes + record.json.size() > bytes_max)
      out.emplace_back();
    add_to(out.back(), record);
  }
  return out;
}

event_group one_group_of(std::span<const file_record> events) {
  event_group group;
  for (auto record : events)
    add_to(group, record);
  return group;
}

result<tools::http_request> request_for(const event_group& x,
                                        tools::repeat_marker* repeats) {
  std::string joined;
  std::string event;
  for (auto text : x.events) {
    event.clear();
    auto marks = tools::append_unmarked(event, text, repeats == nullptr);
    if (!marks)
      return marks.error();
    if (repeats)
      repeats->look_at(event, *marks);
    joined.append(joined.empty() ? "" : ",").append(event);
  }
  if (x.events.size() == 1 && joined.size() + 2 > limits::body_bytes_default)
    if (auto binary = tools::binary_request({}, joined)) {
      tools::allow_large_event(*binary);
      return binary;
    }
  return tools::batch_request({}, joined);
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
