// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "storage/model/error.hpp"

/// Looks for damage in the files of a checkpoint. It reads the files, because
/// the database may answer from its memory. Threads: any. Blocking: all calls.
namespace eventd::storage {

/// Checks the write-ahead logs and the MANIFEST. They may be growing, so
/// `sizes` has those that `database::checkpoint` returned.
/// @errors `ec::corrupt_store` naming the file, `ec::io_error`
result<void> check_logs(const std::string& folder,
                        const std::map<std::string, uint64_t>& sizes);

/// Checks every block and every value of a table file.
/// @errors `ec::corrupt_store` naming the file, `ec::io_error`
result<void> check_table(const std::string& path);

} // namespace eventd::storage
