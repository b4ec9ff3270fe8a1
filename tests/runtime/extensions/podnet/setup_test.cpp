// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/podnet/setup.hpp"

#include <array>
#include <filesystem>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/extensions/program/program_world.hpp"

namespace eventd::runtime {

TEST_CASE("the setup of a container's network leaves the machine's alone",
          "[container]") {
  tests::program_world world;
  auto folder = world.files.root + '/' + std::string(200, 'x');
  std::filesystem::create_directory(folder);
  setup_inbox inbox;
  REQUIRE(inbox.open(folder));
  CHECK(inbox.take().error() == ec::not_ready);
  std::array<std::string, 3> words{"shop", "resolv.conf", "self"};
  auto before = std::filesystem::current_path();
  std::filesystem::current_path(folder);
  CHECK(set_up_pod_network(
          std::array{words[0].data(), words[1].data(), words[2].data()})
        == 0);
  std::filesystem::current_path(before);
  CHECK(inbox.take().error().detail == "it has no network of its own");
}

} // namespace eventd::runtime
