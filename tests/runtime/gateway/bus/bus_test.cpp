// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/bus.hpp"

#include "actors/cluster/forwarder.hpp"
#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture,
                 "what is published on the bus can be read from it", "[bus]") {
  CHECK(publish("a")->first == log_offset{0});
  CHECK(publish("b")->first == log_offset{1});
  auto status = run(bus.status_of("prod/orders")).value();
  position latest{position::kind::latest};
  CHECK(run(bus.find_offset("prod/orders", status, latest))->value == 2);
  auto page = run(bus.read("prod/orders", {log_offset{1}, 10, 1'000})).value();
  REQUIRE(page.batches.size() == 1);
  CHECK(page.batches[0][0].id() == "b");
  CHECK(publish("c", "prod/none").error() == ec::not_found);
  CHECK(run(bus.status_of("prod/none")).error() == ec::not_found);
}

TEST_CASE_METHOD(bus_fixture,
                 "the leader answers if a follower's disk hangs or fails",
                 "[bus]") {
  std::vector<actors::routed_message> held;
  shared.wiring.map = std::make_shared<actors::shard_map>(1, 1);
  shared.wiring.readers = {caf::actor_cast<actors::reader_actor>(
    actors::make_forwarder(system, {}, [&](actors::routed_message& x) {
      held.push_back(std::move(x));
    }))};
  CHECK(publish("a"));
  auto found = run(bus.find_log("prod/orders", {})).value();
  auto read
    = [&] { return bus.read(found.key, {log_offset{0}, 1, 1}, found.index); };
  auto broken = caf::make_message(to_caf(failure{ec::io_error}));
  CHECK(run(read())->batches.size() == 1);
  CHECK(run(read())->batches.size() == 1);
  REQUIRE(held.size() == 1); // No second read waits behind the first.
  held[0].answer(broken);
  CHECK(publish("b")); // The bus handles its answers in order.
  auto third = start(read());
  run_until([&] { return held.size() == 2; });
  held[1].answer(broken);
  CHECK(finish(third)->batches.size() == 1);
}

TEST_CASE_METHOD(bus_fixture, "a publish is counted if its channel exists",
                 "[bus]") {
  CHECK(publish("a"));
  CHECK(run(bus.publish("prod/orders", "{}")).error() == ec::invalid_event);
  auto kept = shared.publishes.of("prod/fresh");
  CHECK(publish("b", "prod/fresh")); // The DIRECTORY has not announced it.
  CHECK_FALSE(publish("c", "prod/none"));
  std::string counted;
  for (const auto& [name, counts] : shared.publishes.snapshot())
    counted += name + ' ' + std::to_string(counts->of(0)) + ' '
               + std::to_string(counts->of(1)) + ';';
  CHECK(counted == "prod/fresh 1 0;prod/orders 1 1;");
}

TEST_CASE_METHOD(bus_fixture, "a node that holds too many bytes refuses JSON",
                 "[bus]") {
  REQUIRE(shared.bodies.take(actors::share_of(actors::memory_pool::requests) / 4
                             * 3));
  CHECK(publish("small"));
  REQUIRE(shared.bodies.take(size_t{8} << 20));
  CHECK(publish("a").error() == ec::overloaded);
  shared.bodies.give_back(shared.bodies.used());
  CHECK(publish("a"));
  CHECK(shared.bodies.used() == 0);
}

TEST_CASE_METHOD(bus_fixture,
                 "a bus that drains ends waits, but still publishes", "[bus]") {
  auto waiting
    = start(bus.wait_for_events("prod/orders", log_offset{0}, 60'000));
  bus.drain();
  CHECK(finish(waiting).error() == ec::shutting_down);
  CHECK(publish("a"));
  bus.close();
  CHECK(publish("b").error() == ec::shutting_down);
}

TEST_CASE_METHOD(bus_fixture,
                 "a join creates its Group, and a renewal does not", "[bus]") {
  auto renewed = run(bus.ask_group({"prod/g", actors::group_verb::renew{}}));
  CHECK(renewed.error() == ec::not_found);
  CHECK(objects->asked.empty());
  group->answers = {failure{ec::not_leader}, actors::group_answer{}};
  CHECK(run(bus.ask_group({"prod/g", actors::group_verb::join{}})));
  CHECK(run(bus.find_objects(query_of_group("prod/g")))->objects.size() == 1);
}

TEST_CASE_METHOD(tests::bus_fixture,
                 "a protocol publishes the events that it has made itself",
                 "[bus]") {
  std::string large(limits::joined_body_bytes_max + 1, '1');
  CHECK(run(bus.publish("prod/orders", tests::make_event("small")))->stored
        == 1);
  CHECK(
    run(bus.publish("prod/orders", tests::make_event("large", large)))->stored
    == 1);
  CHECK(run(bus.publish("prod/orders", event_batch{}))->stored == 0);
  CHECK(run(bus.publish("prod/none", tests::make_event("lost"))).error()
        == ec::not_found);
  REQUIRE(log->events.size() == 2);
  CHECK(log->events[0][0].id() == "small");
  CHECK(log->events[1][0].id() == "large");
  CHECK(shared.bodies.used() == 0);
}
