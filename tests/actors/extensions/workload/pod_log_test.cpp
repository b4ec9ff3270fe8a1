// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/pod_log.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

log_request log_from(uint64_t position) {
  log_request made;
  made.from = position;
  return made;
}

} // namespace

TEST_CASE("a log gives whole lines, by tail and by time", "[workload][log]") {
  pod_log log;
  log.add("a\nb", 1'000);
  log.add("c\nd\ne", 2'500);
  CHECK(log.read({}).text == "a\nbc\nd\n");
  log_request what;
  what.since_ms = 2'000;
  CHECK(log.read(what).text == "bc\nd\n");
  what.has_tail = true;
  CHECK(log.read(what).text.empty());
  what.tail = 1;
  what.timestamps = true;
  CHECK(log.read(what).text == "1970-01-01T00:00:02.500000000Z d\n");
  CHECK(!log.read({}).is_ended);
  log.end();
  CHECK(log.read({}).text == "a\nbc\nd\ne");
  CHECK(log.read({}).is_ended);
}

TEST_CASE("a follower gets each line once, and learns what it has missed",
          "[workload][log]") {
  pod_log log;
  auto at = log.read({}).next;
  log.add("a\n", 1'000);
  auto first = log.read(log_from(at));
  CHECK(first.text == "a\n");
  CHECK(log.read(log_from(first.next)).text.empty());
  for (int i = 0; i < 1'000; ++i)
    log.add(std::string(999, 'x') + '\n', 2'000);
  CHECK(log.read({}).text.size() <= limits::pod_log_bytes_max);
  CHECK(log.read({}).text.starts_with("xxx"));
  CHECK(log.read(log_from(first.next))
          .text.starts_with("[eventd has dropped 746 lines"));

  pod_log next_process;
  next_process.add("b\nc\n", 3'000);
  auto foreign = next_process.read(log_from(first.next));
  CHECK((foreign.is_ended && foreign.next == 0 && foreign.text.empty()));
}

TEST_CASE("a long line is cut, and the next one is whole", "[workload][log]") {
  pod_log log;
  for (int i = 0; i < 100; ++i)
    log.add(std::string(10'000, 'x'), 1'000);
  log.add("\nnext\n", 1'000);
  CHECK(log.read({}).text
        == std::string(limits::log_line_bytes_max, 'x')
             + " [eventd has cut this line]\nnext\n");
}

} // namespace eventd::actors
