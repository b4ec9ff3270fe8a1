// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/csv_rows.hpp"

#include <array>

#include "storage/model/try.hpp"

namespace eventd::eventctl {

failure bad_line(size_t line, const std::string& why) {
  return {ec::invalid_event, "line " + std::to_string(line) + ": " + why};
}

/// Returns the place of the next such character, or else the end of the file.
result<size_t> csv_row_reader::find(std::string_view wanted, size_t from) {
  for (;;) {
    auto at = input_.text().find_first_of(wanted, from);
    if (at != std::string_view::npos)
      return at;
    from = input_.text().size();
    if (row_bytes_ + from > record_bytes_max)
      return bad_line(input_.line(), "the row is too large for an event; "
                                     "perhaps a quote is not closed");
    if (!EVENTD_TRY(input_.read_more()))
      return from;
  }
}

result<bool> csv_row_reader::take(char wanted) {
  while (input_.text().empty() && EVENTD_TRY(input_.read_more())) {
  }
  if (!input_.text().starts_with(wanted))
    return false;
  input_.take(1);
  return true;
}

result<void> csv_row_reader::take_padding() {
  while (format_.is_padded && EVENTD_TRY(take(' '))) {
  }
  return {};
}

result<void> csv_row_reader::read_plain(csv_cell& cell) {
  const std::array ends{format_.delimiter, '\r', '\n'};
  auto size = EVENTD_TRY(find({ends.data(), ends.size()}, 0));
  cell.text = input_.text().substr(0, size);
  if (format_.is_padded)
    cell.text.resize(cell.text.find_last_not_of(' ') + 1);
  if (signs_.bare_line == 0 && cell.text.contains('"'))
    signs_.bare_line = input_.line();
  input_.take(size);
  return {};
}

/// @pre the opening quote was taken
result<void> csv_row_reader::read_quoted(csv_cell& cell) {
  auto line = input_.line();
  signs_.has_quoted = cell.is_quoted = true;
  for (;;) {
    auto size = EVENTD_TRY(find("\"", 0));
    cell.text += input_.text().substr(0, size);
    row_bytes_ += size + 1;
    input_.take(size);
    if (!EVENTD_TRY(take('"'))) {
      signs_.is_cut_off = !cell.text.ends_with('\n') && input_.line() == line;
      return bad_line(line,
                      "a quote is not closed, so the file may be cut off");
    }
    if (!EVENTD_TRY(take('"')))
      break;
    cell.text += '"';
  }
  if (input_.line() == line && cell.text.contains('"'))
    signs_.has_doubled = true;
  if (cell.text.find_first_of("\"\r\n\t,;") == std::string::npos)
    signs_.has_needless = true;
  if (signs_.multiline_line == 0 && input_.line() != line)
    signs_.multiline_line = line;
  EVENTD_TRY(take_padding());
  if (auto rest = input_.text(); rest.empty() || rest[0] == format_.delimiter
                                 || rest[0] == '\r' || rest[0] == '\n')
    return {};
  return bad_line(line, "a value begins with a quote, but goes on after the "
                        "next one; double each quote inside it, or give "
                        "--quoting none");
}

result<bool> csv_row_reader::read(csv_row& row) {
  row.cells.clear();
  row.line = input_.line();
  row_bytes_ = 0;
  if (EVENTD_TRY(find("\r\n", 0)) == 0 && input_.text().empty())
    return false;
  do {
    auto& cell = row.cells.emplace_back();
    EVENTD_TRY(take_padding());
    auto is_quoted = format_.has_quoting && EVENTD_TRY(take('"'));
    EVENTD_TRY(is_quoted ? read_quoted(cell) : read_plain(cell));
    row_bytes_ += sizeof cell + (is_quoted ? 0 : cell.text.size());
    if (row_bytes_ > record_bytes_max)
      return bad_line(row.line, "the row is too large for an event");
  } while (EVENTD_TRY(take(format_.delimiter)));
  EVENTD_TRY(take('\r'));
  EVENTD_TRY(take('\n'));
  return true;
}

} // namespace eventd::eventctl
