// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/text/unicode.hpp"

#include <algorithm>

#include <boost/nowide/utf/utf.hpp>

#include "actors/base/text/charset.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

size_t character_bytes(std::string_view x) {
  namespace utf = boost::nowide::utf;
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

std::string why_unfit(std::string_view rest, std::string_view charset) {
  return "the text is not " + std::string{charset.empty() ? "UTF-8" : charset}
         + " (byte " + ascii::hex(rest.substr(0, 1), ascii::hex_case::upper)
         + "): save it as UTF-8"
         + (rest.starts_with('\0') ? ", or as UTF-16 with a byte-order mark"
                                   : "");
}

result<std::string_view> decoded(std::string_view bytes, std::string& memory,
                                 std::string_view declared) {
  auto mark = actors::text_mark_of(bytes);
  auto charset = actors::charset_of(mark, declared);
  bytes.remove_prefix(actors::size_of(mark));
  if (charset.empty()) {
    // UTF-16 without a mark would pass, and then get a puzzling error.
    if (auto zero = bytes.substr(0, 2).find('\0'); zero != bytes.npos)
      return failure_at(bytes, zero, why_unfit(bytes.substr(zero), charset));
    if (is_utf8(bytes))
      return bytes;
  }
  auto decoder = actors::text_decoder::of(charset);
  if (!decoder)
    return failure_at({}, 0,
                      "the charset " + std::string{charset} + " is unknown");
  memory.clear();
  decoder->decode(bytes, memory);
  decoder->finish(memory);
  if (!bytes.empty())
    return failure_at(memory, memory.size(), why_unfit(bytes, charset));
  return std::string_view{memory};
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
