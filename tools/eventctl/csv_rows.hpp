// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "tools/eventctl/text_input.hpp"

namespace eventd::eventctl {

struct csv_format {
  char delimiter = ',';
  bool has_quoting = true; ///< If not, a quote is data wherever it stands.
  bool is_padded = false;  ///< Spaces around the values are no data.
};

struct csv_cell {
  std::string text;
  bool is_quoted = false;
};

struct csv_row {
  std::vector<csv_cell> cells;
  size_t line = 0; ///< Where it begins, from 1.
};

/// Shows whether the program that wrote a file has quoted its values.
struct quote_signs {
  size_t bare_line = 0;      ///< The first with a quote in an unquoted value.
  size_t multiline_line = 0; ///< The first with a line break inside quotes.
  bool has_doubled = false;  ///< A value of one line has "" for a quote.
  bool has_needless = false; ///< A quoted value would be the same without.
  bool has_quoted = false;
  bool is_cut_off = false; ///< The last line ends in quotes, without an end.
};

failure bad_line(size_t line, const std::string& why);

/// Splits a text into rows and cells (RFC 4180). A quote that does not begin a
/// value is data.
class csv_row_reader {
public:
  csv_row_reader(text_input& input, csv_format format)
    : input_(input), format_(format) {}

  /// Returns false at the end of the file.
  /// @errors `ec::invalid_event`, with the line: a quote is not closed, or text
  ///   follows it; those of the input
  result<bool> read(csv_row& row);

  const quote_signs& signs() const { return signs_; }

private:
  result<size_t> find(std::string_view wanted, size_t from);
  result<void> read_plain(csv_cell& cell);
  result<void> read_quoted(csv_cell& cell);
  result<bool> take(char wanted);
  result<void> take_padding();

  text_input& input_;
  csv_format format_;
  quote_signs signs_;
  size_t row_bytes_ = 0;
};

} // namespace eventd::eventctl
