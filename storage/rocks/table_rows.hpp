// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

namespace eventd::storage {

/// One version of a row, as it stands in a file.
struct table_row {
  std::string key;
  uint64_t sequence = 0;
  std::string_view value; ///< Empty if the row was removed.
};

/// Calls `take` with each intact row in the bytes of a table file. It needs
/// neither the file's index nor its footer, and goes on after damage. Removals
/// by range are left out. Pure.
/// @param is_log whether the values are entries of a log, or sealed rows
/// @returns how many bytes were blocks without damage
size_t each_table_row(std::string_view bytes, bool is_log,
                      const std::function<void(const table_row&)>& take);

/// Checks every block and every value of a table file. It reads the file,
/// because the database may answer from its memory. Threads: any. Blocks.
/// @errors `ec::corrupt_store` naming the file, `ec::io_error`
result<void> check_table(const std::string& path);

} // namespace eventd::storage
