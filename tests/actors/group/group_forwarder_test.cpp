// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_forwarder.hpp"

#include <caf/event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/delivery_router.hpp"
#include "actors/group/group_batch.hpp"
#include "tests/fixtures/actor_fixture.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(tests::actor_fixture,
                 "a delivery goes straight to its destination, on any node",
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
  locals->set(call_target::group, "shop/g", named("group"));
  locals->set(call_target::workload, "kind/shop/w", named("workload"));
  auto hosts = std::make_shared<served_hosts>();
  hosts->set("w.shop.svc.cluster.local", "w", {"kind/shop/w", "shop", "w", ""});
  hosts->set("j.shop.svc.cluster.local", "j",
             {"kind/shop/w", "shop", "j", "", true});
  auto only_friends = [](std::string_view from, const auto&) {
    return from == "friend" ? result<void>{} : failure{ec::forbidden, "no"};
  };
  delivery_router router{
    caf::actor_cast<dispatcher_actor>(named("gateway")),
    caf::actor_cast<dispatcher_actor>(named("channels")),
    make_group_forwarder(system, {map, locals, named("link")}, only_friends,
                         {hosts, only_friends}),
    hosts, [](std::string_view url) { return url == "http://channel/"; }};
  auto receiver
    = [&](uint64_t leader, const char* target, const char* from = "shop") {
        map->set(shard_id{0}, leader);
        delivery_request x;
        x.target = target;
        x.namespace_name = from;
        const auto& to = router.route(x);
        auto answer = self->request(to, caf::infinite, atom::deliver_v, x);
        run();
        std::string name;
        answer.receive(
          [&](const delivery_outcome& y) { name = y.body + y.error; },
          [&](const caf::error& why) { name = name_of(from_caf(why).code); });
        return name;
      };
  CHECK(receiver(1, "group://shop/g#by-key") == "group");
  CHECK(receiver(2, "group://shop/g") == "link");
  CHECK(receiver(0, "group://shop/g") == "not_leader");
  CHECK(receiver(1, "group://shop/other") == "not_leader");
  CHECK(receiver(0, "http://shop/g") == "gateway");
  CHECK(receiver(0, "http://channel/") == "channels");
  CHECK(receiver(1, "http://w.shop.svc/a") == "workload");
  CHECK(receiver(2, "http://w.shop.svc/a") == "link");
  CHECK(receiver(1, "http://j.shop.svc") == "workload");
  CHECK(receiver(1, "http://j.shop.svc", "friend") == "gateway");
  CHECK(receiver(1, "http://w.shop.svc", "friend") == "workload");
  CHECK(receiver(1, "group://shop/g", "friend") == "group");
  for (const auto* target : {"http://w.shop.svc", "group://shop/g"})
    CHECK(receiver(1, target, "stranger") == "no; so there is no answer");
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
  locals->set(call_target::group, "shop/g", recorder);
  auto proxy = make_group_forwarder(system, {map, locals, recorder});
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
