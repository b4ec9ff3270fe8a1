// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/dead_letter.hpp"

#include <catch2/catch_test_macros.hpp>

#include "storage/model/base64.hpp"
#include "storage/model/limits.hpp"

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("an answer is quoted with its status and its first and last bytes",
          "[actors][dead_letter]") {
  delivery_outcome outcome;
  outcome.status = 503;
  outcome.body = std::string(2'500, 'x') + std::string(2'500, 'y');
  auto error = make_error_extensions("http://a/", outcome);
  CHECK(error.dest == "http://a/");
  CHECK(error.code == 503);
  CHECK(
    error.data
    == to_base64(std::string(384, 'x') + " [...] " + std::string(377, 'y')));
  CHECK(error.data.size() == 1'024);
}

TEST_CASE("no answer counts as 500 and quotes the dispatcher",
          "[actors][dead_letter]") {
  delivery_outcome outcome;
  outcome.error = "connection refused";
  auto error = make_error_extensions("http://a/", outcome);
  CHECK(error.code == 500);
  CHECK(error.data == to_base64("dispatch error: connection refused"));
}

TEST_CASE(
  "a reply that is not a valid event counts as 502, whatever its status",
  "[actors][dead_letter]") {
  delivery_outcome outcome;
  outcome.status = 200;
  outcome.body = "all is well";
  outcome.reply_error = "ce-type is missing";
  auto error = make_error_extensions("http://a/", outcome);
  CHECK(error.code == 502);
  CHECK(error.data
        == to_base64("dispatch error: the reply is not a valid event: "
                     "ce-type is missing"));
  CHECK(describe("http://a/", outcome)
        == "a reply that is not a valid event (ce-type is missing) from "
           "http://a/");
}

TEST_CASE("a description names the status or the words, and the URL",
          "[actors][dead_letter]") {
  delivery_outcome outcome;
  CHECK(describe("http://a/", outcome) == "no answer from http://a/");
  outcome.error = "timed out after 30000 ms";
  CHECK(describe("http://a/", outcome)
        == "timed out after 30000 ms from http://a/");
  outcome.status = 400;
  CHECK(describe("http://a/", outcome) == "status 400 from http://a/");
  CHECK(describe(std::string(9'999, 'a'), outcome).size()
        == limits::given_up_reason_bytes_max);
}
