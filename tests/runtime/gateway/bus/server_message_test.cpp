// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/server_message.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("no body breaks out of the message that carries it", "[session]") {
  auto shown = [](const std::string& type, const std::string& bytes) {
    return server_message{"x", {}}.data({type, bytes}).end().substr(9);
  };
  CHECK(shown("", "") == "}");
  CHECK(shown("a/json", "1.0") == R"(,"data":1.0})");
  CHECK(shown("text/plain", "[1]") == R"(,"data":[1]})");
  CHECK(shown("a/b", "1") == R"(,"contentType":"a/b","data":"1"})");
  CHECK(shown("a/json", R"(1,"op":2)")
        == R"(,"contentType":"a/json","data":"1,\"op\":2"})");
  CHECK(shown("", "\xff") == R"(,"contentType":"","dataBase64":"/w=="})");
}

TEST_CASE("a message holds the smallest and the largest number", "[session]") {
  auto text = server_message{"x", {0, UINT64_MAX}}.string("a", "b").end();
  CHECK(text == R"({"op":"x","sid":0,"id":18446744073709551615,"a":"b"})");
}

} // namespace eventd::runtime
