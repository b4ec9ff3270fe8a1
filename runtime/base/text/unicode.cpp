// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/text/unicode.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <optional>

#include <boost/nowide/utf/utf.hpp>

#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace utf = boost::nowide::utf;

constexpr std::string_view utf8_mark = "\xef\xbb\xbf";

/// Returns the byte order if the text is UTF-16. Without a mark, the first
/// character shows it: these texts begin with an ASCII character, which has a
/// zero byte in UTF-16, and they never have a zero byte in UTF-8.
std::optional<std::endian> utf16_order(std::string_view bytes) {
  if (bytes.size() < 2)
    return std::nullopt;
  if (bytes.starts_with("\xff\xfe") || (bytes[0] != 0 && bytes[1] == 0))
    return std::endian::little;
  if (bytes.starts_with("\xfe\xff") || (bytes[0] == 0 && bytes[1] != 0))
    return std::endian::big;
  return std::nullopt;
}

result<std::string_view> from_utf16(std::string_view bytes, std::endian order,
                                    std::string& out) {
  std::u16string units(bytes.size() / 2, u'\0');
  auto low = order == std::endian::little ? 0U : 1U;
  for (size_t i = 0; i < units.size(); ++i)
    units[i] = static_cast<char16_t>(
      static_cast<unsigned char>(bytes[2 * i + low])
      | static_cast<unsigned char>(bytes[2 * i + 1 - low]) << 8);
  out.clear();
  out.reserve(units.size());
  auto at = units.cbegin();
  if (at != units.cend() && *at == u'\ufeff')
    ++at;
  while (at != units.cend()) {
    auto point = utf::utf_traits<char16_t>::decode(at, units.cend());
    if (!utf::is_valid_codepoint(point))
      return failure_at(out, out.size(),
                        "the UTF-16 text has half a character");
    utf::utf_traits<char>::encode(point, std::back_inserter(out));
  }
  if (bytes.size() % 2 != 0)
    return failure_at(out, out.size(),
                      "the UTF-16 text ends inside a character");
  return std::string_view{out};
}

} // namespace

size_t character_bytes(std::string_view x) {
  const auto* end = x.data();
  auto point = utf::utf_traits<char>::decode(end, x.data() + x.size());
  return utf::is_valid_codepoint(point) ? static_cast<size_t>(end - x.data())
                                        : 0;
}

failure failure_at(std::string_view text, size_t position,
                   const std::string& what) {
  auto before = with_line_feeds(text.substr(0, position));
  auto line
    = std::to_string(1 + std::count(before.begin(), before.end(), '\n'));
  auto newline = before.rfind('\n');
  auto column = std::to_string(1 + before.size()
                               - (newline == before.npos ? 0 : newline + 1));
  return {ec::invalid_request,
          "line " + line + ", column " + column + ": " + what,
          line + ':' + column};
}

result<std::string_view> decoded(std::string_view bytes, std::string& memory) {
  if (auto order = utf16_order(bytes))
    return from_utf16(bytes, *order, memory);
  if (bytes.starts_with(utf8_mark))
    bytes.remove_prefix(utf8_mark.size());
  if (is_utf8(bytes))
    return bytes;
  size_t i = 0;
  while (auto n = character_bytes(bytes.substr(i)))
    i += n;
  return failure_at(bytes, i,
                    "the text is not UTF-8 (byte "
                      + ascii::hex(bytes.substr(i, 1), ascii::hex_case::upper)
                      + "): save it as UTF-8");
}

std::string with_line_feeds(std::string_view text) {
  std::string made{text};
  for (auto i = made.find('\r'); i != made.npos; i = made.find('\r', i + 1))
    if (made[i + 1] != '\n')
      made[i] = '\n';
  return made;
}

result<std::string> decoded_lines(std::string_view bytes) {
  std::string memory;
  auto text = EVENTD_TRY(decoded(bytes, memory));
  return with_line_feeds(text);
}

} // namespace eventd::runtime
