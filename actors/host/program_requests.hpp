// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The requests with which a source asks HOST to run programs.
namespace eventd::actors {

/// Starts a program, without a shell. HOST answers with `program_news` when the
/// program has run for a second, or has ended. `next_piece` waits for more, and
/// gets empty news after its timeout. The program ends with its lane. If the
/// lane had another program, the new one starts once that has ended.
struct run_program {
  std::vector<std::string> command; ///< An absolute path, and arguments.
  /// Each is "NAME=value". HOST adds only `mark_variable` and HOME, which is
  /// the real path of the working directory.
  std::vector<std::string> environment;
  /// The working directory. If empty, the directory that holds the program.
  std::string folder;
  uint64_t memory_bytes_max = 0; ///< If 0, the configured default applies.
};

/// Each program gets a unique value in this variable. Child processes inherit
/// it, so HOST can find all that the program has started.
inline constexpr std::string_view mark_variable = "K_SOURCE_RUN";

struct program_news {
  /// What the program has written since the last news. It is UTF-8, and has no
  /// control characters except tabs and line ends. Long output is cut to its
  /// last lines.
  std::string output;
  /// Set when the program has ended: "exit code 1", "killed by signal 9".
  std::optional<std::string> end;
};

inline constexpr size_t program_output_bytes_max = 8 * 1024;

/// Cuts off the front of an output that is too long, at the end of a line if
/// there is one.
inline void keep_last_lines(std::string& output, size_t bytes_max) {
  if (output.size() <= bytes_max)
    return;
  auto begin = output.size() - bytes_max;
  auto line = output.find('\n', begin - 1) + 1;
  if (line != 0 && line != output.size())
    begin = line;
  while (begin < output.size() && (output[begin] & 0xc0) == 0x80)
    ++begin; // Do not cut inside a character.
  output.erase(0, begin);
}

} // namespace eventd::actors
