// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/json_reader.hpp"

#include <array>
#include <bit>
#include <bitset>
#include <cstring>

#include "runtime/base/text/unicode.hpp"

#include <boost/nowide/utf/utf.hpp>

namespace eventd::runtime::cloudevents {

namespace {

/// Returns the first quote, backslash or control character from `at` on, or
/// `end`. Every x86-64 and arm64 can compare 16 bytes at once.
const char* skip_plain(const char* at, const char* end) {
  static_assert(std::endian::native == std::endian::little);
  using sixteen_bytes [[gnu::vector_size(16)]] = unsigned char;
  for (; end - at >= 16; at += 16) {
    sixteen_bytes x{};
    std::memcpy(&x, at, sizeof(x));
    auto special = (x == '"') | (x == '\\') | (x < 0x20);
#ifdef __SSE2__
    using signed_bytes [[gnu::vector_size(16)]] = char;
    if (auto bits
        = __builtin_ia32_pmovmskb128(std::bit_cast<signed_bytes>(special)))
      return at + std::countr_zero(static_cast<unsigned>(bits));
#else
    auto found = std::bit_cast<std::array<uint64_t, 2>>(special);
    if (found[0] != 0)
      return at + std::countr_zero(found[0]) / 8;
    if (found[1] != 0)
      return at + 8 + std::countr_zero(found[1]) / 8;
#endif
  }
  while (at != end && *at != '"' && *at != '\\'
         && static_cast<unsigned char>(*at) >= 0x20)
    ++at;
  return at;
}

/// Passes members of the form `,"name":"value"` that have no escapes, and
/// returns where the first other one begins. Most of a webhook's JSON has
/// this form, which needs few of the checks of `json_reader`.
const char* skip_plain_members(const char* at, const char* end) {
  auto is_at = [end](const char* place, std::string_view text) {
    return std::string_view{place, end}.starts_with(text);
  };
  while (is_at(at, R"(,")")) {
    const auto* name_end = skip_plain(at + 2, end);
    if (!is_at(name_end, R"(":")"))
      break;
    const auto* value_end = skip_plain(name_end + 3, end);
    if (!is_at(value_end, R"(")"))
      break;
    at = value_end + 1;
  }
  return at;
}

/// The number that four hexadecimal digits stand for. @pre they are digits
uint32_t four_digits(const char* at) {
  uint32_t x = 0;
  for (size_t i = 0; i < 4; ++i)
    x = x << 4 | static_cast<uint32_t>(hex_value(at[i]));
  return x;
}

constexpr bool opens_container(char c) {
  return c == '{' || c == '[';
}

constexpr bool is_high_surrogate(uint32_t x) {
  return x >> 10 == 0xd800 >> 10;
}
constexpr bool is_low_surrogate(uint32_t x) {
  return x >> 10 == 0xdc00 >> 10;
}

/// Replaces the `\u` escape whose digits begin at `from`, and the second half
/// of its pair; answers null where a half stands alone.
char* put_unicode_escape(const char*& from, const char* end, char* to) {
  auto point = four_digits(from);
  from += 4;
  if (is_low_surrogate(point))
    return nullptr;
  if (is_high_surrogate(point)) {
    if (end - from < 6 || from[0] != '\\' || from[1] != 'u')
      return nullptr;
    auto second = four_digits(from + 2);
    if (!is_low_surrogate(second))
      return nullptr;
    from += 6;
    point = 0x10000 + ((point - 0xd800) << 10) + (second - 0xdc00);
  }
  return boost::nowide::utf::utf_traits<char>::encode(point, to);
}

constexpr char plain_escape(char c) {
  switch (c) {
  case 'b':
    return '\b';
  case 'f':
    return '\f';
  case 'n':
    return '\n';
  case 'r':
    return '\r';
  case 't':
    return '\t';
  default:
    return c;
  }
}

} // namespace

bool json_reader::fail(const char* problem) {
  if (problem_ == nullptr)
    problem_ = problem;
  return false;
}

void json_reader::skip_space() {
  while (at_ != end_ && *at_ <= ' '
         && (*at_ == ' ' || *at_ == '\n' || *at_ == '\r' || *at_ == '\t'))
    ++at_;
}

bool json_reader::at_end() {
  skip_space();
  return at_ == end_ || fail("has bytes after its end");
}

bool json_reader::open(char bracket) {
  skip_space();
  if (at_ == end_)
    return fail("ends too early");
  if (*at_ != bracket)
    return fail(bracket == '{' ? "must have an object here"
                               : "must have an array here");
  if (depth_ == depth_max_)
    return fail("is nested too deeply");
  ++at_;
  ++depth_;
  first_ = true;
  return true;
}

bool json_reader::next(char bracket) {
  if (failed())
    return false;
  skip_space();
  if (at_ == end_)
    return fail("ends too early");
  if (*at_ == bracket) {
    ++at_;
    --depth_;
    first_ = false;
    return false;
  }
  if (first_) {
    first_ = false;
    return true;
  }
  if (*at_ != ',')
    return fail("lacks a comma or closing bracket");
  ++at_;
  return true;
}

bool json_reader::read_name(json_value& x) {
  skip_space();
  if (!skip_string(x))
    return false;
  skip_space();
  if (at_ == end_ || *at_ != ':')
    return fail(at_ == end_ ? "ends too early" : "lacks a colon");
  ++at_;
  return true;
}

[[gnu::flatten]] bool json_reader::next_member(json_member& x) {
  return next('}') && read_name(x.name) && read_value(x.value);
}

bool json_reader::reach_value() {
  skip_space();
  return at_ != end_ || fail("ends too early");
}

bool json_reader::read_value(json_value& x) {
  if (failed() || !reach_value())
    return false;
  return opens_container(*at_) ? read_container(x) : read_scalar(x);
}

bool json_reader::read_scalar(json_value& x) {
  switch (*at_) {
  case '"':
    return skip_string(x);
  case 't':
    return skip_word("true", json_kind::boolean, x);
  case 'f':
    return skip_word("false", json_kind::boolean, x);
  case 'n':
    return skip_word("null", json_kind::null, x);
  default:
    return skip_number(x);
  }
}

/// It works on a copy of the reader, which the compiler can keep in registers.
/// For that, every step must be inlined.
[[gnu::flatten, gnu::noinline]] bool
json_reader::read_container(json_value& x) {
  auto in = *this;
  auto ok = in.skip_container();
  x.kind = *at_ == '{' ? json_kind::object : json_kind::array;
  x.escaped = false;
  x.raw = {at_, static_cast<size_t>(in.at_ - at_)};
  *this = in;
  return ok;
}

bool json_reader::skip_container() {
  std::bitset<deepest + 1> is_object; // By depth.
  auto outside = depth_;
  json_value ignored;
  do {
    if (auto c = *at_; opens_container(c)) {
      if (!open(c))
        return false;
      is_object[depth_] = c == '{';
    } else if (!read_scalar(ignored)) {
      return false;
    } else if (is_object[depth_]) {
      at_ = skip_plain_members(at_, end_);
    }
    while (!next(is_object[depth_] ? '}' : ']'))
      if (failed() || depth_ == outside)
        return !failed();
  } while ((!is_object[depth_] || read_name(ignored)) && reach_value());
  return false;
}

bool json_reader::skip_word(std::string_view word, json_kind kind,
                            json_value& x) {
  if (static_cast<size_t>(end_ - at_) < word.size()
      || std::string_view{at_, word.size()} != word)
    return fail("has an unknown word");
  x = {kind, false, {at_, word.size()}};
  at_ += word.size();
  return true;
}

bool json_reader::skip_number(json_value& x) {
  const auto* begin = at_;
  auto has = [&](char c) { return at_ != end_ && *at_ == c; };
  auto skip_digits = [&] {
    const auto* first = at_;
    while (at_ != end_ && is_digit(*at_))
      ++at_;
    return at_ != first;
  };
  x.kind = json_kind::integer;
  x.escaped = false;
  if (has('-'))
    ++at_;
  if (has('0'))
    ++at_;
  else if (!skip_digits())
    return fail("has an unexpected character");
  if (has('.')) {
    x.kind = json_kind::number;
    ++at_;
    if (!skip_digits())
      return fail("has a number without digits after its point");
  }
  if (has('e') || has('E')) {
    x.kind = json_kind::number;
    ++at_;
    if (has('+') || has('-'))
      ++at_;
    if (!skip_digits())
      return fail("has a number without digits in its exponent");
  }
  x.raw = {begin, static_cast<size_t>(at_ - begin)};
  return true;
}

bool json_reader::skip_string(json_value& x) {
  if (at_ == end_ || *at_ != '"')
    return fail(at_ == end_ ? "ends too early" : "lacks a quoted name");
  const auto* begin = at_++;
  x.kind = json_kind::string;
  x.escaped = false;
  for (;;) {
    at_ = skip_plain(at_, end_);
    if (at_ == end_)
      return fail("ends inside a string");
    if (*at_ == '"')
      break;
    if (*at_ != '\\')
      return fail("has a control character inside a string");
    ++at_;
    x.escaped = true;
    if (!skip_escape())
      return false;
  }
  ++at_;
  x.raw = {begin, static_cast<size_t>(at_ - begin)};
  return true;
}

bool json_reader::skip_escape() {
  if (at_ == end_)
    return fail("ends inside a string");
  auto c = *at_++;
  if (c != 'u')
    return std::string_view{"\"\\/bfnrt"}.find(c) != std::string_view::npos
           || fail("has an unknown escape");
  for (size_t i = 0; i < 4; ++i, ++at_) {
    if (at_ == end_)
      return fail("ends inside a string");
    if (hex_value(*at_) < 0)
      return fail("has an escape without four hexadecimal digits");
  }
  return true;
}

bool is_json_text(std::string_view text, size_t depth_max) {
  json_reader in{text, depth_max};
  json_value value;
  return is_utf8(text) && in.read_value(value) && in.at_end();
}

std::optional<std::string_view> text_of(const json_value& x, arena& memory) {
  auto inside = x.inside();
  if (!x.escaped)
    return inside;
  auto* begin = memory.take(inside.size());
  auto* to = begin;
  const auto* from = inside.data();
  const auto* end = from + inside.size();
  while (from != end) {
    if (*from != '\\') {
      *to++ = *from++;
      continue;
    }
    ++from;
    auto c = *from++;
    if (c != 'u')
      *to++ = plain_escape(c);
    else if (to = put_unicode_escape(from, end, to); to == nullptr)
      return {};
  }
  return std::string_view{begin, static_cast<size_t>(to - begin)};
}

} // namespace eventd::runtime::cloudevents
