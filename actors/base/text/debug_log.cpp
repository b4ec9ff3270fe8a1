// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/debug_log.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace eventd {

namespace {

/// It also takes a URL with a slip, such as "https:/host" or "user:word@host".
std::string word_without_secrets(std::string_view word) {
  auto slashes = std::min(word.find(":/"), word.find("//"));
  auto at = word.rfind('@');
  if (slashes == word.npos && (at == word.npos || word.find(':') > at))
    return std::string{word};
  auto begin = slashes < at
                 ? std::min(word.find_first_not_of(":/", slashes), word.size())
                 : 0;
  std::string safe{word.substr(0, begin)};
  auto end = std::min(word.find_first_of("/?#", begin), word.size());
  // A password may have a slash, and a path an @. So neither side is safe.
  if (at != word.npos && at > end
      && word.substr(begin, end - begin).contains(':'))
    return safe + "...";
  auto authority = word.substr(begin, end - begin);
  auto server = authority.substr(authority.rfind('@') + 1);
  // If that is no port, the @ after a password may be missing.
  auto colon = server.find(':', server.starts_with('[') ? server.find(']') : 0);
  if (colon != server.npos
      && server.find_first_not_of("0123456789')].", colon + 1) != server.npos)
    return safe.append(server.substr(0, colon)).append(":...");
  return safe.append(server);
}

} // namespace

std::string without_url_secrets(std::string_view text) {
  std::string safe;
  while (!text.empty()) {
    auto word = text.substr(0, text.find_first_of(" \""));
    if (word.ends_with(':') || word.ends_with(',') || word.ends_with(';'))
      word.remove_suffix(1);
    safe += word_without_secrets(word);
    safe += text.substr(word.size(), 1);
    text.remove_prefix(std::min(word.size() + 1, text.size()));
  }
  return safe;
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
