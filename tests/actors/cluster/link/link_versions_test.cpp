// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Calls between nodes of two versions.

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/protocol/objects.hpp"
#include "storage/model/limits.hpp"
#include "tests/actors/cluster/link/link_world.hpp"

namespace eventd::tests {

namespace {

/// The second node has a CONTROLLER, which answers with the name that it was
/// sent.
struct store_world : link_world {
  store_world() {
    made.push_back(system.spawn(
      [](caf::event_based_actor*, int) -> caf::behavior {
        return {
          [](atom::change, const forwarded_change& x) {
            object_response answer;
            answer.body = x.request.name;
            return answer;
          },
        };
      },
      0));
    two.locals->set_store(made.back());
  }

  inquiry<object_response> change(const std::string& name) {
    call_address to;
    to.node = 2;
    to.kind = call_target::store;
    object_request what;
    what.name = name;
    return call<object_response>(to, atom::change_v, forwarded_change{what});
  }
};

} // namespace

TEST_CASE_METHOD(store_world, "a change reaches the store of another node",
                 "[actors][link][versions]") {
  auto x = change("colours");
  pump();
  REQUIRE(x.code() == ec::none);
  CHECK(x.value().body == "colours");
}

TEST_CASE_METHOD(store_world,
                 "a node is never sent what came after its version",
                 "[actors][link][versions]") {
  one.outlet.agreed = 1;
  auto refused = change("colours");
  CHECK(one.outlet.sent.empty());
  REQUIRE(refused.code() == ec::peer_too_old);
  CHECK(refused.answer().error().detail
        == "node 2 runs an older eventd, which does not know this request; "
           "upgrade it first");
  // The older node still gets the requests that it knows.
  spawn_channel();
  auto known = append("a");
  pump();
  CHECK(known.code() == ec::none);
  // It was upgraded.
  one.outlet.agreed = 2;
  auto taken = change("colours");
  pump();
  CHECK(taken.code() == ec::none);
}

TEST_CASE_METHOD(store_world, "a node that is away is not called old",
                 "[actors][link][versions]") {
  one.outlet.up = false;
  auto x = change("colours");
  REQUIRE(x.code() == ec::not_leader);
  CHECK(x.answer().error().detail == "node 2 cannot be reached at the moment");
}

TEST_CASE_METHOD(store_world,
                 "a change of an object may not take as long as one of servers",
                 "[actors][link][versions]") {
  auto x = change("colours");
  clock_ms += int64_t{limits::ask_timeout_s} * 1'000;
  one.link->sweep();
  run();
  CHECK(x.code() == ec::timeout);
}

} // namespace eventd::tests
