// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <fstream>
#include <iostream>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>

#include "tools/reference/pages.hpp"

namespace {

std::string read_all(const std::string& path) {
  std::ifstream in{path, std::ios::binary};
  return {std::istreambuf_iterator<char>{in}, {}};
}

} // namespace

/// Writes the generated pages in docs/ of the project at ROOT. With `--check`,
/// it only says whether they are up to date.
int main(int argc, char** argv) {
  bool check = argc == 3 && std::string_view{argv[2]} == "--check";
  if (argc != 2 && !check) {
    std::cerr << "usage: eventd-reference ROOT [--check]\n";
    return 2;
  }
  const std::string root{argv[1]};
  int code = 0;
  const std::pair<std::string, std::string> pages[]{
    {root + "/docs/reference/errors.md",
     eventd::reference::errors_page(
       read_all(root + "/storage/model/error.hpp"))},
    {root + "/docs/reference/kinds.md", eventd::reference::kinds_page()},
  };
  for (const auto& [path, text] : pages) {
    if (text == read_all(path))
      continue;
    if (check) {
      std::cerr << path << " is out of date. To write it again: " << argv[0]
                << ' ' << root << '\n';
      code = 1;
    } else if (!(std::ofstream{path, std::ios::binary} << text).flush()) {
      std::cerr << "cannot write " << path << '\n';
      return 1;
    }
  }
  return code;
}
