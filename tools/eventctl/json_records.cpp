// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/json_records.hpp"

#include <string>

#include "runtime/base/cloudevents/json_reader.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::eventctl {

namespace {

failure bad_json(const text_input& input, const std::string& why) {
  return {ec::invalid_event, input.place() + ": " + why};
}

/// Returns the size of the object at the front of the input.
result<size_t> object_bytes(text_input& input) {
  // No token that the end of a piece cuts is noticed further back than this.
  constexpr size_t token_bytes_max = 16;
  for (;;) {
    auto text = input.text();
    runtime::cloudevents::json_reader in{text, limits::json_depth_max};
    if (runtime::cloudevents::json_value object; in.read_value(object))
      return object.raw.size();
    auto at = in.position();
    std::string problem = in.problem();
    // It may report a string at its opening quote.
    auto may_go_on
      = at + token_bytes_max >= text.size() || !text.substr(at).contains('\n');
    if (may_go_on && text.size() > record_bytes_max)
      return bad_json(input, "the object is too large for an event");
    if (may_go_on && EVENTD_TRY(input.read_more()))
      continue;
    auto line = std::to_string(input.line());
    input.take(at);
    return bad_json(input, "the JSON " + problem
                             + ", in the event that begins in line " + line);
  }
}

} // namespace

result<void> read_json_records(text_input& input, const record_visitor& visit) {
  // White space, commas, and the record separator of RFC 7464.
  constexpr std::string_view between = " \t\r\n,\x1e";
  constexpr std::string_view inner_mark = "\xef\xbb\xbf"; // From joined files.
  EVENTD_TRY(input.rewind());
  size_t open_arrays = 0;
  while (!input.text().empty() || EVENTD_TRY(input.read_more())) {
    auto text = input.text();
    if (text.starts_with('{')) {
      auto size = EVENTD_TRY(object_bytes(input));
      EVENTD_TRY(visit({input.text().substr(0, size), input.line()}));
      input.take(size);
    } else if (text.starts_with(inner_mark)) {
      input.take(inner_mark.size());
    } else if (text.starts_with('[')) {
      ++open_arrays;
      input.take(1);
    } else if (text.starts_with(']') && open_arrays > 0) {
      --open_arrays;
      input.take(1);
    } else if (!text.empty() && !between.contains(text.front())) {
      return bad_json(input, "an event in JSON begins with '{'");
    } else {
      input.take(text.empty() ? 0 : 1);
    }
  }
  if (open_arrays > 0)
    return bad_json(input, "the array has no ']', so the file may be cut off");
  return {};
}

} // namespace eventd::eventctl
