// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/delivery_switch.hpp"

#include <set>
#include <string>

#include <caf/scoped_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;

namespace {

actors::dispatcher_actor::behavior_type answering_with(int32_t status) {
  return {[status](actors::atom::deliver, const actors::delivery_request&) {
    actors::delivery_outcome outcome;
    outcome.status = status;
    return outcome;
  }};
}

result<int32_t> status_of_delivery(caf::actor_system& system,
                                   const actors::dispatcher_actor& dispatcher,
                                   const std::string& url) {
  actors::delivery_request request;
  request.target = url;
  request.event = tests::make_event("a");
  result<int32_t> status;
  caf::scoped_actor{system}
    ->request(dispatcher, caf::infinite, actors::atom::deliver_v, request)
    .receive([&](const actors::delivery_outcome& x) { status = x.status; },
             [&](const caf::error& why) { status = from_caf(why); });
  return status;
}

} // namespace

TEST_CASE("the switch uses all dispatchers, but only one for each URL",
          "[gateway][dispatcher]") {
  tests::fake_config config;
  caf::actor_system system{config};
  auto all = runtime::make_delivery_switch(system,
                                           {system.spawn(answering_with, 201),
                                            system.spawn(answering_with, 202),
                                            system.spawn(answering_with, 203)});
  std::set<int32_t> used;
  for (int i = 0; i < 50; ++i) {
    auto url = "http://sink/" + std::to_string(i);
    auto status = status_of_delivery(system, all, url).value();
    CHECK(status_of_delivery(system, all, url).value() == status);
    used.insert(status);
  }
  CHECK(used == std::set{201, 202, 203});
}

TEST_CASE("several I/O threads deliver until the gateway stops",
          "[gateway][dispatcher]") {
  tests::gateway_fixture node{3};
  auto deliver = [&node](const std::string& url) {
    return status_of_delivery(node.system, node.gate->dispatcher(), url);
  };
  // A URL that cannot be used gets an outcome without a status.
  for (int i = 0; i < 20; ++i)
    CHECK(deliver("ftp://sink/" + std::to_string(i)).value() == 0);
  node.gate->stop();
  for (int i = 0; i < 20; ++i)
    CHECK(deliver("ftp://sink/" + std::to_string(i)).error()
          == ec::shutting_down);
}
