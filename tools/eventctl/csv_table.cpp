// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/csv_table.hpp"

#include <algorithm>
#include <deque>
#include <ranges>
#include <set>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "actors/base/text/utf8.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::eventctl {

namespace {

/// A title above the header has at most this many rows.
constexpr size_t title_rows_max = 5;

std::string_view without_blanks(std::string_view cell) {
  if (cell.starts_with("\xef\xbb\xbf")) // Files were joined.
    cell.remove_prefix(3);
  auto begin = std::min(cell.find_first_not_of(" \t\r\n"), cell.size());
  return cell.substr(begin, cell.find_last_not_of(" \t\r\n") + 1 - begin);
}

bool is_blank(const csv_cell& cell) {
  return without_blanks(cell.text).empty();
}

bool is_empty_row(const csv_row& row) {
  return std::ranges::all_of(row.cells, [](const csv_cell& cell) {
    return cell.text.empty() && !cell.is_quoted;
  });
}

bool has_one_value(const csv_row& row) {
  return std::ranges::all_of(std::span{row.cells}.subspan(1), is_blank);
}

/// Such as 2026-01, 01/2026 or 31.01.2026.
bool is_month_or_day(std::string_view text) {
  constexpr size_t bytes_max = 10;
  if (text.size() > bytes_max)
    return false;
  std::vector<size_t> digits{0};
  for (auto c : text)
    if (c == '-' || c == '/' || c == '.')
      digits.push_back(0);
    else
      digits.back() += ascii::is_digit(c) ? 1 : bytes_max;
  auto year = text.substr(
    digits.front() == 4 ? 0 : text.size() - std::min<size_t>(text.size(), 4),
    4);
  std::ranges::sort(digits);
  return digits.size() > 1 && digits.back() == 4 && digits.front() > 0
         && digits[digits.size() - 2] <= 2 && parse_number(year) >= 1'900U
         && parse_number(year) <= 2'100U;
}

/// A column may be named after a month or day, and a later one after a year.
/// Any other number shows that the file has no header.
bool is_value(std::string_view name, size_t column, std::string_view below) {
  auto is_year = name.size() == 4 && parse_number(name) >= 1'900U
                 && parse_number(name) <= 2'100U;
  if ((column > 0 && is_year)
      || (is_month_or_day(name) && !is_month_or_day(below)))
    return false;
  return std::ranges::any_of(name, ascii::is_digit)
         && name.find_first_not_of("0123456789.,:/+- ") == name.npos;
}

/// One attempt to read a file in one format.
class table_reader {
public:
  table_reader(text_input& input, csv_format format)
    : format(format), input_(input), rows_(input, format) {}

  /// @param visit null only checks the table
  result<void> read(const record_visitor& visit) {
    EVENTD_TRY(read_header());
    std::string json;
    for (csv_row row; EVENTD_TRY(next(row));) {
      if (is_header_again(row)) {
        ++repeated_headers_;
        continue;
      }
      EVENTD_TRY(check(row));
      ++records;
      if (visit)
        EVENTD_TRY(visit({object_of(row, json), row.line}));
    }
    return {};
  }

  const quote_signs& signs() const { return rows_.signs(); }
  bool has_columns() const { return header_.cells.size() > 1; }
  bool has_quoted_header() const {
    return std::ranges::any_of(header_.cells, &csv_cell::is_quoted);
  }

  /// Whether the header has a space after each delimiter.
  bool looks_padded() const {
    auto is_padded = [](const csv_cell& x) {
      return !x.is_quoted && x.text.starts_with(' ');
    };
    return has_columns() && is_padded(header_.cells[1])
           && std::ranges::all_of(
             std::span{header_.cells}.subspan(1),
             [&](const auto& x) { return is_padded(x) || x.text.empty(); });
  }

