// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/base/host/program_requests.hpp"
#include "runtime/base/file/slow_work.hpp"
#include "storage/model/error.hpp"

/// The private directories of instances.
namespace eventd::runtime {

/// The files of a manifest lie here, below the private directory.
inline constexpr const char* manifest_files = "/files";

/// Checks that a file's path is absolute, and cannot leave a directory. Pure.
/// @errors `ec::invalid_request`
result<void> check_file_path(const std::string& path);

/// Makes a directory that only eventd's user can enter, and writes the files
/// below it. A path that ends with a slash is a directory.
/// @pre `check_file_path` accepts all paths, but for that slash
/// @errors `ec::io_error`
task<result<void>> write_private_files(slow_work& work, std::string directory,
                                       std::vector<actors::program_file> files);

/// Removes a directory with all that it holds, and logs a failure. Blocks as
/// long as the file system does.
void remove_private_files(const std::string& directory);

} // namespace eventd::runtime
