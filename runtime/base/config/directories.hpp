// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <filesystem>
#include <string>
#include <system_error>

#include "storage/model/error.hpp"

/// Reads files, and makes directories that survive a loss of power.
/// Threads: any. Blocking: all calls.
namespace eventd::runtime {

inline failure file_error(const std::filesystem::path& path,
                          const std::error_code& why) {
  return {ec::io_error, path.string() + ": " + why.message()};
}

/// Makes the names in a directory durable. A sync of a new or renamed file does
/// not do that.
std::error_code sync_directory(const std::filesystem::path& path);

/// Creates a directory and its missing parents, and syncs the parent of each.
/// Only their owner may enter the new parents.
/// @param rights for the last directory if it is new; the umask also applies
std::error_code make_directories(const std::filesystem::path& path,
                                 std::filesystem::perms rights
                                 = std::filesystem::perms::owner_all);

/// Reads all bytes of a file, which may also be a pipe.
std::error_code read_whole_file(const std::filesystem::path& path,
                                std::string& bytes);

} // namespace eventd::runtime
