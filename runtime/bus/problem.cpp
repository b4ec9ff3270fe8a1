// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/bus/problem.hpp"

#include <algorithm>

#include "runtime/cloudevents/json_writer.hpp"

namespace eventd::runtime {

std::string problem_json(const failure& what, unsigned status) {
  using cloudevents::append_json_string;
  std::string title{name_of(what.code)};
  std::string out = "{\"type\":\"/errors/" + title + "\",\"title\":";
  std::replace(title.begin(), title.end(), '_', ' ');
  std::replace(title.begin(), title.end(), '-', ' ');
  append_json_string(out, title);
  out += ",\"status\":" + std::to_string(status);
  if (!what.detail.empty()) {
    out += ",\"detail\":";
    append_json_string(out, what.detail);
  }
  if (!what.field.empty()) {
    out += ",\"field\":";
    append_json_string(out, what.field);
  }
  if (what.offset) {
    // A string: many readers take JSON numbers for doubles.
    auto at = '"' + std::to_string(*what.offset) + '"';
    out += ",\"offset\":" + at;
    if (what.code == ec::offset_trimmed)
      out += ",\"earliest\":" + at;
  }
  out += '}';
  return out;
}

} // namespace eventd::runtime
