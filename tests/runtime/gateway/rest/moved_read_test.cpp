// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/moved_read.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

read_query parsed(std::string_view text) {
  auto query = parse_read_query(text);
  REQUIRE(query);
  return std::move(*query);
}

found_log sealed_log() {
  found_log log;
  log.moved_to = 4;
  log.status.end = log_offset{42};
  return log;
}

} // namespace

TEST_CASE("a reader that would take the sealed log for the channel is refused",
          "[gateway][read]") {
  auto refused = check_reader_of(sealed_log(), parsed("from=0"),
                                 read_format::ndjson, /*knows_seal=*/false);
  REQUIRE(!refused);
  CHECK(refused.error() == ec::epoch_mismatch);
  CHECK(refused.error().detail.find("at offset 42") != std::string::npos);
  CHECK(refused.error().partitions == 0);

  CHECK(check_reader_of(sealed_log(), parsed("from=0"), read_format::ndjson,
                        /*knows_seal=*/true));
  CHECK(check_reader_of({}, parsed("from=0"), read_format::ndjson, false));
}

TEST_CASE("a bounded read of the sealed log passes", "[gateway][read]") {
  for (const auto* query : {"to=5", "limit=5", "last=5", "epoch=3"}) {
    CAPTURE(query);
    CHECK(
      check_reader_of(sealed_log(), parsed(query), read_format::ndjson, false));
  }
  CHECK(check_reader_of(sealed_log(), parsed(""), read_format::batch, false));
  CHECK(check_reader_of(sealed_log(), parsed(""), read_format::sse, false));
}

TEST_CASE("a page of a moved channel's only partition must name it",
          "[gateway][read]") {
  found_log log;
  log.partition = 0;
  log.moved_to = 1;
  auto refused
    = check_reader_of(log, parsed("from=latest"), read_format::batch, true);
  REQUIRE(!refused);
  CHECK(refused.error() == ec::invalid_request);
  CHECK(refused.error().field == "partition");

  CHECK(check_reader_of(log, parsed("from=latest&partition=0"),
                        read_format::batch, true));
}

TEST_CASE("only an older client names 'earliest' with a partition's bounds",
          "[gateway][read]") {
  auto is_old
    = [](std::string_view query, read_format format = read_format::batch) {
        return is_read_of_old_client(parsed(query), format);
      };
  CHECK(is_old("partition=0&epoch=1&to=9&from=earliest"));
  CHECK(!is_old("partition=0&epoch=1&to=9&from=earliest", read_format::ndjson));
  CHECK(!is_old("partition=0&epoch=1&to=9"));
  CHECK(!is_old("partition=0&epoch=1&to=9&from=0"));
  CHECK(!is_old("partition=0&epoch=1&from=earliest"));
  CHECK(!is_old("partition=0&to=9&from=earliest"));
  CHECK(!is_old("epoch=1&to=9&from=earliest"));
}
