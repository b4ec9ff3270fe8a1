// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/token_file.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime::access;

TEST_CASE("a token file may have spaces, quotes, comments and CRLF",
          "[access]") {
  const std::string token = "0123456789abcdef";
  for (const auto& text :
       {token + R"(,ann,1,"a,b")",
        "# x\r\n\r\n " + token + " , ann ,,\"a, b,\"\r\n",
        "SHA256:" + digest_of(token) + R"(,"ann",1,"a,b")"}) {
    INFO(text);
    auto who = read_token_file(text).value().at(digest_of(token));
    CHECK(who->user == "ann");
    CHECK(who->groups
          == std::vector<std::string>{"a", "b", "system:authenticated"});
  }
}

TEST_CASE("a mistake in a token file names the line, not the token",
          "[access]") {
  for (std::string line :
       {"secret,ann", "secret-secret-secret", "secret-secret-secret,",
        "secret-secret-secret,ann,1,a,b", "secret-secret-secret,\"ann",
        "sha256:secret,ann", "secret-0123456789,bob"}) {
    INFO(line);
    auto read = read_token_file("secret-0123456789,ann\n" + line);
    REQUIRE(read.has_error());
    CHECK(read.error().detail.starts_with("line 2: "));
    CHECK(read.error().detail.find("secret") == std::string::npos);
  }
}
