// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "actors/base/host/file_requests.hpp"
#include "runtime/base/file/file_access.hpp"

namespace eventd::runtime {

/// Reads a file in steps, because a large one takes a while. Threads: any, one
/// at a time. Blocks as long as the file system does.
class file_reader {
public:
  /// @param writers is used if the kernel cannot tell who writes the file
  file_reader(actors::read_file what, std::shared_ptr<const file_rules> rules,
              actors::file_writers writers = actors::file_writers::unknown);
  ~file_reader();
  file_reader(const file_reader&) = delete;
  file_reader& operator=(const file_reader&) = delete;

  /// Reads this file instead of the path, unless it is null.
  /// @pre `step` was not called yet
  void use(std::shared_ptr<const open_file> file) { file_ = std::move(file); }

  /// Reads the next part. Returns true when it has finished.
  bool step();

  actors::file_piece take() { return std::move(piece_); }

private:
  struct digest;
  enum class stage : uint8_t { begin, hole, sums, digest, done };

  void fail(std::string problem);
  bool read_at(uint64_t offset, uint64_t size, std::string& to);
  uint64_t skip_hole(uint64_t offset) const;
  void begin();
  void find_hole_end();
  void sum_on();
  void digest_on();

  const actors::read_file what_;
  const std::shared_ptr<const file_rules> rules_;
  std::shared_ptr<const open_file> file_;
  stage stage_ = stage::begin;
  std::unique_ptr<digest> digest_;
  std::string block_;
  uint64_t at_ = 0; ///< How many bytes the sum or the digest covers.
  uint32_t sum_ = 0;
  actors::file_piece piece_;
};

} // namespace eventd::runtime
