// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

namespace eventd::actors {

enum class condition_status : uint8_t { unknown, yes, no };

/// One condition of an object's status, without its time.
struct condition {
  std::string type;
  condition_status status = condition_status::unknown;
  std::string reason = {};  ///< CamelCase; empty if it is true.
  std::string message = {}; ///< One sentence; empty if it is true.
  bool info = false;        ///< Severity Info: `Ready` does not depend on it.
};

} // namespace eventd::actors
