// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

namespace eventd::actors {

/// The settings of a FileSource.
struct file_spec {
  std::string uid;       ///< The object's uid, part of each event's id.
  std::string source;    ///< The `source` of each event.
  std::string directory; ///< Absolute, without a slash at the end.
  std::string pattern = "*";
  bool lines = false;   ///< An event for each line, not for each file.
  bool content = false; ///< Each event carries its file's content.
  int64_t settle_ms = 2'000;
  /// The encoding of lines, as iconv names it. If empty, UTF-8.
  std::string encoding;
  std::string content_type; ///< If empty, the default of the mode.
};

/// How often a reader lists its folder without a change notification. Network
/// file systems may not send any.
inline constexpr int64_t folder_wait_ms = 5'000;

/// The longest pause before a reader tries again to read a file.
inline constexpr int64_t file_retry_ms = 30'000;

} // namespace eventd::actors
