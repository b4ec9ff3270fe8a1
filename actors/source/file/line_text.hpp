// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

/// Finds lines in the bytes of a file, and reads them as text.
namespace eventd::actors {

/// The longest line that is one event, in the bytes of its file. A longer one
/// is cut into pieces of this size, one event each.
inline constexpr size_t line_bytes_max = size_t{256} << 10;

/// How a line feed is written down.
enum class line_form : uint8_t { one_byte, utf16_le, utf16_be };

/// What the first bytes of a file say about its text.
enum class text_mark : uint8_t { none, utf8, utf16_le, utf16_be };

text_mark text_mark_of(std::string_view begin);
/// How many bytes the mark has: 0, 3, 2 or 2.
size_t size_of(text_mark x);

struct found_line {
  size_t text = 0;      ///< Bytes of the line without its end.
  size_t whole = 0;     ///< The same with it.
  bool goes_on = false; ///< It is too long: this is a part, others follow.
};

/// The first line of `bytes`, which ends with LF or CRLF. None: there is no
/// end, and the line is not too long yet.
/// @param is_last nothing follows the bytes, so what has no end is a line, too
std::optional<found_line> find_line(std::string_view bytes, line_form form,
                                    bool is_last);

/// True if `before` is empty or ends with a line feed.
bool is_line_begin(std::string_view before, line_form form);

/// How lines end in an encoding of `iconv --list`. None: this machine does not
/// know it, or no line feed can be found in it without reading all before.
std::optional<line_form> form_of_encoding(const std::string& encoding);

/// Turns text into UTF-8. What is not UTF-8 is left to the system's iconv.
class text_decoder {
public:
  /// @param encoding as in `iconv --list`; empty: UTF-8, and what is not UTF-8
  ///   is Windows-1252, which contains Latin-1
  /// @returns none if `text` is not text in this encoding
  std::optional<std::string> decode(std::string_view text,
                                    const std::string& encoding);

private:
  struct closer {
    void operator()(void* x) const;
  };
  using converter = std::unique_ptr<void, closer>;

  static converter open(const std::string& encoding);
  std::map<std::string, converter> opened_; ///< One or two; null: not known.
};

} // namespace eventd::actors
