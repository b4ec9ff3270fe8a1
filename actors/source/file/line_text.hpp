// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/text/charset.hpp"

/// Finds lines in the bytes of a file, and reads them as text.
namespace eventd::actors {

/// The longest line that becomes one event, counted in bytes of the file. A
/// longer line is cut into pieces of this size, and each becomes an event.
inline constexpr size_t line_bytes_max = size_t{256} << 10;

/// How a line feed is encoded.
enum class line_form : uint8_t { one_byte, utf16_le, utf16_be };

struct found_line {
  size_t text = 0;      ///< Bytes of the line without its end.
  size_t whole = 0;     ///< Bytes of the line with its end.
  bool goes_on = false; ///< The line is too long, and more parts follow.
};

/// Returns the first line of `bytes`, which ends with LF or CRLF. Returns none
/// if the line has no end and is not too long yet.
/// @param is_last nothing follows, so bytes without an end are a line, too
std::optional<found_line> find_line(std::string_view bytes, line_form form,
                                    bool is_last);

/// Returns how lines end in an encoding of `iconv --list`. Returns none if this
/// machine does not know the encoding, or if a line feed can only be found by
/// decoding everything before it.
std::optional<line_form> form_of_encoding(const std::string& encoding);

/// True for application/json, and for the other media types of JSON lines.
bool is_json_type(std::string_view content_type);

/// True if a file has the magic number of gzip, bzip2, xz, zstd, lz4 or zip.
bool is_compressed(std::string_view begin);

/// This many NUL bytes in a row are a hole, even in the middle of a line.
inline constexpr size_t hole_bytes_min = 32;

/// A piece of a log, and how to read it. Any values are allowed.
struct text_piece {
  std::string_view bytes;
  size_t at = 0;              ///< The bytes before it were read earlier.
  bool is_file_begin = false; ///< `bytes` begins at offset 0 of the file.
  bool has_rest = false;      ///< Nothing but NUL bytes follows in the file.
  bool is_last = false;       ///< Also, the file has stopped growing.
  text_mark mark = text_mark::none; ///< The byte-order mark, if seen.
  std::string encoding = {};        ///< As for `text_decoder::of`.
  bool is_json = false;
  size_t lines_max = 1'000;
  /// Limits the data of all lines together. The first line may exceed it.
  size_t bytes_max = size_t{1} << 20;
};

struct text_line {
  size_t begin = 0;     ///< An index of `text_piece::bytes`.
  size_t end = 0;       ///< The index after its line end.
  std::string data;     ///< Without its line end.
  bool is_text = false; ///< `data` is UTF-8. If not, it is as in the file.
  bool goes_on = false; ///< The line is too long, and more parts follow.
};

struct text_lines {
  std::vector<text_line> lines;
  size_t end = 0;        ///< Where to continue in `text_piece::bytes`.
  bool has_half = false; ///< An incomplete line is left.
  text_mark mark = text_mark::none;
};

/// Returns the next lines of a piece. It skips a byte-order mark and holes. In
/// JSON it also skips blank lines, and takes a last line without an end only if
/// that is a complete value. It leaves NUL bytes at the end of the file unread,
/// because a program may still overwrite them. Pure.
text_lines split_lines(const text_piece& piece);

} // namespace eventd::actors
