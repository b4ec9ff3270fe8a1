// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>

#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

namespace eventd::tests {

/// A folder with scripts of a test.
struct program_folder {
  /// Writes a script, and makes it executable.
  /// @returns its path
  std::string add(const std::string& name, const std::string& text) const {
    auto file = path(name);
    std::ofstream{file} << text;
    std::filesystem::permissions(file, std::filesystem::perms::owner_all);
    return file;
  }

  std::string shell(const std::string& name, const std::string& lines) const {
    return add(name, "#!/bin/sh\n" + lines + '\n');
  }

  std::string path(const std::string& name) const { return root + '/' + name; }

  /// Returns what a script has written to a file.
  std::string text_of(const std::string& name) const {
    std::ifstream in{path(name)};
    return {std::istreambuf_iterator<char>{in}, {}};
  }

  temp_dir dir;
  std::string root = std::filesystem::canonical(dir.path());
};

/// Whether the process whose number a script has written is still there.
inline bool runs(const std::string& number) {
  std::ifstream in{"/proc/" + number.substr(0, number.find('\n')) + "/stat"};
  std::string process;
  std::string name;
  std::string state;
  in >> process >> name >> state;
  return !state.empty() && state != "Z" && state != "X";
}

/// A process that was killed needs a moment to end.
inline bool ends(const std::string& number) {
  for (int ms = 0; ms < 10'000 && runs(number); ++ms)
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  return !runs(number);
}

} // namespace eventd::tests
