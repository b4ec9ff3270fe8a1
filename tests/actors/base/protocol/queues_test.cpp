// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/queues.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/text/named_fields.hpp"
#include "actors/cluster/link/link_bytes.hpp"
#include "actors/cluster/link/translation.hpp"
#include "tests/actors/base/protocol/every_field.hpp"
#include "tests/fixtures/actor_fixture.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(tests::actor_fixture,
                 "the link carries all fields of a queue, and offset 0 too",
                 "[link][queue]") {
  const call_name call{call_target::queue, atom::call::value};
  CHECK(version_for(call) == feature::queues);
  auto check = [&]<class T>(call_part part, const T& x, auto... head) {
    std::string bytes;
    auto is_put = put_message(system, bytes, call, part,
                              caf::make_message(head..., x), feature::queues);
    REQUIRE(is_put);
    std::string_view rest = bytes;
    auto got = read_message(system, rest);
    REQUIRE(from_wire(call, part, got.value(), rest).has_value());
    CHECK(every_field::same(got->template get_as<T>(sizeof...(head)), x));
  };
  auto event = tests::one_event("1", "body");
  receiver_sync sync{UINT64_MAX, 2,   receiver_demand::leave, 3, true, true,
                     true,       true};
  sync.is_forced = true;
  uint64_t offset = 0;
  for (auto* x :
       {&sync.held, &sync.acked, &sync.rejected, &sync.requeued, &sync.unseen})
    *x = {++offset};
  queue_report report{1, 2, 3, 4, 5, 6, 7, 8, 9, "l", 10, "r", "m", 11, 12};
  sync.priority = -1;
  report.paused = report.held_letters = 13;
  sync.intro = "i";
  report.published = report.publish_rate = 14;
  report.deliver_rate = report.ack_rate = 15;
  report.idle_ms = 16;
  receiver_name who{{"c", "n", "u", "h", 1, 2}, "t", 3, 4, true};
  report.receivers = {{who, true, true, true, -5, 6, 7, 8}};
  CHECK(every_field::fully_set(sync));
  CHECK(every_field::fully_set(report));
  for (const auto& x :
       {queue_request{},
        {nullptr, queue_verb::sync, {}, {.acked = {0}}},
        {.to = {}, .verb = queue_verb::peek, .peek = {1, 2, 0, 0, 0}},
        {nullptr,
         queue_verb::trace,
         {event, event},
         sync,
         true,
         true,
         4,
         true}})
    check(call_part::request, x, atom::call_v);
  std::vector<queue_delivery> deliveries{{0, event}, {1, event, 2, true}};
  for (const auto& x :
       {queue_answer{},
        {.messages = {{{0, event}, 1, message_state::open}},
         .end = 2,
         .may_have_more = true},
        {deliveries, {0, 1}, 3, true, message_state::dying, {report}, true}})
    check(call_part::answer, x);
  queue_request unknown{nullptr, queue_verb{99}};
  CHECK_FALSE(from_fields(to_fields(unknown), unknown));
}

} // namespace eventd::actors
