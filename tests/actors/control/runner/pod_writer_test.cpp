// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/pod_writer.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

namespace {

/// Returns all changes that are due, as "name=document ".
std::string pod_changes(pod_writer& x) {
  std::string made;
  while (auto change = x.next()) {
    made += change->name + '=' + change->document + ' ';
    x.finish(*change, true);
  }
  return made;
}

} // namespace

TEST_CASE("Pods are written once, and those of an earlier start go last",
          "[pod_writer]") {
  pod_writer x;
  x.saw("a");
  x.want({{"b", "1"}});
  CHECK(pod_changes(x) == "b=1 a= ");
  x.saw("b");
  CHECK(pod_changes(x).empty());
}

TEST_CASE("new Pods do not keep old ones from going", "[pod_writer]") {
  pod_writer x;
  for (const auto* name : {"a", "b", "c"})
    x.saw(name);
  x.want({{"d", "1"}, {"e", "1"}});
  CHECK(pod_changes(x) == "d=1 a= e=1 b= c= ");
}

TEST_CASE("a Pod that a user has deleted does not come back", "[pod_writer]") {
  pod_writer x;
  x.want({{"a", "1"}});
  auto open = x.next();
  CHECK(!x.next());
  x.saw_deletion("a");
  x.finish(open.value(), true); // This write has created it again.
  x.want({{"a", "2"}});
  CHECK(pod_changes(x).empty());
  x.want({});
  CHECK(pod_changes(x) == "a= ");
}

TEST_CASE("a write of a Pod that has failed is repeated", "[pod_writer]") {
  pod_writer x;
  x.want({{"a", "1"}});
  x.finish(x.next().value(), false);
  CHECK(pod_changes(x) == "a=1 ");
}
