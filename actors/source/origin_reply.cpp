// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/origin_reply.hpp"

#include <algorithm>

#include "actors/base/object/document.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// A longer reason is truncated. A body that is not JSON has the lower limit.
constexpr size_t reason_bytes_max = 500;
constexpr size_t unknown_reason_bytes_max = 200;

std::string reason_in_json(const json::object& body) {
  std::string reason;
  for (const auto* path :
       {"message", "error.message", "error_description", "error"})
    if (reason.empty())
      reason = string_at(body, path);
  // GitHub only says "Validation Failed", and lists the details here.
  for (const auto* detail : objects_at(body, "errors"))
    if (auto text = string_at(*detail, "message"); !text.empty())
      reason.append(reason.empty() ? "" : ": ").append(text);
  return reason;
}

std::string without_tags(std::string_view page) {
  std::string text;
  auto is_in_tag = false;
  for (auto c : page) {
    is_in_tag = is_in_tag || c == '<';
    text += is_in_tag ? ' ' : c;
    is_in_tag = is_in_tag && c != '>';
  }
  return text;
}

/// Joins the words with single spaces, and cuts between two characters.
std::string as_short_line(std::string_view text, size_t bytes_max) {
  std::string line;
  for (auto c : text) {
    auto byte = static_cast<unsigned char>(c);
    auto begins_character = (byte & 0xc0U) != 0x80U;
    if (line.size() >= (begins_character ? bytes_max : bytes_max + 3))
      break;
    if (byte > ' ' && byte != 0x7f)
      line += c;
    else if (!line.empty() && line.back() != ' ')
      line += ' ';
  }
  if (line.ends_with(' '))
    line.pop_back();
  return line;
}

} // namespace

std::string_view header_in(const header_list& headers, std::string_view name) {
  for (const auto& [given, value] : headers)
    if (ascii::iequals(given, name))
      return value;
  return {};
}

int64_t retry_after_in(const http_reply& reply) {
  constexpr uint64_t seconds_max = limits::retry_after_ms_max / 1'000;
  auto seconds
    = parse_number(header_in(reply.headers, "retry-after")).value_or(0);
  return static_cast<int64_t>(std::min(seconds, seconds_max)) * 1'000;
}

std::string quoted_reason(std::string_view body) {
  std::string line;
  if (auto document = parse_document(body))
    line = as_short_line(reason_in_json(*document), reason_bytes_max);
  else if (body.starts_with('<'))
    line = as_short_line(without_tags(body), unknown_reason_bytes_max);
  else
    line = as_short_line(body, unknown_reason_bytes_max);
  return line.empty() ? line : ": " + line;
}

std::string quoted_answer(std::string_view server, const http_reply& reply) {
  return " (" + std::string{server} + " answered "
         + std::to_string(reply.status) + quoted_reason(reply.body) + ")";
}

} // namespace eventd::actors
