// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/csv.hpp"

#include <algorithm>
#include <utility>

#include "storage/model/try.hpp"
#include "tools/eventctl/csv_table.hpp"

namespace eventd::eventctl {

namespace {

/// Databases write tabs without quoting, and spreadsheets with it.
csv_trial try_delimiter(text_input& input, char delimiter,
                        std::optional<bool> has_quoting) {
  auto quoted = try_format(input, {delimiter, has_quoting.value_or(true)});
  const auto& signs = quoted.signs;
  if (has_quoting || !signs.has_quoted)
    return quoted;
  auto may_be_glued = signs.multiline_line > 0 && signs.bare_line > 0;
  if (delimiter == '\t' && !quoted.has_quoted_header && !signs.is_cut_off) {
    auto plain = try_format(input, {delimiter, /*has_quoting=*/false});
    auto is_data
      = signs.bare_line > 0 || (signs.has_needless && !signs.has_doubled);
    if (plain.layout && (!quoted.layout || is_data))
      return plain;
    may_be_glued
      = may_be_glued
        || (plain.layout && signs.multiline_line > 0 && !signs.has_doubled);
  }
  if (quoted.layout && may_be_glued)
    quoted.layout
      = bad_line(signs.multiline_line,
                 "it is unclear whether this quote is data, or begins "
                 "a value of several lines; say it with --quoting "
                 "none or --quoting double");
  return quoted;
}

} // namespace

result<csv_layout> find_csv_layout(text_input& input, csv_options given) {
  EVENTD_TRY(input.rewind());
  EVENTD_TRY(input.read_more());
  if (auto delimiter
      = given.delimiter ? given.delimiter : declared_delimiter(input.text()))
    return try_delimiter(input, *delimiter, given.has_quoting).layout;
  std::string begin{input.text()};
  std::vector<csv_trial> tables;
  for (auto delimiter : std::string_view{",;\t|"}) {
    // A bar is as often a part of a name.
    if (!begin.contains(delimiter) || (delimiter == '|' && !tables.empty()))
      continue;
    if (auto trial = try_delimiter(input, delimiter, given.has_quoting);
        trial.has_columns)
      tables.push_back(std::move(trial));
  }
  if (tables.empty())
    return try_delimiter(input, ',', given.has_quoting).layout;
  // Another delimiter takes the header for a title. The fault of a table shows
  // best in the format that gets furthest.
  auto rank = [](const csv_trial& x) {
    return std::pair{x.layout ? 0 : SIZE_MAX - x.records, x.titles};
  };
  std::ranges::stable_sort(tables, {}, rank);
  if (tables.size() > 1 && tables[0].layout
      && rank(tables[0]) == rank(tables[1]))
    return bad_line(
      1, "it is unclear what separates the columns; say it with --delimiter");
  return std::move(tables[0].layout);
}

} // namespace eventd::eventctl