  std::vector<std::string> notes() const {
    constexpr size_t names_bytes_max = 200;
    auto named = names_;
    std::erase(named, "");
    std::vector<std::string> all;
    // Nothing else shows that a first row of words was meant as data.
    if (records > 0)
      all.push_back("the columns are "
                    + actors::start_and_end(
                      fmt::to_string(fmt::join(named, ", ")), names_bytes_max));
    if (titles > 0)
      all.push_back(
        fmt::format("skipped the title above line {}", header_.line));
    if (empty_rows_ > 0)
      all.push_back(
        fmt::format("skipped {} row(s) without any value", empty_rows_));
    if (repeated_headers_ > 0)
      all.push_back(fmt::format("skipped {} row(s) that repeat the header",
                                repeated_headers_));
    return all;
  }

  const csv_format format;
  size_t titles = 0;
  size_t records = 0;
  bool has_doubtful_title = false;

private:
  result<bool> read_filled(csv_row& row) {
    while (EVENTD_TRY(rows_.read(row))) {
      if (!is_empty_row(row))
        return true;
      empty_rows_ += row.cells.size() > 1 && !header_.cells.empty() ? 1 : 0;
    }
    return false;
  }

  result<bool> next(csv_row& row) {
    for (auto has_row = true; has_row;) {
      if (ahead_.empty()) {
        has_row = EVENTD_TRY(read_filled(row));
      } else {
        row = std::move(ahead_.front());
        ahead_.pop_front();
      }
      // A line of spaces is a value only in a table with one column.
      if (has_row
          && (!has_columns() || row.cells.size() > 1
              || !is_blank(row.cells[0])))
        return true;
    }
    return false;
  }

  /// A title has one value, and the header below it has more.
  result<void> read_header() {
    EVENTD_TRY(input_.rewind());
    EVENTD_TRY(input_.read_more());
    if (declared_delimiter(input_.text()))
      input_.take(std::size("sep="));
    auto has_header = false;
    for (csv_row row; !has_header && ahead_.size() <= title_rows_max
                      && EVENTD_TRY(read_filled(row));) {
      has_header = !has_one_value(row);
      if (!ahead_.empty() || has_header || !is_blank(row.cells[0]))
        ahead_.push_back(std::move(row));
    }
    if (ahead_.empty())
      return {};
    header_ = has_header ? ahead_.back() : ahead_.front();
    titles = has_header ? ahead_.size() - 1 : 0;
    auto title = ahead_.front();
    auto touches_header
      = titles > 0 && ahead_[titles - 1].line + 1 == header_.line;
    ahead_.erase(ahead_.begin(),
                 ahead_.begin() + static_cast<ptrdiff_t>(titles) + 1);
    if (csv_row row; ahead_.empty() && EVENTD_TRY(read_filled(row)))
      ahead_.push_back(std::move(row));
    if (titles > 0 && ahead_.empty())
      return unnamed_value(header_, 1);
    // Several rows might as well be the first ones of a table with one column.
    has_doubtful_title = touches_header
                         && (titles > 1 ? title.cells.size() < 3
                                        : may_be_header(title, ahead_.front()));
    return name_columns(ahead_.empty() ? csv_row{} : ahead_.front());
  }

  /// Whether the title could name a column, and `header_` be a row of data.
  bool may_be_header(const csv_row& title, const csv_row& first) const {
    auto has_digit = [](const csv_cell& cell) {
      return cell.text.find_first_of("0123456789") != std::string::npos;
    };
    for (auto [name, value] : std::views::zip(header_.cells, first.cells))
      if (has_digit(value)
          && (!has_digit(name)
              || value.text.find_first_not_of("0123456789.,+- ")
                   == std::string::npos))
        return false;
    return !title.cells[0].text.contains(' ') || format.is_padded;
  }

