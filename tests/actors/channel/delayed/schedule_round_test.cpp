// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/delayed/schedule_round.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/delayed/recent_cancels.hpp"
#include "actors/channel/timer_mark.hpp"
#include "actors/extensions/queue/message.hpp"
#include "storage/model/ascii.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("the stored hash of a waiting event never changes", "[schedule]") {
  auto event = tests::one_event("1");
  auto hash = hash_of(event[0]);
  CHECK(ascii::hex(hash) == "43dfede05970de06b1c5364600000000");
  CHECK(hash == hash_of("/tests", "1"));
  CHECK(hash != hash_of("/tests1", ""));
  // A message of AMQP is no duplicate of it, but a cancel by id finds both.
  auto other = hash_of(with_envelope(event[0], {}, "", 7)[0]);
  CHECK(other != hash);
  CHECK(std::equal(hash.begin(), hash.begin() + id_hash_bytes, other.begin()));
}

TEST_CASE("a time is now at the earliest, and ten years ahead at the latest",
          "[schedule]") {
  constexpr auto most = limits::delay_ms_max;
  CHECK(due_time({5}, 100).value() == 100);
  CHECK(due_time({5, true}, 100).value() == 106);
  CHECK(due_time({most + 100}, 100).value() == most + 100);
  CHECK_FALSE(due_time({most + 101}, 100));
  CHECK_FALSE(due_time({INT64_MAX, true}, 100));
}

TEST_CASE("publishes of one round are duplicates of each other, too",
          "[schedule]") {
  std::vector<schedule_job> jobs;
  for (const auto* id : {"waits", "entered", "new", "new"}) {
    auto event = tests::one_event(id);
    jobs.push_back({event, {}, {hash_of(event[0])}});
    jobs.back().answer.due_ms = 100 + std::ssize(jobs);
  }
  std::vector<append_result> in_window(4);
  in_window[1] = {log_offset{7}, 0, 1};
  auto added
    = sort_out(jobs, {{{{50}, jobs[0].hashes[0]}}, {}}, in_window, 10).events;
  REQUIRE(added.size() == 1);
  CHECK(listed(added[0]).id == "new");
  std::vector<int64_t> times;
  times.reserve(jobs.size());
  for (const auto& x : jobs)
    times.push_back(x.answer.due_ms);
  CHECK(times == std::vector<int64_t>{50, 10, 103, 103});
  CHECK(jobs[1].answer.offset == 7);
  CHECK(jobs[3].answer.duplicates == 1);
}

TEST_CASE("the last replace of a round wins", "[schedule]") {
  auto event = tests::one_event("a");
  auto hash = hash_of(event[0]);
  std::vector<schedule_job> jobs(2,
                                 {event, {.when = {.replaces = true}}, {hash}});
  jobs[1].answer.due_ms = 200;
  auto change = sort_out(jobs, {{{{50}, hash}}, {}, 0, {123}}, {}, 10);
  REQUIRE((change.events.size() == 1 && change.replaced.size() == 1));
  CHECK(change.events[0].key.due_ms == 200);
  CHECK(change.replaced[0].bytes == 123);
}

TEST_CASE("a message of AMQP keeps its own digest", "[schedule]") {
  auto event = tests::one_event("1");
  CHECK(has_timer_mark(with_timer_marks(event, {5})[0]));
  auto message = with_envelope(event[0], {}, "", 7);
  CHECK(with_timer_marks(message, {5}).records() == message.records());
  CHECK_FALSE(has_timer_mark(message[0]));
}

TEST_CASE("only the last cancels are remembered", "[schedule]") {
  recent_cancels cancels;
  for (size_t i = 0; i <= recent_cancels::size_max; ++i)
    cancels.add("/a", std::to_string(i), 7);
  CHECK(cancels.find("/a", "0") == 0);
  CHECK(cancels.find("/a", "1") == 7);
  CHECK(cancels.find("", "1") == 7);
  CHECK(cancels.find("/b", "1") == 0);
}
