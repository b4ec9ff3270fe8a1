// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <sys/types.h>
#include <unistd.h>

#include "actors/source/outside_program.hpp"
#include "storage/model/error.hpp"

/// Starts programs, and finds what they have started. Blocking: for
/// milliseconds, because it asks the file system.
namespace eventd::runtime {

/// An open file of the operating system, closed at the end.
class owned_file {
public:
  owned_file() = default;
  explicit owned_file(int number) : number_(number) {}
  owned_file(owned_file&& x) noexcept : number_(std::exchange(x.number_, -1)) {}
  owned_file& operator=(owned_file&& x) noexcept {
    std::swap(number_, x.number_);
    return *this;
  }
  ~owned_file() {
    if (number_ >= 0)
      ::close(number_);
  }

  int get() const { return number_; }
  /// The caller closes it.
  int release() { return std::exchange(number_, -1); }

private:
  int number_ = -1;
};

/// The real path of a program or folder that a manifest names, if sources may
/// use it.
/// @param folders absolute, without symbolic links: `--program-dir`
/// @errors `ec::not_found`, `ec::invalid_request`; the detail says what to do
result<std::string> find_below(const std::string& path,
                               std::span<const std::string> folders);

/// A program that runs.
struct started_program {
  pid_t process
    = 0; ///< And the number of its session. The caller waits for it.
  owned_file handle; ///< Readable once the process has ended.
  owned_file output; ///< What it writes. Never blocks.
};

/// Starts a program in a session of its own. Of what eventd has, it gets the
/// user and nothing else: no files, no variables, no signal settings.
///
/// It dies when the calling *thread* ends, because that is how Linux ties a
/// process to the one that started it. So call this on a thread that lives as
/// long as the program should.
/// @param program its real path
/// @param folder to work in
/// @param memory_bytes_max what each of its processes may allocate
/// @errors `ec::io_error` with the reason in words
result<started_program> start_program(const std::string& program,
                                      const std::string& folder,
                                      const actors::run_program& what,
                                      uint64_t memory_bytes_max);

struct marked_process {
  std::string mark;
  pid_t process = 0;
};

/// Processes of this machine whose `actors::mark_variable` begins so. If one
/// has several of them, the first counts. Those of other users, and those that
/// have cleared their variables, are not found.
std::vector<marked_process> find_marked(const std::string& begin);

} // namespace eventd::runtime
