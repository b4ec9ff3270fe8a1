// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/request_head.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime;

TEST_CASE("a request is appended to what the buffer has", "[net][request]") {
  std::string out = "before ";
  begin_request(out, "POST", "/a%20b?c=d", "example.org:81");
  add_header(out, "Prefer", "reply");
  end_request(out, "hi");
  CHECK(out
        == "before POST /a%20b?c=d HTTP/1.1\r\nHost: example.org:81\r\n"
           "Prefer: reply\r\nContent-Length: 2\r\n\r\nhi");
}

TEST_CASE("neither a target nor a host can begin a second line",
          "[net][request]") {
  std::string out;
  begin_request(out, "GET", "/a b\r\nX: 1\x7f", "h\r\nY: 2");
  end_request(out);
  CHECK(out == "GET /a%20b%0D%0AX:%201%7F HTTP/1.1\r\n\r\n");
}
