// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/event_output.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iostream>

#include "actors/base/text/utf8.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

std::string event_output::rows_of(std::span<const std::string_view> events) {
  constexpr size_t data_bytes_max = 60;
  auto is_wide = format_ == output_format::wide;
  std::vector<table_row> rows;
  auto add_row = [&](table_row row, std::string source, std::string data) {
    if (is_wide)
      row.push_back(std::move(source));
    row.push_back(std::move(data));
    rows.push_back(std::move(row));
  };
  if (widths_.empty())
    add_row({"OFFSET", "TIME", "TYPE", "ID", "SUBJECT"}, "SOURCE", "DATA");
  for (auto event : events) {
    auto partition = string_at(event, "eventdpartition");
    auto subject = string_at(event, "subject");
    auto data = raw_at(event, "data_base64").empty() ? raw_at(event, "data")
                                                     : "(binary)";
    add_row({(partition.empty() ? "" : partition + ':')
               + string_at(event, "eventdoffset"),
             string_at(event, "eventdtime"), string_at(event, "type"),
             string_at(event, "id"), subject.empty() ? "-" : subject},
            string_at(event, "source"),
            actors::start_and_end(data, is_wide ? SIZE_MAX : data_bytes_max));
  }
  return to_text(std::move(rows), /*colors=*/false, widths_);
}

result<void> event_output::print(std::span<const std::string_view> events) {
  if (events.empty())
    return {};
  if (is_table(format_))
    std::cout << rows_of(events);
  else if (format_ == output_format::yaml)
    for (auto event : events)
      std::cout << document_of(event, format_);
  else
    for (auto event : events)
      std::cout << event << '\n';
  if (!std::cout.flush() || std::fflush(stdout) != 0)
    return failure{ec::io_error,
                   std::string{"stdout: "} + std::strerror(errno)};
  return {};
}

void say_omissions(const runtime::read_account& account,
                   const std::string& label) {
  for (const auto& omission : account.omissions())
    std::cerr << label + ": " + tools::printable(omission) + '\n';
}

} // namespace eventd::eventctl
