// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/output_check.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "storage/codec/crc32c.hpp"

namespace eventd::replay {

namespace {

/// A checksum of the whole file would make each resume read all of it.
constexpr uint64_t checked_bytes_max = uint64_t{64} << 10;

} // namespace

std::optional<uint64_t> output_checksum(const raw_options& typed,
                                        uint64_t bytes) {
  std::error_code unknown;
  if (!typed.writes_a_file()
      || !std::filesystem::is_regular_file(typed.output, unknown))
    return std::nullopt;
  std::string tail(std::min(bytes, checked_bytes_max), '\0');
  std::ifstream file{typed.output, std::ios::binary};
  file.seekg(static_cast<std::streamoff>(bytes - tail.size()));
  if (!file.read(tail.data(), std::ssize(tail)))
    return std::nullopt;
  return storage::crc32c(tail);
}

result<void> check_output(const resume_token& token, const raw_options& typed) {
  if (!typed.writes_a_file() || token.output_bytes == 0)
    return {};
  auto refuse = [&](const std::string& why) {
    return failure{ec::io_error, "cannot continue " + typed.output + ": " + why
                                   + "; " + how_to_start_over(typed)};
  };
  std::error_code unknown;
  auto size = std::filesystem::file_size(typed.output, unknown);
  if (unknown)
    return refuse(unknown.message());
  if (size < token.output_bytes)
    return refuse("it has " + std::to_string(size)
                  + " bytes, but the earlier runs wrote "
                  + std::to_string(token.output_bytes));
  if (token.output_checksum
      && token.output_checksum != output_checksum(typed, token.output_bytes))
    return refuse("it has changed since the last run");
  return {};
}

} // namespace eventd::replay
