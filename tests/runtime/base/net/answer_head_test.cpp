// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/answer_head.hpp"

#include <catch2/catch_test_macros.hpp>

using eventd::runtime::is_partial_head, eventd::runtime::with_usual_head;

TEST_CASE("only the header of a sloppy answer is corrected", "[net][client]") {
  CHECK(with_usual_head("HTTP/1.1 200\nA: b\r\n\nx\ny")
        == "HTTP/1.1 200 \r\nA: b\r\n\r\nx\ny");
  CHECK_FALSE(with_usual_head("HTTP/1.1 200 OK\r\nA: b\r\n\r\nx\ny"));
  CHECK_FALSE(with_usual_head("HTTP/1.1 200\nA: b"));
  CHECK((is_partial_head("HT") && is_partial_head("HTTP/1.1 200\nA: b\n")));
  CHECK_FALSE(is_partial_head("SSH-2.0"));
  CHECK_FALSE(is_partial_head("HTTP/1.1 200\n\n"));
}
