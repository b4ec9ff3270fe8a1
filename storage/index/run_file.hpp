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

/// An open file with one run. Threads: one. Blocking: `open` and the reads.
/// @errors `ec::not_ready` if the process lacks descriptors or memory;
///   otherwise `ec::corrupt_record`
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
  struct descriptor {
    explicit descriptor(int x) : number(x) {}
    descriptor(descriptor&& x) noexcept : number(std::exchange(x.number, -1)) {}
    descriptor& operator=(descriptor&& x) noexcept {
      std::swap(number, x.number);
      return *this;
    }
    ~descriptor();

    int number;
  };

  run_file(int file, offset_range range) : file_(file), range_(range) {}
  result<void> read_bytes(uint64_t position, std::span<char> out) const;

  descriptor file_;
  offset_range range_;
  uint32_t header_crc_ = 0;
  uint32_t varying_ = 0; ///< A bit for each column that has pages.
  uint64_t event_bytes_ = 0;
  index_row first_row_; ///< It has the values of the other columns.
};

} // namespace eventd::storage
