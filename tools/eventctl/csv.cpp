// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/csv.hpp"

#include <csv.h>

#include <algorithm>
#include <memory>
#include <set>

#include "runtime/base/cloudevents/json_writer.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::eventctl {

namespace {

struct csv_row {
  std::vector<std::string> cells;
  size_t line = 0;
};

failure bad_line(size_t line, const std::string& why) {
  return {ec::invalid_event, "line " + std::to_string(line) + ": " + why};
}

std::string_view without_blanks(std::string_view cell) {
  auto begin = std::min(cell.find_first_not_of(" \t\r\n"), cell.size());
  return cell.substr(begin, cell.find_last_not_of(" \t\r\n") + 1 - begin);
}

/// Collects what libcsv reports.
struct row_collector {
  std::vector<csv_row> rows;
  csv_row open;

  static void on_cell(void* bytes, size_t size, void* self) {
    auto& cell = static_cast<row_collector*>(self)->open.cells.emplace_back();
    if (size > 0)
      cell.assign(static_cast<const char*>(bytes), size);
  }

  static void on_row(int /*last*/, void* self) {
    auto& [rows, open] = *static_cast<row_collector*>(self);
    auto row = std::exchange(open, {});
    if (!std::ranges::all_of(row.cells, &std::string_view::empty,
                             without_blanks))
      rows.push_back(std::move(row));
  }
};

/// Returns the rows that are not empty.
result<std::vector<csv_row>> csv_rows(std::string_view text, size_t line,
                                      char delimiter) {
  csv_parser parser{};
  csv_init(&parser, CSV_STRICT | CSV_STRICT_FINI | CSV_REPALL_NL);
  const std::unique_ptr<csv_parser, void (*)(csv_parser*)> guard{&parser,
                                                                 csv_free};
  csv_set_delim(&parser, static_cast<unsigned char>(delimiter));
  csv_set_space_func(&parser, [](unsigned char) { return 0; }); // Trim nothing.
  row_collector found;
  for (; !text.empty(); ++line) {
    auto piece = text.substr(0, std::min(text.find('\n'), text.size()) + 1);
    text.remove_prefix(piece.size());
    if (found.open.line == 0)
      found.open.line = line;
    if (csv_parse(&parser, piece.data(), piece.size(), row_collector::on_cell,
                  row_collector::on_row, &found)
        != piece.size())
      return bad_line(line, "a quote is out of place; put the whole value in "
                            "quotes, and double each quote inside it");
  }
  if (csv_fini(&parser, row_collector::on_cell, row_collector::on_row, &found)
      != 0)
    return bad_line(found.open.line, "a quote is not closed");
  return std::move(found.rows);
}

/// Returns each usual delimiter that the header has outside of quotes.
std::string delimiters_in_header(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \r\n"), text.size()));
  std::string found;
  auto is_quoted = false;
  for (auto c : text) {
    is_quoted = is_quoted != (c == '"');
    if (!is_quoted && c == '\n')
      break;
    if (!is_quoted && (c == ',' || c == ';' || c == '\t')
        && found.find(c) == std::string::npos)
      found += c;
  }
  auto has_bar = text.substr(0, text.find('\n')).find('|') != text.npos;
  return !found.empty() ? found : has_bar ? "|" : ",";
}

result<std::vector<csv_row>> rows_by_delimiter(std::string_view text,
                                               std::optional<char> delimiter) {
  // Excel reads and writes a first line such as "sep=;".
  auto rest = text;
  if (auto first = take_word(rest, '\n');
      ascii::lower(first.substr(0, 4)) == "sep="
      && first.size() == (first.ends_with('\r') ? 6 : 5))
    return csv_rows(rest, 2, delimiter.value_or(first[4]));
  auto candidates
    = delimiter ? std::string{*delimiter} : delimiters_in_header(text);
  if (candidates.size() == 1)
    return csv_rows(text, 1, candidates.front());
  std::vector<std::vector<csv_row>> fitting;
  for (auto candidate : candidates)
    if (auto rows = csv_rows(text, 1, candidate);
        rows && std::ranges::all_of(*rows, [&](const csv_row& row) {
          return row.cells.size() == rows->front().cells.size();
        }))
      fitting.push_back(std::move(*rows));
  if (fitting.size() != 1)
    return bad_line(1, "it is unclear what separates the columns; say it with "
                       "--delimiter");
  return std::move(fitting.front());
}

/// A year can be the name of a later column. Any other number is a value.
bool is_value(std::string_view name, size_t column) {
  auto is_year = column > 0 && name.size() == 4 && parse_number(name) >= 1'900U
                 && parse_number(name) <= 2'100U;
  return !is_year && std::ranges::any_of(name, ascii::is_digit)
         && name.find_first_not_of("0123456789.,:/+- ") == name.npos;
}

result<std::vector<std::string>> column_names(const csv_row& header) {
  std::vector<std::string> names;
  std::set<std::string> seen;
  for (const auto& cell : header.cells) {
    std::string name{without_blanks(cell)};
    if (is_value(name, names.size()))
      return bad_line(header.line,
                      "'" + name
                        + "' looks like a value, but the first row must name "
                          "the columns; add such a row, or rename this column");
    if (!name.empty() && !seen.insert(name).second)
      return bad_line(header.line,
                      "two columns are called '" + name + "'; rename one");
    names.push_back(std::move(name));
  }
  return names;
}

result<std::string> object_of(const csv_row& row,
                              const std::vector<std::string>& names) {
  std::string json;
  runtime::cloudevents::json_object_writer object{json};
  for (size_t i = 0; i < std::max(names.size(), row.cells.size()); ++i) {
    auto has_name = i < names.size() && !names[i].empty();
    if (has_name && i >= row.cells.size())
      return bad_line(row.line, "the row ends before the column '" + names[i]
                                  + "'; each row needs all columns");
    if (has_name)
      object.string(names[i], row.cells[i]);
    else if (i < row.cells.size() && !without_blanks(row.cells[i]).empty())
      return bad_line(row.line,
                      "column " + std::to_string(i + 1)
                        + " has a value, but no name in the header; name it, "
                          "or quote a value that contains the delimiter");
  }
  object.close();
  return json;
}

} // namespace

result<std::vector<csv_record>> read_csv(std::string_view text,
                                         std::optional<char> delimiter) {
  auto rows = EVENTD_TRY(rows_by_delimiter(text, delimiter));
  std::vector<csv_record> records;
  if (rows.empty())
    return records;
  auto names = EVENTD_TRY(column_names(rows.front()));
  for (size_t i = 1; i < rows.size(); ++i) {
    auto row = std::move(rows[i]); // Frees it for the record.
    records.push_back({EVENTD_TRY(object_of(row, names)), row.line});
  }
  return records;
}

} // namespace eventd::eventctl
