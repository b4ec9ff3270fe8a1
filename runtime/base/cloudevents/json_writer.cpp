// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/json_writer.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// Eight bytes that are all `c`.
constexpr uint64_t eight_of(uint8_t c) {
  return c * 0x0101010101010101U;
}

/// Whether one of the eight bytes of `x` is zero; exact where none has its high
/// bit set, else it may say so of a byte behind a zero.
constexpr bool has_zero(uint64_t x) {
  return ((x - eight_of(1)) & ~x & eight_of(0x80)) != 0;
}

/// Whether all eight bytes are ASCII that needs no escape.
constexpr bool is_plain_word(uint64_t x) {
  auto below_space = (x - eight_of(0x20)) & ~x;
  return ((x | below_space) & eight_of(0x80)) == 0
         && !has_zero(x ^ eight_of('"')) && !has_zero(x ^ eight_of('\\'))
         && !has_zero(x ^ eight_of(0x7f));
}

/// The same for a text. It holds for nearly all names and most values. The last
/// word overlaps the one before it, because a loop over bytes would cost more.
bool is_plain_ascii(std::string_view text) {
  auto load = [&text](auto word, size_t at) {
    std::memcpy(&word, text.data() + at, sizeof word);
    return uint64_t{word};
  };
  auto size = text.size();
  if (size < 4)
    return std::all_of(text.begin(), text.end(), [](unsigned char c) {
      return c >= 0x20 && c < 0x7f && c != '"' && c != '\\';
    });
  if (size < 8)
    return is_plain_word(load(uint32_t{}, 0) << 32U
                         | load(uint32_t{}, size - 4));
  for (size_t i = 0; i + 8 < size; i += 8)
    if (!is_plain_word(load(uint64_t{}, i)))
      return false;
  return is_plain_word(load(uint64_t{}, size - 8));
}

/// Begins U+0080 to U+00BF in UTF-8.
constexpr char c1_lead = '\xc2';

constexpr bool is_plain(char c) {
  return static_cast<unsigned char>(c) >= 0x20 && c != '"' && c != '\\'
         && c != 0x7f && c != c1_lead;
}

void append_escape(std::string& out, char c) {
  switch (c) {
  case '"':
    out += "\\\"";
    return;
  case '\\':
    out += "\\\\";
    return;
  case '\n':
    out += "\\n";
    return;
  case '\r':
    out += "\\r";
    return;
  case '\t':
    out += "\\t";
    return;
  default:
    out += "\\u00";
    ascii::append_hex(out, static_cast<unsigned char>(c));
  }
}

std::string repaired(std::string_view text) {
  std::string out;
  out.reserve(text.size() + 16);
  while (!text.empty()) {
    auto n = character_bytes(text);
    out += n > 0 ? text.substr(0, n) : std::string_view{"\xef\xbf\xbd"};
    text.remove_prefix(std::max<size_t>(n, 1));
  }
  return out;
}

/// @pre `text` is UTF-8
void append_escaped(std::string& out, std::string_view text) {
  out.push_back('"');
  for (size_t first = 0; first < text.size();) {
    auto end = first;
    while (end < text.size() && is_plain(text[end]))
      ++end;
    out.append(text.substr(first, end - first));
    if (end < text.size() && text[end] == c1_lead) {
      auto next = text[++end];
      if (static_cast<unsigned char>(next) < 0xa0)
        append_escape(out, next);
      else
        out.append({c1_lead, next});
      ++end;
    } else if (end < text.size()) {
      append_escape(out, text[end++]);
    }
    first = end;
  }
  out.push_back('"');
}

} // namespace

void append_json_string(std::string& out, std::string_view text) {
  if (is_plain_ascii(text)) {
    out.push_back('"');
    out.append(text);
    out.push_back('"');
  } else if (is_utf8(text)) {
    append_escaped(out, text);
  } else {
    append_escaped(out, repaired(text));
  }
}

/// Name and value in one piece, because most of them are short.
[[gnu::flatten]] bool json_object_writer::plain_string(std::string_view name,
                                                       std::string_view value) {
  constexpr size_t long_value = 1'024;
  if (value.size() > long_value || !is_plain_ascii(name)
      || !is_plain_ascii(value))
    return false;
  auto begin = out_.size();
  auto comma = size_t{first_ ? 0U : 1U};
  first_ = false;
  // `,"name":"value"`
  auto size = begin + comma + 5 + name.size() + value.size();
  out_.resize_and_overwrite(size, [&](char* text, size_t) {
    auto* at = text + begin;
    if (comma != 0)
      *at++ = ',';
    *at++ = '"';
    at = std::copy(name.begin(), name.end(), at);
    for (auto c : {'"', ':', '"'})
      *at++ = c;
    at = std::copy(value.begin(), value.end(), at);
    *at = '"';
    return size;
  });
  return true;
}

void json_object_writer::name(std::string_view x) {
  if (!first_)
    out_.push_back(',');
  first_ = false;
  append_json_string(out_, x);
  out_.push_back(':');
}

void json_object_writer::string(std::string_view name, std::string_view value) {
  if (plain_string(name, value))
    return;
  this->name(name);
  append_json_string(out_, value);
}

void json_object_writer::raw(std::string_view name, std::string_view json) {
  this->name(name);
  out_.append(json);
}

void json_object_writer::base64(std::string_view name, std::string_view bytes) {
  this->name(name);
  out_.push_back('"');
  append_base64(out_, bytes);
  out_.push_back('"');
}

} // namespace eventd::runtime::cloudevents
