// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/text/charset.hpp"
#include "runtime/base/file/file_access.hpp"
#include "storage/model/error.hpp"

namespace eventd::eventctl {

/// The longest row or JSON object of a file. No server takes a larger event.
inline constexpr size_t record_bytes_max = size_t{24} << 20;

/// Returns a file without a name that is gone once it is closed.
/// @errors `ec::io_error`
result<runtime::open_file> scratch_file(bool is_in_memory);

/// A text file that is read several times, in pieces. It knows the line and
/// column that its reader has reached. Threads: one. Blocking: while it reads.
class text_input {
public:
  /// A pipe can be read only once, so it is copied into memory.
  /// @param path "-" is standard input
  /// @param charset as in `iconv --list`; a byte-order mark overrides it
  /// @errors `ec::not_found`, `ec::io_error`; `ec::invalid_config`: the charset
  static result<text_input> open(const std::string& path,
                                 std::string charset = {});

  /// Goes back to the start.
  /// @errors `ec::conflict`: the file has changed since it was opened
  result<void> rewind();

  /// The UTF-8 that was read and not yet taken.
  std::string_view text() const {
    return std::string_view{text_}.substr(taken_);
  }

  /// Makes `text()` longer. Returns false at the end of the file.
  /// @errors `ec::invalid_request`, with the line: bytes do not fit the charset
  result<bool> read_more();

  /// Removes the front of `text()`. A view of it is valid until `read_more`.
  void take(size_t bytes);

  /// Both count from 1. A line ends with LF, CRLF or CR.
  size_t line() const { return line_; }
  std::string place() const;

  uint64_t file_bytes() const { return file_bytes_; }

private:
  failure unfit(std::string_view rest);

  runtime::open_file file_;
  std::string declared_;
  std::string charset_;
  std::optional<actors::text_decoder> decoder_;
  uint64_t first_byte_ = 0;
  uint64_t next_byte_ = 0;
  uint64_t file_bytes_ = 0;
  int64_t changed_ns_ = 0;
  std::string text_;
  size_t taken_ = 0;
  size_t line_ = 1;
  size_t column_ = 1;
  bool is_after_cr_ = false;
};

} // namespace eventd::eventctl
