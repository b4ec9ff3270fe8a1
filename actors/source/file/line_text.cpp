// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/line_text.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

#include <iconv.h>

#include "actors/text/utf8.hpp"

namespace eventd::actors {

namespace {

size_t width_of(line_form form) {
  return form == line_form::one_byte ? 1 : 2;
}

/// The character that begins at `i`; of UTF-16 one half of a pair.
uint16_t unit_at(std::string_view x, size_t i, line_form form) {
  auto byte = [&](size_t at) { return static_cast<unsigned char>(x[at]); };
  if (form == line_form::one_byte)
    return byte(i);
  auto low = form == line_form::utf16_le ? i : i + 1;
  auto high = form == line_form::utf16_le ? i + 1 : i;
  return static_cast<uint16_t>(byte(low) | byte(high) << 8);
}

bool ends_with(std::string_view x, char c, line_form form) {
  auto width = width_of(form);
  return x.size() >= width && unit_at(x, x.size() - width, form) == c;
}

size_t find_line_feed(std::string_view x, line_form form) {
  if (form == line_form::one_byte)
    return x.find('\n');
  auto place = form == line_form::utf16_le ? 0U : 1U;
  for (auto i = x.find('\n'); i != x.npos; i = x.find('\n', i + 1))
    if (i % 2 == place && i - place + 2 <= x.size()
        && unit_at(x, i - place, form) == '\n')
      return i - place;
  return x.npos;
}

/// Where a line that is too long is cut: not inside a character, nor between CR
/// and LF.
size_t cut_of(std::string_view x, line_form form) {
  auto at = line_bytes_max;
  if (form == line_form::one_byte) {
    auto least = at - 3;
    while (at > least && (unit_at(x, at, form) & 0xc0) == 0x80)
      --at;
  } else if ((unit_at(x, at, form) & 0xfc00) == 0xdc00) {
    at -= 2;
  }
  return ends_with(x.substr(0, at), '\r', form) ? at - width_of(form) : at;
}

} // namespace

text_mark text_mark_of(std::string_view begin) {
  if (begin.starts_with("\xef\xbb\xbf"))
    return text_mark::utf8;
  if (begin.starts_with("\xff\xfe"))
    return text_mark::utf16_le;
  return begin.starts_with("\xfe\xff") ? text_mark::utf16_be : text_mark::none;
}

size_t size_of(text_mark x) {
  return std::array<size_t, 4>{0, 3, 2, 2}.at(static_cast<size_t>(x));
}

std::optional<found_line> find_line(std::string_view bytes, line_form form,
                                    bool is_last) {
  auto width = width_of(form);
  auto end = find_line_feed(bytes, form);
  auto has_end = end != bytes.npos;
  if (!has_end)
    end = bytes.size() / width * width;
  if (end > line_bytes_max + width) { // The CR does not count.
    auto at = cut_of(bytes, form);
    return found_line{at, at, true};
  }
  if (!has_end && (!is_last || end == 0))
    return {};
  auto text = end;
  if (ends_with(bytes.substr(0, end), '\r', form))
    text -= width;
  return found_line{text, has_end ? end + width : end};
}

bool is_line_begin(std::string_view before, line_form form) {
  return before.empty() || ends_with(before, '\n', form);
}

namespace {

/// What `iconv_open` answers for an encoding that it does not know.
bool is_refused(iconv_t x) {
  return reinterpret_cast<intptr_t>(x) == -1;
}

} // namespace

std::optional<line_form> form_of_encoding(const std::string& encoding) {
  auto* open = ::iconv_open(encoding.c_str(), "UTF-8");
  if (is_refused(open))
    return {};
  std::string text = "\n";
  std::array<char, 16> made{};
  auto* in = text.data();
  auto* out = made.data();
  auto in_left = text.size();
  auto out_left = made.size();
  ::iconv(open, &in, &in_left, &out, &out_left);
  ::iconv_close(open);
  std::string_view feed{made.data(), made.size() - out_left};
  if (feed == "\n")
    return line_form::one_byte;
  if (feed == std::string_view{"\n\0", 2})
    return line_form::utf16_le;
  if (feed == std::string_view{"\0\n", 2})
    return line_form::utf16_be;
  return {};
}

void text_decoder::closer::operator()(void* x) const {
  ::iconv_close(x);
}

text_decoder::converter text_decoder::open(const std::string& encoding) {
  auto* made = ::iconv_open("UTF-8", encoding.c_str());
  return converter{is_refused(made) ? nullptr : made};
}

std::optional<std::string> text_decoder::decode(std::string_view text,
                                                const std::string& encoding) {
  if (encoding.empty() && is_utf8(text))
    return std::string{text};
  auto name = encoding.empty() ? "WINDOWS-1252" : encoding;
  auto found = opened_.find(name);
  if (found == opened_.end())
    found = opened_.emplace(name, open(name)).first;
  auto* converter = found->second.get();
  if (!converter)
    return {};
  std::string given{text};
  std::string made(3 * text.size() + 16, '\0'); // '€' has three bytes.
  auto* in = given.data();
  auto* out = made.data();
  auto in_left = given.size();
  auto out_left = made.size();
  ::iconv(converter, nullptr, nullptr, nullptr, nullptr);
  if (::iconv(converter, &in, &in_left, &out, &out_left)
      == static_cast<size_t>(-1))
    return {};
  made.resize(made.size() - out_left);
  if (!is_utf8(made))
    return {};
  return made;
}

} // namespace eventd::actors
