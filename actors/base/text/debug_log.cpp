// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/debug_log.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace eventd {

std::string without_url_secrets(std::string_view text) {
  constexpr std::string_view separator = "://";
  std::string safe;
  for (auto at = text.find(separator); at != text.npos;
       at = text.find(separator)) {
    safe += text.substr(0, at + separator.size());
    text.remove_prefix(at + separator.size());
    auto url = text.substr(0, text.find_first_of(" \""));
    if (url.ends_with(':') || url.ends_with(',') || url.ends_with(';'))
      url.remove_suffix(1);
    text.remove_prefix(url.size());
    auto authority = url.substr(0, url.find_first_of("/?#"));
    safe += authority.substr(authority.rfind('@') + 1);
  }
  return safe.append(text);
}

std::string loggable(const failure& why, bool is_about_document) {
  auto may_quote_body
    = why == ec::handler_error || why == ec::invalid_resource
      || why == ec::immutable_field
      || (is_about_document
          && (why == ec::invalid_request || why == ec::conflict));
  const auto& text = may_quote_body ? why.reason_or_field() : why.detail;
  return std::string{name_of(why.code)} + (text.empty() ? "" : ": " + text);
}

void write_debug_line(verbosity level, fmt::string_view format,
                      fmt::format_args arguments) {
  auto line = without_url_secrets(fmt::vformat(format, arguments));
  if (line.size() > debug_line_bytes_max)
    line.replace(debug_line_bytes_max, line.npos, "...");
  // Names may be any bytes, but a line of JSON must be UTF-8.
  std::ranges::replace_if(line, [](unsigned char c) { return c > '~'; }, '?');
  if (auto write = debug_output.load())
    write(level, line);
}

} // namespace eventd
