// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/source/source_fixture.hpp"
#include "tests/fixtures/inquiry.hpp"

namespace eventd::tests::source_fakes {

TEST_CASE_METHOD(source_fixture,
                 "a source goes on behind its last stored event, even if its "
                 "position was not stored since",
                 "[actors][source]") {
  end(start(counter_plan(0)));
  auto before = world->cursors;
  auto first = start(counter_plan(3));
  CHECK(ids() == strings{"1", "2", "3"});
  end(first);
  // Reset the cursors, as if a crash had come before their next write.
  world->cursors = before;
  auto second = start(counter_plan(5));
  CHECK(ids() == strings{"1", "2", "3", "4", "5"});
  end(second);
}

TEST_CASE_METHOD(
  source_fixture,
  "an event whose fate is unknown is neither lost nor sent twice",
  "[actors][source]") {
  world->store_and_forget = true;
  auto x = start(counter_plan(2));
  advance(5'000);
  CHECK(ids() == strings{"1", "2"});
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a full channel slows its source down, and loses nothing",
                 "[actors][source]") {
  world->refusals = {ec::overloaded, ec::no_space};
  auto x = start(counter_plan(2));
  CHECK(ids().empty());
  CHECK(world->asked.size() == 1);
  advance(5'000);
  CHECK(ids() == strings{"1", "2"});
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a source whose origin is away says so, and tries again ever "
                 "more slowly",
                 "[actors][source]") {
  auto x = start(counter_plan(1, "http://away/"));
  advance(2'000);
  CHECK(world->report.standing == source_standing::failing);
  CHECK(world->report.reason == "Unreachable");
  CHECK(world->report.message == "no connection to away:80");
  advance(60'000);
  auto tries = world->asked.size();
  CHECK(tries >= 5);
  CHECK(tries <= 8);
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a request to a source is answered when its event is stored",
                 "[actors][source]") {
  auto x = start(counter_plan(0));
  auto good
    = self->request(x, caf::infinite, atom::hook_v, hook_request{{}, "hello"});
  auto bad = self->request(x, caf::infinite, atom::hook_v, hook_request{});
  run();
  good.receive(
    [&](const hook_answer& answer) {
      CHECK(answer.status == 202);
      CHECK(ids() == strings{"hook"});
    },
    [](const caf::error& why) { FAIL(from_caf(why).detail); });
  bad.receive([](const hook_answer& answer) { CHECK(answer.status == 400); },
              [](const caf::error& why) { FAIL(from_caf(why).detail); });
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "webhooks that come during an append share the next one",
                 "[actors][source]") {
  order.senders_retry = GENERATE(false, true);
  auto x = start(counter_plan(0));
  std::vector<inquiry<hook_answer>> hooks;
  hooks.reserve(2 + limits::hooks_in_batch_max);
  for (size_t i = 0; i < 2 + limits::hooks_in_batch_max; ++i)
    hooks.push_back(
      inquire<hook_answer>(system, x, atom::hook_v, hook_request{{}, "x"}));
  run();
  for (const auto& hook : hooks)
    CHECK(hook.value().status == 202);
  CHECK(ids().size() == hooks.size());
  std::vector<size_t> sizes;
  sizes.reserve(world->stored.size());
  for (const auto& batch : world->stored)
    sizes.push_back(batch.size());
  // The first waits for the others only if its sender would retry it.
  CHECK(sizes
        == (order.senders_retry ? std::vector<size_t>{16, 16, 32, 2}
                                : std::vector<size_t>{1, 16, 17, 32}));
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a sender that retries gets 503 if its event is not stored",
                 "[actors][source]") {
  order.senders_retry = true;
  std::string reason = GENERATE("SinkFull", "Overloaded", "SinkFailed");
  world->refusals = {reason == "SinkFull" ? ec::no_space : ec::overloaded};
  world->statuses = {400};
  if (reason == "SinkFailed")
    order.channel.clear();
  auto x = start(counter_plan(0));
  for (int32_t status : {503, 202}) {
    auto hook
      = inquire<hook_answer>(system, x, atom::hook_v, hook_request{{}, "x"});
    run();
    CHECK(hook.value().status == status);
  }
  advance(2'000);
  CHECK(number_at(world->report.statistics, "events") == 1);
  CHECK(number_at(world->report.statistics, "refusedRequests." + reason) == 1);
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a URL gets each event again until it takes it, but not one "
                 "that it refuses",
                 "[actors][source]") {
  order.channel.clear();
  order.sink_uri = "https://shop.example/";
  order.ca = std::make_shared<const std::string>("ours");
  order.overrides = {{"region", "eu"}, {"subject", "mine"}};
  world->statuses = {503, 202, 400};
  auto x = start(counter_plan(3));
  advance(5'000);
  strings sent;
  for (const auto& request : world->sent) {
    auto event = request.event[0];
    sent.emplace_back(event.id());
    CHECK(request.ca == order.ca);
    CHECK(event.find("region")->value == "eu");
    CHECK(event.find("subject")->value == "mine");
  }
  CHECK(sent == strings{"1", "1", "2", "3"});
  CHECK(world->report.statistics.at("refused").to_number<int>() == 1);
  CHECK(world->report.statistics.at("events").to_number<int>() == 2);
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a source is not Ready while its sink refuses all events",
                 "[actors][source]") {
  order.channel.clear();
  world->statuses = {400, 400, 400};
  auto x = start(counter_plan(3));
  advance(2'000);
  CHECK(world->report.reason == "SinkRefuses");
  CHECK(world->report.message == "the sink refused an event: HTTP status 400");
  auto y = self->request(x, caf::infinite, atom::hook_v, hook_request{{}, "x"});
  advance(2'000);
  y.receive([](const hook_answer&) {}, [](const caf::error&) { FAIL(); });
  CHECK(world->report.standing == source_standing::running);
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a source says so if it cannot store its position, and waits",
                 "[actors][source]") {
  world->refuses_cursors = true;
  auto x = start(counter_plan(1));
  advance(4'000);
  CHECK(world->report.reason == "PositionNotStored");
  CHECK(ids().empty());
  world->refuses_cursors = false;
  advance(3'000);
  CHECK(world->report.standing == source_standing::running);
  CHECK(ids() == strings{"1"});
  // An idle source does not wake, and one that has ended leaves no timer.
  CHECK(advance(3'600'000) == 0);
  end(x);
  CHECK(sched.clock().schedule().empty());
}

} // namespace eventd::tests::source_fakes
