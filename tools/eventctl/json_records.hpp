// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string_view>

#include "tools/eventctl/text_input.hpp"

namespace eventd::eventctl {

/// One JSON object of a file, or a row as such an object.
struct file_record {
  std::string_view json; ///< Valid during the visit.
  size_t line = 0;       ///< Where it begins, from 1.
};

using record_visitor = std::function<result<void>(const file_record&)>;

/// Visits the objects of a file. They stand one a line, or as other tools leave
/// them: over several lines, with commas between, or in an array.
/// @errors `ec::invalid_event`, with the line: not a JSON object, or an array
///   is not closed; those of the input and of the visitor
result<void> read_json_records(text_input& input, const record_visitor& visit);

} // namespace eventd::eventctl
