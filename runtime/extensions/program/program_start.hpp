// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include <sys/types.h>

#include "actors/base/host/program_requests.hpp"
#include "runtime/base/file/file_access.hpp"
#include "storage/model/error.hpp"

/// Starts programs, and finds what they have started. Blocking: for
/// milliseconds, because it asks the file system.
namespace eventd::runtime {

/// Returns the real path of a program or folder that a manifest names, if
/// sources may use it.
/// @param folders the `--program-dir`s: absolute paths without symbolic links
/// @errors `ec::not_found`, `ec::invalid_request`; the detail says what to do
result<std::string> find_below(const std::string& path,
                               std::span<const std::string> folders);

/// Returns what an editor on Windows has done to the first line of a script, or
/// an empty text. Some such scripts run, so this only explains a failure.
std::string flaw_of_script(const std::string& path);

struct started_program {
  pid_t process = 0; ///< Also its session id. The caller must reap it.
  open_file handle;  ///< Readable once the process has ended.
  open_file output;  ///< Its output. Reading never blocks.
};

/// Starts a program in a session of its own. It inherits eventd's user, but no
/// files, variables or signal settings.
///
/// It dies when the calling *thread* ends, because that is how Linux ties a
/// process to the one that started it. So call this on a thread that lives as
/// long as the program should.
/// @param program its real path
/// @param folder its working directory
/// @errors `ec::io_error`, with the reason in words
result<started_program> start_program(const std::string& program,
                                      const std::string& folder,
                                      const actors::run_program& what);

/// Starts a program of the operator, such as podman, in the same way. It gets
/// eventd's variables except its settings, and may use
/// setuid programs. It does not die with the thread.
result<started_program> start_tool(const std::string& program,
                                   const std::vector<std::string>& arguments,
                                   const std::string& folder);

struct marked_process {
  std::string mark;
  pid_t process = 0;
};

/// Returns the processes whose `actors::mark_variable` starts with `begin`. If
/// a process has this variable several times, the first counts. It cannot find
/// processes of other users, or those that have cleared their variables.
std::vector<marked_process> find_marked(const std::string& begin);

/// Kills the processes whose mark begins in this way, and is `chosen`.
void kill_marked(const std::string& begin,
                 const std::function<bool(const std::string&)>& chosen);

} // namespace eventd::runtime
