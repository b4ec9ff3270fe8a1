// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/host/file_requests.hpp"
#include "actors/source/file/line_text.hpp"

/// How far a log was read, and how that is stored. Pure.
namespace eventd::actors {

/// Each read checks the first and the last bytes of the part already read. That
/// shows whether the file was emptied and has grown again.
inline constexpr size_t log_head_bytes = 1'024;
inline constexpr size_t log_tail_bytes = 256;

/// Returns the CRC-32C of the bytes that are not NUL, starting from `seed`. A
/// hole does not change the sum, so HOST need not read it.
uint32_t content_sum(std::string_view bytes, uint32_t seed = 0);

struct log_position {
  uint64_t offset = 0; ///< Where the next line begins.
  std::string stamp;   ///< The prefix of its events' ids. Empty at offset 0.
  text_mark mark = text_mark::none;
  uint32_t tail = 0;  ///< CRC-32C of the `tail_bytes` before `offset`.
  uint32_t head = 0;  ///< `content_sum` of the first `head_bytes`.
  uint32_t whole = 0; ///< `content_sum` of all bytes before `offset`.
  /// False if an older eventd has stored the position without `head` and
  /// `whole`.
  bool has_sums = true;

  size_t head_bytes() const;
  size_t tail_bytes() const;

  /// Moves forward by `count` bytes.
  /// @param before the bytes of the file up to the new offset: at least those
  ///   `count`, and the `tail_bytes` before them
  void advance(std::string_view before, size_t count);
};

/// What the marks store about a log.
struct stored_log {
  folder_entry file; ///< Only its name, inode, `born_ms` and `changed_ms`.
  log_position at;
  std::string past;     ///< The stamp of the log that the file held before.
  bool is_lost = false; ///< Its file is gone, but a copy may still appear.
  /// The pattern matched its name. If it no longer does, the user has changed
  /// the pattern.
  bool has_fitting_name = false;
};

/// Returns offset, stamp, tail, inode and byte-order mark, such as "5120
/// 0f3a5c7e9b1d2f40 2899104311 131 0". Nodes of protocol version 3 store this
/// under the name of the file.
std::string short_mark_of(const stored_log& log);

/// Returns the short mark, then head, whole, both times, flags, past and name.
std::string long_mark_of(const stored_log& log);

/// Reads either form. Returns none for a mark written in the mode Arrival.
std::optional<stored_log> stored_log_of(std::string_view mark);

} // namespace eventd::actors
