// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/redaction.hpp"

#include "storage/model/base64.hpp"
#include <catch2/catch_test_macros.hpp>

using eventd::runtime::redact;

TEST_CASE("no usual escaping hides a key from the redaction",
          "[gateway][outgoing]") {
  for (const std::string quoted :
       {"ab/c+d=&e", "AB/C+D=&E", R"(ab\/c\u002Bd\u003d\u0026e)",
        R"(ab\\\/c+d=\\u0026e)", R"(ab\x2fc+d=&e)", "ab%2Fc%2bd%3D%26e",
        "ab%252Fc%252Bd%253D%2526e", "ab/c d=&e", "ab&#x2F;c&#43;d=&amp;e",
        R"(ab\/c+d=\u0026amp;e)", "YWIvYytkPSZl"}) {
    auto text = "bad key <" + quoted + "> 100%";
    redact(text, {"Bearer ab/c+d=&e"});
    CHECK(text == "bad key <" + std::string(quoted.size(), '*') + "> 100%");
  }
}

TEST_CASE("a key that looks like an escape is hidden, and other text stays",
          "[gateway][outgoing]") {
  std::string text = R"(a%41\"b&lt;c, a%41\\\"b&lt;c, v1 %zz \u12 &#; \)";
  redact(text, {R"(a%41\"b&lt;c)", "v1"});
  CHECK(text == R"(************, **************, v1 %zz \u12 &#; \)");
}

TEST_CASE("parts of a key, and keys with other characters, are hidden",
          "[gateway][outgoing]") {
  auto login = "Basic " + eventd::to_base64("bob:PwHEAD\u00e4!9876TAIL");
  for (const std::string quoted :
       {R"(PwHEAD\u00e4!9876TAIL)", R"(PwHEAD\xc3\xa4!9876TAIL)",
        "PwHEAD&auml;&excl;9876TAIL", "PwHEAD\xe4!9876TAIL", "PwHEAD\u00e4!98",
        "507748454144c3a421393837365441494c"}) {
    auto text = "Basic <" + quoted + ">";
    redact(text, {login});
    CHECK(text == "Basic <" + std::string(quoted.size(), '*') + ">");
  }
}

TEST_CASE("a key is hidden wherever it begins in a text in base64",
          "[gateway][outgoing]") {
  const std::string key = "live0123456789abcdefghij";
  for (const auto* before : {"{\"k\":\"", "{\"ke\":\"", "{\"key\":\""}) {
    auto text = eventd::to_base64(before + key + "\"}");
    redact(text, {key});
    CHECK(text.find(std::string(28, '*')) != text.npos);
  }
}
