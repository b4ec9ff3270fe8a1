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
#include <vector>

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

/// True for application/json, and for the other media types of JSON lines.
bool is_json_type(std::string_view content_type);

/// True if a file begins as those of gzip, bzip2, xz, zstd, lz4 or zip do.
bool is_compressed(std::string_view begin);

/// So many NUL bytes in a row are a hole, even in the middle of a line.
inline constexpr size_t hole_bytes_min = 32;

/// A piece of a log, and how to read it. Any values are allowed.
struct text_piece {
  std::string_view bytes;
  size_t at = 0;              ///< The bytes before it were read earlier.
  bool is_file_begin = false; ///< `bytes` begins at offset 0 of the file.
  bool has_rest = false;      ///< Nothing but NUL bytes follows in the file.
  bool is_last = false;       ///< Nothing was added for long enough, either.
  text_mark mark = text_mark::none; ///< What the file has begun with so far.
  std::string encoding = {};        ///< As for `text_decoder`.
  bool is_json = false;
  size_t lines_max = 1'000;
  size_t bytes_max = size_t{1} << 20; ///< Of all data, but for the first line.
};

struct text_line {
  size_t begin = 0;     ///< In `text_piece::bytes`.
  size_t end = 0;       ///< The same, behind its line end.
  std::string data;     ///< Without its line end.
  bool is_text = false; ///< `data` is UTF-8. If not, it is as in the file.
  bool goes_on = false; ///< It is too long: this is a part, others follow.
};

struct text_lines {
  std::vector<text_line> lines;
  size_t end = 0;        ///< Where to go on, in `text_piece::bytes`.
  bool has_half = false; ///< Something is left that is neither line nor hole.
  text_mark mark = text_mark::none;
};

/// Returns the next lines of a piece. It skips a byte-order mark and holes. Of
/// JSON it also skips blank lines, and leaves a last line without an end where
/// it is unless that is a complete value. NUL bytes at the end of the file are
/// left, too, because a program may still write into them. Pure.
text_lines split_lines(const text_piece& piece);

} // namespace eventd::actors
