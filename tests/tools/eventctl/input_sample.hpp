// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>

#include "tools/eventctl/text_input.hpp"

namespace eventd::tests {

/// Opens a file that has these bytes.
inline result<eventctl::text_input> input_of(std::string_view bytes,
                                             const std::string& charset = {}) {
  auto file = eventctl::scratch_file(/*is_in_memory=*/true).value();
  REQUIRE(::write(file.fd(), bytes.data(), bytes.size()) == std::ssize(bytes));
  return eventctl::text_input::open(
    "/proc/self/fd/" + std::to_string(file.fd()), charset);
}

} // namespace eventd::tests
