// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "storage/model/error.hpp"

struct pcre2_real_code_8;

namespace eventd::limits {

/// A longer pattern is refused.
inline constexpr size_t pattern_bytes_max = 4'096;

/// About a millisecond. A match that needs more has no result.
inline constexpr uint32_t pattern_steps_max = 50'000;

} // namespace eventd::limits

namespace eventd::actors {

/// A regular expression as RabbitMQ has them: in PCRE's dialect, on bytes, and
/// not anchored. Copies are cheap. Threads: any.
class name_pattern {
public:
  /// @errors `ec::invalid_request`
  static result<name_pattern> compile(std::string_view text);

  /// Returns none if the match has run out of steps.
  std::optional<bool> matches(std::string_view name) const;

private:
  name_pattern() = default;

  std::shared_ptr<const pcre2_real_code_8> code_;
};

} // namespace eventd::actors
