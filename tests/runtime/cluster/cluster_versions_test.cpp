// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a node knows of the versions of the others.

#include "tests/runtime/cluster/cluster_fixture.hpp"
#include "tests/runtime/cluster/link_node.hpp"

namespace eventd::tests::clusters {

namespace {

struct versions_fixture : cluster_fixture {
  /// Node 3 as the first one sees it.
  actors::node_view third() {
    for (const auto& x : (*members.at(1))->nodes())
      if (x.node == 3)
        return x;
    return {};
  }

  /// The hello of node 3 after it restarts as an older eventd.
  runtime::hello downgraded() {
    runtime::hello x;
    auto before = who(3);
    x.version_max = 1;
    x.cluster_id = before.cluster_id;
    x.node = 3;
    x.server = before.server;
    x.boot_counter = before.boot_counter + 1;
    x.boot_id = 77;
    x.address = address(3);
    x.eventd_version = "0.0.9";
    return x;
  }

  void restart_first() {
    start(1);
    require_formed(members.at(1)->form());
  }
};

} // namespace

TEST_CASE_METHOD(versions_fixture,
                 "a member that is away counts with the version it ran last, "
                 "also after a restart of the node that asks",
                 "[runtime][cluster][versions]") {
  form_three();
  CHECK(third().member);
  CHECK(third().protocol == runtime::protocol_version_max);
  CHECK((*members.at(1))->version(3) == runtime::protocol_version_max);
  auto older = downgraded();
  members.erase(3);
  restart_first();
  CHECK(third().protocol == runtime::protocol_version_max);
  CHECK_FALSE(third().version.empty());
  CHECK_FALSE(third().connected);
  CHECK((*members.at(1))->version(3) == 0);
  {
    link_node old{older, [&](auto& options) { options.port = port(3); }};
    old.dial(1, port(1));
    REQUIRE(old.connects());
    CHECK(eventually([&] { return (*members.at(1))->version(3) == 1; }));
    CHECK(third().protocol == 1);
  }
  restart_first();
  CHECK(third().protocol == 1);
  CHECK(third().version == "0.0.9");
}

TEST_CASE_METHOD(versions_fixture,
                 "a member that was never seen counts as the oldest, and a "
                 "node outside the groups is no member",
                 "[runtime][cluster][versions]") {
  auto& x = start(1);
  CHECK(third().protocol == 1);
  CHECK(third().version.empty());
  CHECK_FALSE(third().member);
  x->know({{storage::server_id(3, 1), address(3)}});
  CHECK(third().member);
  CHECK(third().protocol == 1);
}

} // namespace eventd::tests::clusters
