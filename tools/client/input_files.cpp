// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads the files that a command line names.

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <vector>

#include "runtime/base/text/unicode.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::tools {

result<std::string> read_file(const std::string& path) {
  std::ifstream file;
  if (path != "-") {
    file.open(path, std::ios::binary);
    if (!file)
      return failure{errno == ENOENT ? ec::not_found : ec::io_error,
                     path + ": " + std::strerror(errno)};
  }
  std::string text;
  // A text that grows takes up to twice its size. Only a pipe has no size.
  std::error_code no_size;
  auto size
    = std::filesystem::file_size(path == "-" ? "/dev/stdin" : path, no_size);
  text.reserve(no_size ? 0 : size);
  auto& in = path == "-" ? std::cin : file;
  std::vector<char> piece(size_t{64} << 10);
  while (in.read(piece.data(), std::ssize(piece)).gcount() > 0)
    text.append(piece.data(), static_cast<size_t>(in.gcount()));
  if (in.bad())
    return failure{ec::io_error, path + ": cannot be read"};
  return text;
}

result<std::string> read_data(const std::string& flag) {
  if (flag == "-")
    return read_file(flag);
  if (flag.starts_with('@'))
    return read_file(flag.substr(1));
  return flag;
}

result<std::string> read_text(const std::string& path) {
  auto bytes = read_file(path);
  if (!bytes)
    return bytes;
  std::string memory;
  // Most files need no second copy.
  if (auto same = runtime::decoded(*bytes, memory);
      same && same->data() == bytes->data() && same->size() == bytes->size()
      && bytes->find('\r') == std::string::npos)
    return bytes;
  auto text = runtime::decoded_lines(*bytes);
  if (!text)
    return failure{text.error().code,
                   shown_path(path) + ": " + text.error().detail};
  return text;
}

std::string shown_path(const std::string& path) {
  return path == "-" ? "stdin" : path;
}

} // namespace eventd::tools
