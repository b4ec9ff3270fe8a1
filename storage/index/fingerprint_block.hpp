// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "storage/index/run.hpp"
#include "storage/model/error.hpp"

namespace eventd::storage {

/// The fingerprints and times of consecutive events, in about 13 bytes each. A
/// block is the data of one event in a fingerprint log. Pure.
class fingerprint_block {
public:
  static constexpr size_t rows_max = 32'768;

  /// Returns the block as an event record with its length.
  /// @pre the run has rows
  static std::string record_of(const index_run& run);

  /// `data` must outlive the result.
  /// @errors `ec::corrupt_record`
  static result<fingerprint_block> open(std::string_view data);

  offset_range range() const { return range_; }
  const index_secret& secret() const { return secret_; }

  /// Appends the rows from `run.end()` up to `end`, as far as it has them.
  /// @pre `range().first <= run.end()`
  void read(index_run& run, log_offset end) const;

private:
  offset_range range_;
  index_secret secret_{};
  std::string_view rows_;
};

} // namespace eventd::storage
