// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/problem.hpp"

#include <optional>
#include <utility>

#include <boost/json/parse.hpp>

#include "actors/base/protocol/partition.hpp"
#include "storage/model/words.hpp"

namespace eventd::tools {

namespace {

namespace json = boost::json;

/// What is quoted of an answer that is not a problem. Unit: bytes.
constexpr size_t quoted_bytes_max = 200;

constexpr std::pair<unsigned, ec> status_codes[] = {
  {401, ec::unauthorized},
  {403, ec::forbidden},
  {404, ec::not_found},
  {405, ec::method_not_allowed},
  {408, ec::timeout},
  {409, ec::conflict},
  {410, ec::offset_trimmed},
  {413, ec::payload_too_large},
  {415, ec::unsupported_media},
  {416, ec::offset_out_of_range},
  {429, ec::overloaded},
  {503, ec::shutting_down},
  {504, ec::timeout},
};

ec code_of_status(unsigned status) {
  for (auto [known, code] : status_codes)
    if (known == status)
      return code;
  return status / 100 == 4 ? ec::invalid_request : ec::unreachable;
}

/// What a `reason` of Kubernetes tells beyond the status.
std::optional<ec> code_of_reason(std::string_view reason) {
  if (reason == "AlreadyExists")
    return ec::already_exists;
  if (reason == "Invalid")
    return ec::invalid_resource;
  return std::nullopt;
}

std::optional<ec> code_of_type(std::string_view type) {
  if (auto cut = type.find_last_of("/:#"); cut != std::string_view::npos)
    type.remove_prefix(cut + 1);
  for (auto& row : error_table)
    if (row.name == type && row.code != ec::none)
      return row.code;
  return std::nullopt;
}

std::string text_at(const json::object& from, std::string_view key) {
  auto found = from.if_contains(key);
  if (found == nullptr || !found->is_string())
    return {};
  return std::string{std::string_view{found->get_string()}};
}

/// Offsets are written as strings, because JSON numbers are doubles to many.
std::optional<uint64_t> number_at(const json::object& from,
                                  std::string_view key) {
  return parse_number(text_at(from, key));
}

/// The first field that a `Status` complains of.
std::string field_of_status(const json::object& from) {
  boost::system::error_code none;
  const json::value whole(from); // Braces would make an array of it.
  auto found = whole.find_pointer("/details/causes/0/field", none);
  return found && found->is_string()
           ? std::string{std::string_view{found->get_string()}}
           : "";
}

void read_problem(const json::object& from, failure& out) {
  if (auto code = code_of_type(text_at(from, "type")))
    out.code = *code;
  else if (auto named = code_of_reason(text_at(from, "reason")))
    out.code = *named;
  out.field = field_of_status(from);
  for (auto key : {"detail", "message", "title", "reason"})
    if (out.detail.empty())
      out.detail = text_at(from, key);
  for (auto key : {"field", "attribute", "header"})
    if (out.field.empty())
      out.field = text_at(from, key);
  for (auto key : {"offset", "earliest"})
    if (!out.offset)
      out.offset = number_at(from, key);
  if (const auto* count = from.if_contains("partitions");
      count && count->is_int64() && count->get_int64() > 0
      && count->get_int64() <= actors::partitions_max)
    out.partitions = static_cast<uint32_t>(count->get_int64());
}

} // namespace

failure failure_of(unsigned status, std::string_view body) {
  failure out{code_of_status(status)};
  boost::system::error_code wrong;
  auto parsed = json::parse(json::string_view{body.data(), body.size()}, wrong);
  if (!wrong && parsed.is_object())
    read_problem(parsed.get_object(), out);
  else if (!body.empty())
    out.detail = "the server answered " + std::to_string(status) + ": "
                 + std::string{body.substr(0, quoted_bytes_max)};
  if (out.detail.empty())
    out.detail = "the server answered " + std::to_string(status);
  if (out.code == ec::unauthorized)
    out.detail += "; give a valid token with --token-file or --kubeconfig";
  if (out.code == ec::offset_trimmed && out.offset)
    if (auto earliest = std::to_string(*out.offset);
        out.detail.find(earliest) == std::string::npos)
      out.detail += "; the earliest is " + earliest;
  return out;
}

std::string printable(std::string_view text) {
  std::string out;
  for (unsigned char c : text) {
    if (out.ends_with('\xc2') && c < 0xa0) // U+0080 to U+009F.
      out.back() = ' ';
    else
      out += c < 0x20 || c == 0x7f ? ' ' : static_cast<char>(c);
  }
  return out;
}

std::string one_line(const failure& what) {
  auto line
    = what.detail.empty() ? std::string{name_of(what.code)} : what.detail;
  if (!what.field.empty() && line.find(what.field) == std::string::npos)
    line = what.field + ": " + line;
  if (!what.detail.empty())
    line += " (" + std::string{name_of(what.code)} + ")";
  return printable(line);
}

} // namespace eventd::tools
