// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <utility>

#include "storage/index/run.hpp"
#include "storage/model/error.hpp"

namespace eventd::storage {

/// Each page of a column has this many values, and a checksum of its own.
inline constexpr size_t run_page_rows = 512;

/// Returns the bytes of a run's file. They are stored by column, so a lookup
/// reads four bytes for each event. A column with one value takes no space.
/// @param seed goes into all checksums, and so ties the file to its place
/// @pre the run has rows
std::string encode_run(const index_run& run, uint32_t seed);

/// Whether a file has the size of a run with these rows, or else is empty or
/// begins like one, as after a power failure. Blocks.
bool is_run_file(const std::string& path, uint64_t bytes, uint64_t rows);

/// Any open file of the index. Threads: one. Blocking: all calls.
/// @errors `ec::not_ready` if the process lacks descriptors or memory;
///   otherwise `ec::corrupt_record`
class index_file {
public:
  static result<index_file> open(const std::string& path);

  index_file(index_file&& x) noexcept : number_(std::exchange(x.number_, -1)) {}
  index_file& operator=(index_file&& x) noexcept {
    std::swap(number_, x.number_);
    return *this;
  }
  ~index_file();

  /// Returns 0 if it cannot tell.
  uint64_t size() const;
  result<void> read(uint64_t position, std::span<char> out) const;

private:
  explicit index_file(int number) : number_(number) {}

  int number_;
};

/// An open file with one run. Threads: one. Blocking: `open` and the reads.
/// @errors as `index_file`
class run_file {
public:
  static result<run_file> open(const std::string& path, offset_range range,
                               uint32_t seed);

  offset_range range() const { return range_; }
  uint64_t event_bytes() const { return event_bytes_; }

  /// Returns one column of these events. @pre they lie in `range()`
  result<std::vector<uint32_t>> read(column which, offset_range part) const;

  /// Returns their rows, in which the other columns are 0.
  result<index_run> read(std::span<const column> columns,
                         offset_range part) const;

private:
  run_file(index_file file, offset_range range)
    : file_(std::move(file)), range_(range) {}

  index_file file_;
  offset_range range_;
  uint32_t header_crc_ = 0;
  uint32_t varying_ = 0; ///< A bit for each column that has pages.
  uint64_t event_bytes_ = 0;
  index_row first_row_; ///< It has the values of the other columns.
};

} // namespace eventd::storage
