// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/system_trust.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

TEST_CASE("the system's authorities are named only if OpenSSL would miss them",
          "[runtime][tls]") {
  auto file_with = [](const char* built_in) {
    eventd::runtime::find_system_authorities(built_in);
    const auto* found = std::getenv("SSL_CERT_FILE");
    std::string file = found == nullptr ? "" : found;
    ::unsetenv("SSL_CERT_FILE");
    return file;
  };
  ::unsetenv("SSL_CERT_DIR");
  ::setenv("SSL_CERT_FILE", "own.pem", 1);
  CHECK(file_with("/nonexistent") == "own.pem");
  CHECK(file_with("/") == "");
  CHECK(file_with("/nonexistent") == "/etc/ssl/certs/ca-certificates.crt");
}
