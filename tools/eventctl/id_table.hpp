// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>

#include "runtime/base/file/file_access.hpp"
#include "storage/model/error.hpp"

namespace eventd::eventctl {

/// Describes the events of a file that have one key.
struct id_entry {
  using hash = std::array<uint64_t, 2>;

  hash key = {};
  uint64_t index = 0;   ///< Of the first one in the file, from 1. 0: none.
  uint64_t line = 0;    ///< Of the first one.
  uint64_t content = 0; ///< A hash of the first one.
  uint64_t mark = 0;    ///< A hash of what makes the first one a copy, or 0.
  uint32_t stored = 0;  ///< How many the channel has.
  uint32_t copies = 0;  ///< How many later ones are copies of other events.
};

/// A hash table in a temporary file, so that an import of any size fits in
/// memory. Threads: one. Blocking: as the file system.
class id_table {
public:
  /// Returns an entry with only its key if there is none.
  /// @errors `ec::io_error`
  result<id_entry> find(const id_entry::hash& key);

  /// @pre the last call was `find` for its key, and its index is not 0
  /// @errors `ec::io_error`
  result<void> store(const id_entry& entry);

private:
  result<void> grow();

  runtime::open_file file_;
  uint64_t slots_ = 0;
  uint64_t used_ = 0;
  uint64_t found_at_ = 0;
  bool is_new_ = false;
};

} // namespace eventd::eventctl
