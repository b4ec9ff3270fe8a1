// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <sstream>

#include "runtime/net/status.hpp"
#include "storage/model/error.hpp"
#include "tools/reference/pages.hpp"

namespace eventd::reference {

namespace {

/// Returns the comment of an enumerator in error.hpp.
std::string meaning_of(std::string_view header, std::string_view name) {
  auto enumerator = "\n  " + std::string{name} + ",";
  std::ranges::replace(enumerator, '-', '_');
  auto at = header.find(enumerator);
  if (at == std::string_view::npos)
    return {};
  auto line = header.substr(at + 1);
  line = line.substr(0, line.find('\n'));
  constexpr std::string_view mark = "///< ";
  auto begin = line.find(mark);
  return begin == std::string_view::npos
           ? std::string{}
           : std::string{line.substr(begin + mark.size())};
}

} // namespace

std::string errors_page(std::string_view header) {
  std::ostringstream out;
  out << "# Errors\n\n"
         "Each error has one name, which is the same everywhere: it is the last"
         " part of `type` in\nproblem+json, and the tools print it in brackets."
         " *Repeat* says whether the same call may\nsucceed later. The "
         "*reason* is"
         " for [clients of Kubernetes](http.md#errors).\n\n"
         "| name | HTTP | reason | repeat | meaning |\n|---|---|---|---|---|\n";
  for (const auto& row : error_table) {
    if (row.code == ec::none)
      continue;
    auto status = runtime::http_status(row.code);
    out << "| `" << row.name << "` | " << status << " | "
        << runtime::status_reason(row.code, status) << " | "
        << (row.retryable ? "yes" : "no") << " | "
        << meaning_of(header, row.name) << " |\n";
  }
  out << "\n`eventd-reference` makes this page from"
         " [error.hpp](../../storage/model/error.hpp) and\n"
         "[status.hpp](../../runtime/net/status.hpp). The test `reference`"
         " fails if it is out of date.\n";
  return out.str();
}

} // namespace eventd::reference