  result<void> name_columns(const csv_row& first) {
    // R's write.table has no cell for the name of its first column.
    if (first.cells.size() == header_.cells.size() + 1
        && first.cells[0].is_quoted
        && std::ranges::all_of(header_.cells, &csv_cell::is_quoted))
      header_.cells.emplace(header_.cells.begin());
    // pandas and R write the names of their rows there.
    auto has_index = is_blank(header_.cells[0]) && !first.cells.empty()
                     && !is_blank(first.cells[0]);
    std::set<std::string> seen;
    for (const auto& cell : header_.cells) {
      std::string name{without_blanks(cell.text)};
      auto column = names_.size();
      if (!has_index
          && is_value(name, column,
                      column < first.cells.size()
                        ? without_blanks(first.cells[column].text)
                        : ""))
        return bad_line(
          header_.line,
          "'" + name
            + "' looks like a value, but the first row must name "
              "the columns; add such a row, or rename this column");
      if (!name.empty() && !seen.insert(name).second)
        return bad_line(header_.line,
                        "two columns are called '" + name + "'; rename one");
      names_.push_back(std::move(name));
    }
    if (has_index)
      for (names_[0] = "index"; seen.contains(names_[0]);)
        names_[0].insert(0, "_");
    return {};
  }

  bool is_header_again(const csv_row& row) const {
    auto name_of
      = [](const csv_cell& cell) { return without_blanks(cell.text); };
    return has_columns()
           && std::ranges::equal(row.cells, header_.cells, {}, name_of,
                                 name_of);
  }

  failure unnamed_value(const csv_row& row, size_t column) const {
    return bad_line(
      row.line,
      fmt::format("column {} has a value, but no name in the "
                  "header; name it, or quote a value that contains "
                  "the delimiter{}",
                  column + 1,
                  records == 0 ? ". Remove a title that has one" : ""));
  }

  result<void> check(const csv_row& row) const {
    for (size_t i = 0; i < std::max(names_.size(), row.cells.size()); ++i) {
      auto has_name = i < names_.size() && !names_[i].empty();
      if (has_name && i >= row.cells.size())
        return bad_line(row.line, "the row ends before the column '" + names_[i]
                                    + "'; each row needs all columns");
      if (!has_name && i < row.cells.size() && !is_blank(row.cells[i]))
        return unnamed_value(row, i);
    }
    return {};
  }

  std::string_view object_of(const csv_row& row, std::string& json) const {
    json.clear();
    runtime::cloudevents::json_object_writer object{json};
    for (size_t i = 0; i < names_.size(); ++i)
      if (!names_[i].empty())
        object.string(names_[i], row.cells[i].text);
    object.close();
    return json;
  }

  text_input& input_;
  csv_row_reader rows_;
  std::deque<csv_row> ahead_; ///< Read while it looked for the header.
  csv_row header_;
  std::vector<std::string> names_; ///< Empty for a column without values.
  size_t repeated_headers_ = 0;
  size_t empty_rows_ = 0;
};

} // namespace

std::optional<char> declared_delimiter(std::string_view text) {
  auto line = text.substr(0, text.find_first_of("\r\n"));
  if (line.size() != 5 || !ascii::iequals(line.substr(0, 4), "sep="))
    return {};
  return line[4];
}

csv_trial try_format(text_input& input, csv_format format) {
  table_reader table{input, format};
  auto done = table.read(nullptr);
  if (!format.is_padded && table.looks_padded())
    return try_format(
      input, {format.delimiter, format.has_quoting, /*is_padded=*/true});
  auto may_be_one_column = table.has_doubtful_title && table.titles > 1;
  auto has_columns
    = table.has_columns() && (!may_be_one_column || done || table.records > 1);
  if (may_be_one_column || (table.has_doubtful_title && done))
    done = bad_line(
      table.titles + 1,
      "it is unclear whether this is the header, below a title; put "
      "an empty line above it if so. Otherwise name each column, or "
      "for one column give a --delimiter that the file does not have");
  return {done ? result<csv_layout>{csv_layout{format, table.notes()}}
               : done.error(),
          table.signs(),
          table.titles,
          table.records,
          has_columns,
          table.has_quoted_header()};
}

result<void> read_csv(text_input& input, csv_format format,
                      const record_visitor& visit) {
  return table_reader{input, format}.read(visit);
}

} // namespace eventd::eventctl
