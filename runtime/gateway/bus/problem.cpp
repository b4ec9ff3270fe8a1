// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/problem.hpp"

#include <algorithm>

#include "runtime/base/cloudevents/json_writer.hpp"

namespace eventd::runtime {

std::string problem_json(const failure& what, unsigned status) {
  std::string text;
  cloudevents::json_object_writer out{text};
  std::string title{name_of(what.code)};
  out.string("type", "/errors/" + title);
  std::replace(title.begin(), title.end(), '_', ' ');
  std::replace(title.begin(), title.end(), '-', ' ');
  out.string("title", title);
  out.number("status", status);
  out.string_if_set("detail", what.detail);
  out.string_if_set("field", what.reason_or_field());
  if (what.partitions > 0) {
    out.number("partitions", what.partitions);
  } else if (what.offset) {
    // It is a string, because many clients parse JSON numbers as doubles.
    auto at = std::to_string(*what.offset);
    out.string("offset", at);
    if (what.code == ec::offset_trimmed)
      out.string("earliest", at);
  }
  out.close();
  return text;
}

} // namespace eventd::runtime
