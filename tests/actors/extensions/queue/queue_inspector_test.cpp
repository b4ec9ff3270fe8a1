// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/queue_inspector.hpp"

#include "actors/base/text/named_fields.hpp"
#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

TEST_CASE("a claim hides messages, and its end counts no return", "[queue]") {
  queue_world world{{.delivery_limit = 0}};
  queue_inspector inspector{world.core};
  world.publish(4);
  inspector.claim(9, {0, 1, 2});
  world.consume(1, 10);
  CHECK(world.take(1) == "3");
  inspector.release(9, {1, 3});
  world.step();
  CHECK(world.take(1) == "0 2");
  CHECK(world.core.state_of(3) == message_state::open);
  CHECK(world.core.report().delivered == 3);
  CHECK(world.core.report().acked == 0);
  world.fail_over();
  inspector.release(9, {0});
  CHECK(world.core.upcoming(9) == std::vector<uint64_t>{2, 3});
}

TEST_CASE("a holder tells a new QUEUE since when it has a message", "[queue]") {
  queue_world world;
  queue_inspector inspector{world.core};
  world.publish(2);
  receiver_sync sync{.id = 1,
                     .held = {1},
                     .intro = to_fields(receiver_intro{{.tag = "slow"}, {7}})};
  world.consume(1, 2, sync);
  inspector.introduce(sync);
  CHECK(inspector.holder_of(0).at(0).since_ms == world.now_ms);
  CHECK(inspector.holder_of(1).at(0).since_ms == 7);
  CHECK(inspector.holder_of(2).empty());
  CHECK(inspector.receivers(9).at(0).offset == 1);
  CHECK(inspector.receivers(9).at(0).who.tag == "slow");
}

TEST_CASE("rates cover five seconds, and fall without a timer", "[queue]") {
  traffic_meter meter{0, 500};
  auto at = [&](int64_t now_ms) {
    queue_report report;
    meter.add_to(report, now_ms);
    return report;
  };
  for (uint64_t i = 0; i < 200; ++i)
    meter.note(static_cast<int64_t>(i) * 100, {501 + i, 2 * i, 0});
  CHECK(at(20'000).publish_rate == 10'000);
  CHECK(at(20'000).deliver_rate == 20'000);
  CHECK(at(25'000).publish_rate == 0);
  meter.note(50'000, {700, 398, 0});
  CHECK(at(60'000).idle_ms == 41'000);
  meter.note(60'000, {700, 390, 50});
  CHECK(at(60'000).ack_rate == 10'000);
  CHECK(at(60'000).deliver_rate == 0);
  CHECK(at(60'000).idle_ms == 0);
  CHECK(at(60'000).published == 200);
}

} // namespace eventd::actors
