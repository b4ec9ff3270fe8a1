// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

namespace eventd::actors {

/// What a FileSource is to do, as its object has it.
struct file_spec {
  std::string uid;       ///< Of the object. Part of each event's id.
  std::string source;    ///< Of each event.
  std::string directory; ///< Absolute, without a slash at the end.
  std::string pattern = "*";
  bool lines = false;   ///< An event for each line, not for each file.
  bool content = false; ///< The events of files have their content.
  int64_t settle_ms = 2'000;
  /// Of lines, as iconv names it; empty: what `text_decoder` makes of it.
  std::string encoding;
  std::string content_type; ///< Of the data; empty: the default of the mode.
};

/// How often a folder is looked at even if nothing tells of a change, as on
/// network file systems. Unit: ms.
inline constexpr int64_t folder_wait_ms = 5'000;

/// When a file that could not be read is tried again at the latest. Unit: ms.
inline constexpr int64_t file_retry_ms = 30'000;

} // namespace eventd::actors
