// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>

/// The cursor rows that hold the failed events of a subscription. They are
/// numbered from 0 without gaps, and are removed with its cursor. Pure.
namespace eventd::storage {

inline constexpr size_t failure_rows_max = 160;

/// The number has three digits, so that the rows are written in their order.
inline std::string failure_row(std::string_view uid, size_t number) {
  return "failed/" + std::string{uid} + '/'
         + std::to_string(1'000 + number).substr(1);
}

/// The rows with the bare offsets of the failed events beyond those.
inline constexpr std::string_view failed_runs_prefix = "runs/";
inline constexpr size_t failed_runs_rows_max = 4'096;

inline std::string failed_runs_row(std::string_view uid, size_t number) {
  return std::string{failed_runs_prefix}.append(uid) + '/'
         + std::to_string(number);
}

} // namespace eventd::storage
