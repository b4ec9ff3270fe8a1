// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/container_command.hpp"

#include <algorithm>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

namespace eventd::runtime {

using actors::run_program;

namespace {

result<container_command> command_for(const run_program& x, bool is_podman) {
  return make_container_command(
    x, {{is_podman}, "node", "name", "/private", 40'000, 1 << 26});
}

} // namespace

TEST_CASE("a manifest's words follow the image, and its values are in files",
          "[source][container]") {
  run_program x{{"--privileged", "-v"}, {"LD_PRELOAD=hidden"}, "/a b", 0};
  x.image = "bash:5";
  x.arguments = {"--network=host"};
  x.port = 80;
  for (auto is_podman : {true, false}) {
    auto made = command_for(x, is_podman);
    REQUIRE(made);
    const auto& words = made->create;
    auto has = [&](const char* y) { return std::ranges::count(words, y) == 1; };
    CHECK(std::vector(words.end() - 4, words.end())
          == std::vector<std::string>{"--", "docker.io/library/bash:5", "-v",
                                      "--network=host"});
    CHECK(has(is_podman ? R"(--entrypoint=["--privileged"])"
                        : "--entrypoint=--privileged"));
    CHECK(has("--publish=127.0.0.1:40000:80"));
    CHECK(has("--add-host=host.containers.internal:host-gateway") != is_podman);
    CHECK(made->files.at(0).content == "LD_PRELOAD=hidden\n");
    for (const auto& word : words)
      CHECK(word.find("hidden") == word.npos);
  }
}

TEST_CASE("text that a runtime could take for something else is refused",
          "[source][container]") {
  void (*const changes[])(run_program&){
    [](run_program& x) { x.image = "--privileged"; },
    [](run_program& x) { x.image = "dir:/etc"; },
    [](run_program& x) { x.environment = {"HOME"}; },
    [](run_program& x) { x.environment = {"AWS*="}; },
    [](run_program& x) { x.environment = {"A,type=mount=\n"}; },
    [](run_program& x) { x.environment = {"A=\xff"}; },
    [](run_program& x) { x.environment.assign(17, "A=\n"); },
    [](run_program& x) { x.user = "-1"; },
    [](run_program& x) { x.folder = "relative"; },
    [](run_program& x) { x.files.push_back({"/a:/b", ""}); },
    [](run_program& x) { x.files.push_back({"/../a", ""}); },
    [](run_program& x) { x.files.push_back({"/proc/a", ""}); },
  };
  run_program good;
  good.image = "bash";
  good.environment = {"KEY=one\ntwo"};
  CHECK(command_for(good, true));
  CHECK(command_for(good, false).error().detail.find("mount it as a file")
        != std::string::npos);
  for (const auto& change : changes) {
    INFO(&change - changes);
    auto x = good;
    change(x);
    CHECK(command_for(x, true).error() == ec::invalid_request);
  }
}

TEST_CASE("the network and the limits follow from what the runtime offers",
          "[source][container]") {
  const struct {
    const char* version = "";
    const char* info = "";
    const char* network = "";
    bool has_limits = true;
  } rows[]{
    {"podman version 4.3.1",
     "limits [] rootless=true slirp=/usr/bin/slirp4netns",
     "slirp4netns:allow_host_loopback=false", false},
    {"podman version 5.4.2",
     "limits [memory pids] rootless=true slirp=", "pasta:--no-map-gw"},
    {"podman version 6.0.0", "limits [memory pids] rootless=true",
     "pasta:--no-map-gw"},
    {"podman version 6.0.0", "limits [memory pids] rootless=false", "bridge"},
    {"Docker version 20.10", "limits [ ]\nWARNING: No memory limit support",
     "bridge", false},
  };
  run_program x;
  x.image = "bash";
  for (const auto& row : rows) {
    INFO(row.version << ": " << row.info);
    auto words = make_container_command(x, {facts_of(row.version, row.info),
                                            "node", "name", "/private", 0, 7})
                   .value()
                   .create;
    CHECK(std::ranges::count(words, std::string{"--network="} + row.network)
          == 1);
    CHECK((std::ranges::count(words, "--memory=7") == 1) == row.has_limits);
  }
  CHECK(facts_format("podman version 6.0.0").find("Slirp")
        == std::string::npos);
}

} // namespace eventd::runtime
