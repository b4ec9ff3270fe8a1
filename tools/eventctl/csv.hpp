// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/eventctl/csv_rows.hpp"
#include "tools/eventctl/json_records.hpp"

/// Reads tables as spreadsheets, pandas, R and databases save them. One row
/// names the columns, and each later one becomes an object of strings.
namespace eventd::eventctl {

/// The format options that the user has given. The others are detected.
struct csv_options {
  std::optional<char> delimiter = {};
  std::optional<bool> has_quoting = {};
};

struct csv_layout {
  csv_format format;
  std::vector<std::string> notes; ///< Its columns, and the rows left out.
};

/// Reads the whole file, to find the one format in which it is a table.
/// @errors `ec::invalid_event`, with the line: there is none, or several;
///   those of the input
result<csv_layout> find_csv_layout(text_input& input, csv_options given = {});

/// @errors those of `find_csv_layout` and of the visitor
result<void> read_csv(text_input& input, csv_format format,
                      const record_visitor& visit);

} // namespace eventd::eventctl
