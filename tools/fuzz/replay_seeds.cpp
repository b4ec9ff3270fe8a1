// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Stands in for libFuzzer: gives a fuzzer each file of a folder once.

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <vector>

#include <dlfcn.h>

int main(int argc, char** argv) {
  // The build gives each fuzzer's LLVMFuzzerTestOneInput a name of its own.
  void* found = argc == 3 ? dlsym(RTLD_DEFAULT, argv[1]) : nullptr;
  if (found == nullptr) {
    std::fprintf(stderr, "usage: %s fuzz_NAME FOLDER\n", argv[0]);
    return 2;
  }
  auto* fuzzer = reinterpret_cast<int (*)(const uint8_t*, size_t)>(found);
  int seeds = 0;
  for (const auto& entry : std::filesystem::directory_iterator{argv[2]}) {
    std::fprintf(stderr, "%s\n", entry.path().c_str());
    std::ifstream file{entry.path(), std::ios::binary};
    std::vector<uint8_t> bytes{std::istreambuf_iterator<char>{file}, {}};
    fuzzer(bytes.data(), bytes.size());
    ++seeds;
  }
  return seeds > 0 ? 0 : 1;
}
