// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/redaction.hpp"

#include <catch2/catch_test_macros.hpp>

using eventd::runtime::hide_credential;

TEST_CASE("no usual escaping hides a key from the redaction",
          "[gateway][outgoing]") {
  for (const std::string quoted :
       {"ab/c+d=&e", "AB/C+D=&E", R"(ab\/c\u002Bd\u003d\u0026e)",
        R"(ab\\\/c+d=\\u0026e)", R"(ab\x2fc+d=&e)", "ab%2Fc%2bd%3D%26e",
        "ab%252Fc%252Bd%253D%2526e", "ab/c d=&e", "ab&#x2F;c&#43;d=&amp;e",
        R"(ab\/c+d=\u0026amp;e)", "YWIvYytkPSZl"}) {
    auto text = "bad key <" + quoted + "> 100%";
    hide_credential(text, "Bearer ab/c+d=&e");
    CHECK(text == "bad key <" + std::string(quoted.size(), '*') + "> 100%");
  }
}

TEST_CASE("a key that looks like an escape is hidden, and other text stays",
          "[gateway][outgoing]") {
  std::string text = R"(a%41\"b&lt;c, a%41\\\"b&lt;c, v1 %zz \u12 &#; \)";
  hide_credential(text, R"(a%41\"b&lt;c)");
  hide_credential(text, "v1");
  CHECK(text == R"(************, **************, v1 %zz \u12 &#; \)");
}
