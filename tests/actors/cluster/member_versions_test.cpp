// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/member_versions.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

namespace eventd::tests {

namespace {

using actors::member_versions;
using actors::node_view;

node_view member(uint64_t node, uint32_t protocol, std::string version) {
  node_view x;
  x.node = node;
  x.address = "10.0.0." + std::to_string(node) + ":7400";
  x.version = std::move(version);
  x.member = true;
  x.protocol = protocol;
  return x;
}

node_view non_member(uint64_t node) {
  auto x = member(node, 1, "0.1.0");
  x.member = false;
  return x;
}

member_versions versions(std::vector<node_view> nodes) {
  return member_versions{[nodes = std::move(nodes)] { return nodes; }};
}

} // namespace

TEST_CASE("a new feature is accepted if every member knows it, and otherwise "
          "the error names the node to upgrade",
          "[actors][cluster][versions]") {
  struct row {
    const char* what;
    member_versions versions;
    std::string refusal; ///< Empty if it is accepted.
  };
  const row rows[]{
    {"alone", member_versions{}, ""},
    {"all know it", versions({member(1, 2, "0.2.0"), member(2, 3, "0.3.0")}),
     ""},
    {"a removed node is old", versions({member(1, 2, "0.2.0"), non_member(2)}),
     ""},
    {"a member is old",
     versions({member(1, 2, "0.2.0"), member(3, 1, "0.1.0")}),
     "node 3 at 10.0.0.3:7400 runs eventd 0.1.0, which does not know this "
     "kind; upgrade it first"},
    {"a member was never seen",
     versions({member(1, 2, "0.2.0"), member(2, 1, "")}),
     "node 2 at 10.0.0.2:7400 has not been seen yet, and may not know this "
     "kind; start it with this version of eventd first"},
  };
  for (const auto& x : rows) {
    INFO(x.what);
    auto done = x.versions.all_speak(2);
    CHECK(done.has_value() == x.refusal.empty());
    if (done)
      continue;
    // Clients repeat a request that may work once the node has connected.
    auto is_unknown = x.refusal.find("not been seen") != std::string::npos;
    CHECK(done.error() == (is_unknown ? ec::unreachable : ec::invalid_request));
    CHECK(done.error().detail == x.refusal);
  }
}

TEST_CASE("a refusal says what is new", "[actors][cluster][versions]") {
  auto old = versions({member(2, 1, "0.1.0")});
  CHECK(old.all_speak(1));
  auto done = old.all_speak(2, "the field spec.delivery.timeout");
  REQUIRE_FALSE(done);
  CHECK(done.error().detail.find("know the field spec.delivery.timeout;")
        != std::string::npos);
}

TEST_CASE("a node that is not known speaks version 1",
          "[actors][cluster][versions]") {
  auto two = versions({member(1, 2, "0.2.0"), non_member(2)});
  CHECK(two.version_of(1) == 2);
  CHECK(two.version_of(2) == 1);
  CHECK(two.version_of(9) == 1);
  CHECK(member_versions{}.version_of(1) == 1);
}

} // namespace eventd::tests
