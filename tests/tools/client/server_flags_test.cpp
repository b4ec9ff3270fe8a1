// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/server_flags.hpp"

#include <fstream>
#include <utility>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"

TEST_CASE("a token leaves this machine only with TLS", "[tools][client]") {
  eventd::tests::temp_dir dir;
  std::ofstream{dir / "token"} << "secret\n";
  for (auto [url, is_sent] : {std::pair{"http://127.0.0.1:1", true},
                              {"127.0.0.2:1", true},
                              {"http://[::1]:1", true},
                              {"http://localhost:1", true},
                              {"https://example.org", true},
                              {"example.org", false},
                              {"http://192.0.2.1", false},
                              {"http://127.0.0.1.example.org", false},
                              {"http://localhost@example.org", false}}) {
    INFO(url);
    auto x
      = eventd::tools::choose_server({.url = url, .token_file = dir / "token"});
    CHECK(x.has_value() == is_sent);
  }
}
