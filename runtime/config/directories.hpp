// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <filesystem>
#include <system_error>

/// Directories that survive a loss of power. Threads: any. Blocking: all.
namespace eventd::runtime {

/// Makes the names in a directory durable. A sync of a new or renamed file does
/// not do that.
std::error_code sync_directory(const std::filesystem::path& path);

/// Creates a directory and its missing parents, and syncs the parent of each.
/// @param rights of the last one, if it is new; the umask applies, too
std::error_code make_directories(const std::filesystem::path& path,
                                 std::filesystem::perms rights
                                 = std::filesystem::perms::all);

} // namespace eventd::runtime
