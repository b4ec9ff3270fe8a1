// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/json_equality.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <simdjson.h>

#include "storage/model/bytes.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

using lazy_json = simdjson::ondemand::value;

std::string_view take_json_digits(std::string_view& text) {
  auto digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

bool take_json_sign(std::string_view& text, std::string_view signs) {
  auto is_there = !text.empty() && signs.contains(text.front());
  text.remove_prefix(is_there ? 1 : 0);
  return is_there;
}

/// Turns "1.50" and "150e-2" into "15e-1". Returns other tokens unchanged.
std::string normal_json_token(std::string_view token) {
  auto rest = token;
  auto is_negative = take_json_sign(rest, "-");
  std::string digits{take_json_digits(rest)};
  if (digits.empty() || (digits.size() > 1 && digits.front() == '0'))
    return std::string{token};
  auto fraction = take_json_sign(rest, ".") ? take_json_digits(rest) : "";
  digits += fraction;
  int32_t exponent = 0;
  if (take_json_sign(rest, "eE")) {
    take_json_sign(rest, "+");
    auto [end, error] = std::from_chars(rest.begin(), rest.end(), exponent);
    if (error != std::errc{})
      return std::string{token};
    rest = {end, rest.end()};
  }
  if (!rest.empty())
    return std::string{token};
  auto first = digits.find_first_not_of('0');
  if (first == std::string::npos)
    return "0";
  auto end = digits.find_last_not_of('0') + 1;
  auto zeros = static_cast<int64_t>(digits.size() - end);
  return (is_negative ? "-" : "") + digits.substr(first, end - first) + 'e'
         + std::to_string(exponent + zeros - std::ssize(fraction));
}

bool put_normal_json(std::string& out, lazy_json value, size_t depth);

bool put_normal_array(std::string& out, lazy_json value, size_t depth) {
  simdjson::ondemand::array items;
  if (value.get_array().get(items))
    return false;
  out += '[';
  for (auto item : items)
    if (item.error() || !put_normal_json(out, item.value_unsafe(), depth + 1))
      return false;
  out += ']';
  return true;
}

bool put_normal_object(std::string& out, lazy_json value, size_t depth) {
  using member = std::pair<std::string_view, std::string>;
  simdjson::ondemand::object fields;
  if (value.get_object().get(fields))
    return false;
  std::vector<member> members;
  for (auto field : fields) {
    auto& [name, bytes] = members.emplace_back();
    lazy_json content;
    if (field.unescaped_key().get(name) || field.value().get(content)
        || !put_normal_json(bytes, content, depth + 1))
      return false;
  }
  // The order of members with one name matters: most parsers take the last.
  std::ranges::stable_sort(members, {}, &member::first);
  out += '{';
  storage::put_varint(out, members.size());
  for (const auto& [name, bytes] : members) {
    storage::put_string(out, name);
    out += bytes;
  }
  return true;
}

/// Appends bytes that only equal values share.
bool put_normal_json(std::string& out, lazy_json value, size_t depth) {
  auto token = value.raw_json_token();
  if (depth > limits::json_depth_max || token.empty())
    return false;
  if (token.front() == '[')
    return put_normal_array(out, value, depth);
  if (token.front() == '{')
    return put_normal_object(out, value, depth);
  if (token.front() == '"') {
    std::string_view text;
    if (value.get_string().get(text))
      return false;
    storage::put_string(out += '"', text);
    return true;
  }
  token = token.substr(0, token.find_first_of(" \t\r\n"));
  storage::put_string(out += '#', normal_json_token(token));
  return true;
}

} // namespace

std::optional<std::string> normal_json(std::string_view text) {
  // simdjson cannot give a scalar at the top as a value.
  simdjson::padded_string wrapped{'[' + std::string{text} + ']'};
  simdjson::ondemand::parser parser;
  simdjson::ondemand::document document;
  simdjson::ondemand::array values;
  if (parser.iterate(wrapped).get(document) || document.get_array().get(values))
    return {};
  std::string out;
  for (auto value : values)
    if (value.error() || !out.empty()
        || !put_normal_json(out, value.value_unsafe(), /*depth=*/0))
      return {};
  auto is_at_end
    = document.current_location().error() == simdjson::OUT_OF_BOUNDS;
  return is_at_end && !out.empty() ? std::optional{out} : std::nullopt;
}

bool are_equal_json(std::string_view left, std::string_view right) {
  auto normal = normal_json(left);
  return normal && normal == normal_json(right);
}

} // namespace eventd::actors
