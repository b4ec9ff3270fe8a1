// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"

namespace eventd::eventctl {

struct csv_record {
  std::string json; ///< An object with a string for each column.
  size_t line = 0;  ///< Where its row begins, from 1.
};

/// Reads CSV (RFC 4180) as spreadsheets save it. The first row names the
/// columns. It skips empty rows, and empty columns without a name. Pure.
/// @param text UTF-8 without a byte-order mark
/// @param delimiter if none, a comma, semicolon or tab, as the header has it
/// @errors `ec::invalid_event`, with the line: a quote is out of place, a row
///   does not fit the header, or the header is unclear
result<std::vector<csv_record>> read_csv(std::string_view text,
                                         std::optional<char> delimiter = {});

} // namespace eventd::eventctl
