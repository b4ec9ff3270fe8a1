// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string_view>

#include "tools/eventctl/csv.hpp"

/// Reads a file as a table in one given format: its title, header and records.
namespace eventd::eventctl {

/// Excel reads and writes a first line such as "sep=;".
std::optional<char> declared_delimiter(std::string_view text);

struct csv_trial {
  result<csv_layout> layout;
  quote_signs signs;
  size_t titles = 0;
  size_t records = 0;
  bool has_columns = false;
  bool has_quoted_header = false;
};

/// Reads the whole file, and says how well this format fits it.
csv_trial try_format(text_input& input, csv_format format);

} // namespace eventd::eventctl
