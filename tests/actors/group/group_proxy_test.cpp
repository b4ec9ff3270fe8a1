// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_proxy.hpp"

#include <caf/event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/group/group_batch.hpp"
#include "actors/protocol/error.hpp"
#include "tests/fixtures/actor_fixture.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(tests::actor_fixture,
                 "a delivery goes to the group that it names, on any node",
                 "[group]") {
  auto named = [this](const std::string& name) {
    return system.spawn([name]() -> caf::behavior {
      delivery_outcome x;
      x.body = name;
      return {[x](atom::deliver, const delivery_request&) { return x; },
              [x](atom::call, const call_address&, const caf::message&) {
                return x;
              }};
    });
  };
  auto map = std::make_shared<shard_map>(1, 1);
  auto locals = std::make_shared<local_actors>();
  locals->set_group("shop/g", named("group"));
  auto proxy
    = make_group_proxy(system, {map, locals, named("link")},
                       caf::actor_cast<dispatcher_actor>(named("others")));
  auto receiver = [&](uint64_t leader, const char* target) {
    map->set(shard_id{0}, leader);
    delivery_request x;
    x.target = target;
    auto answer = self->request(proxy, caf::infinite, atom::deliver_v, x);
    run();
    std::string name;
    answer.receive(
      [&](const delivery_outcome& y) { name = y.body; },
      [&](const caf::error& why) { name = name_of(from_caf(why).code); });
    return name;
  };
  CHECK(receiver(1, "group://shop/g#by-key") == "group");
  CHECK(receiver(2, "group://shop/g") == "link");
  CHECK(receiver(0, "group://shop/g") == "not_leader");
  CHECK(receiver(1, "group://shop/other") == "not_leader");
  CHECK(receiver(0, "http://shop/g") == "others");
}

TEST_CASE_METHOD(tests::actor_fixture, "a batch never leaves its node",
                 "[group]") {
  auto seen = std::make_shared<std::string>();
  auto recorder = system.spawn([seen]() -> caf::behavior {
    return {[seen](atom::call, const group_batch&) { *seen += "batch "; },
            [seen](atom::call, const call_address&, const caf::message& x) {
              *seen += x.match_elements<atom::call, group_request>() ? "one "
                                                                     : "other ";
            }};
  });
  auto map = std::make_shared<shard_map>(1, 1);
  auto locals = std::make_shared<local_actors>();
  locals->set_group("shop/g", recorder);
  auto proxy = make_group_proxy(system, {map, locals, recorder},
                                caf::actor_cast<dispatcher_actor>(recorder));
  auto request = std::make_shared<group_request>(group_request{"shop/g"});
  group_batch batch{{{1, request}, {2, request}}};
  for (uint64_t leader : {1, 2}) {
    map->set(shard_id{0}, leader);
    caf::anon_send(caf::actor_cast<caf::actor>(proxy), atom::call_v, batch);
    run();
  }
  CHECK(*seen == "batch one one ");
}

} // namespace eventd::actors
