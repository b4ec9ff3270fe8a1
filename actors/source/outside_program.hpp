// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// What a source can ask about programs. Part of outside.hpp.
namespace eventd::actors {

/// Starts a program, without a shell. Answered by `program_news` when it has
/// run for a second, or has ended; `next_piece` waits for what follows, and is
/// answered with nothing new after its timeout. The program ends with its lane.
/// If the lane had another program before, this one starts once that has ended.
struct run_program {
  std::vector<std::string> command; ///< An absolute path, and arguments.
  /// "NAME=value". It gets no others but HOME, which is the real path of its
  /// folder, and `mark_variable`.
  std::vector<std::string> environment;
  std::string folder;            ///< To work in; empty: that of the program.
  uint64_t memory_bytes_max = 0; ///< 0: the default of the configuration.
};

/// The variable in which each program carries its mark, so that what it starts
/// can be found: processes pass their variables on.
inline constexpr std::string_view mark_variable = "K_SOURCE_RUN";

struct program_news {
  /// What it has written since the last news: UTF-8 without control characters
  /// but for tabs and line ends. If that is much, only the last lines.
  std::string output;
  /// Set when it has ended: "exit code 1", "killed by signal 9".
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
    ++begin; // Not inside a character.
  output.erase(0, begin);
}

} // namespace eventd::actors
