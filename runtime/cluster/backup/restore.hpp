// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>

#include "storage/model/error.hpp"

/// Fills a data directory from a backup. Blocking: all calls.
namespace eventd::runtime {

/// Checks the backup, and makes `data_dir` the directory of a new node with its
/// data. After an error, the directory is as it was before.
/// @param file may be a pipe, or "-" for standard input
/// @param interrupted is asked often, and ends the restore
/// @errors `ec::already_exists`: the directory is not empty;
///   `ec::corrupt_record`, `ec::format_too_new`, `ec::io_error`,
///   `ec::shutting_down`
result<void> restore(const std::string& file, const std::string& data_dir,
                     const std::function<bool()>& interrupted);

/// Refuses a directory in which a restore is running, or was killed.
/// @errors `ec::invalid_config`
result<void> refuse_partial_restore(const std::string& data_dir);

} // namespace eventd::runtime
