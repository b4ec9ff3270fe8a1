// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string_view>

namespace eventd::runtime {

struct console_file {
  std::string_view name;
  std::string_view type;
  std::string_view etag; ///< Weak, so it fits both encodings.
  std::string_view plain;
  std::string_view gzip;
};

/// Returns the files of the console. web/bundle.mjs writes the definition.
std::span<const console_file> console_files();

} // namespace eventd::runtime
