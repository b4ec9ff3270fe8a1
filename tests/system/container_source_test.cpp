// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/system/node.hpp"

/// ContainerSources with real programs: the examples of the documentation.
namespace eventd::tests {

namespace {

namespace json = boost::json;

const std::string examples = EVENTD_SAMPLES_DIR;
const std::string sources
  = "/apis/sources.knative.dev/v1/namespaces/test/containersources";

/// A ContainerSource that runs a command and sends to the channel test/events.
tools::http_request source_of(const json::array& command) {
  json::object container{{"command", command}};
  json::object spec{
    {"template", {{"spec", {{"containers", json::array{container}}}}}},
    {"ceOverrides", {{"extensions", {{"team", "blue"}}}}},
    {"sink",
     {{"ref",
       {{"apiVersion", "messaging.knative.dev/v1"},
        {"kind", "Channel"},
        {"name", "events"}}}}}};
  json::object body{{"apiVersion", "sources.knative.dev/v1"},
                    {"kind", "ContainerSource"},
                    {"metadata", {{"name", "example"}, {"namespace", "test"}}},
                    {"spec", spec}};
  return {"POST",
          sources,
          {{"Content-Type", "application/json"}},
          json::serialize(body)};
}

/// A node with the channel, on which a ContainerSource was created.
struct program_node {
  program_node(const std::string& folder, const json::array& command)
    : node({"--program-dir", folder}) {
    node.create_channel("test/events");
    REQUIRE(node.send(source_of(command)).status == 201);
  }

  void await_events(size_t count) const {
    auto came = eventually(
      [&] { return node.read_all("test/events").size() >= count; });
    INFO(status());
    REQUIRE(came);
  }

  /// Returns the whole object as JSON, with its status.
  std::string status() const { return node.get(sources + "/example").body; }

  void await_status(const std::string& text) const {
    auto came = eventually([&] { return status().find(text) != text.npos; });
    INFO("waits for: " << text << '\n' << status());
    CHECK(came);
  }

  eventd_node node;
};

/// Returns the processes whose command line ends with these words.
std::vector<pid_t> processes_of(const std::string& words) {
  std::vector<pid_t> found;
  std::error_code gone;
  for (const auto& x : std::filesystem::directory_iterator{"/proc", gone}) {
    auto line = file_text(x.path() / "cmdline");
    for (auto& c : line)
      c = c == '\0' ? ' ' : c;
    if (line.ends_with(words + ' '))
      found.push_back(std::stoi(x.path().filename()));
  }
  return found;
}

} // namespace

TEST_CASE("the example programs send events with what the source adds",
          "[container_source]") {
  auto name = GENERATE("load.py", "memory.mjs", "disk.sh");
  INFO(name);
  program_node x{examples, {examples + '/' + name, "0.05"}};
  x.await_events(3);
  for (const auto& event : x.node.read_all("test/events")) {
    CHECK(text_at(event.line, "/type").starts_with("com.example."));
    CHECK(text_at(event.line, "/team") == "blue");
  }
}

TEST_CASE("a program is started again when it or its node was killed",
          "[container_source]") {
  auto pace = "0.05" + std::to_string(::getpid()); // To tell it from others.
  program_node x{examples, {examples + "/load.py", pace}};
  x.await_events(1);
  auto words = "load.py " + pace;
  auto first = processes_of(words);
  REQUIRE(first.size() == 1);

  ::kill(first.front(), SIGKILL);
  x.await_events(x.node.read_all("test/events").size() + 3);
  x.await_status("killed by signal 9");
  auto second = processes_of(words);
  REQUIRE(second.size() == 1);
  CHECK(second != first);

  x.node.kill();
  CHECK(eventually([&] { return processes_of(words).empty(); }));
  x.node.start();
  x.await_events(x.node.read_all("test/events").size() + 3);
  CHECK(processes_of(words).size() == 1);

  REQUIRE(x.node.send({"DELETE", sources + "/example"}).status == 200);
  CHECK(eventually([&] { return processes_of(words).empty(); }));
}

TEST_CASE("what a program says before it fails is in the status",
          "[container_source]") {
  temp_dir folder;
  auto path = folder / "broken";
  std::ofstream{path} << "#!/bin/sh\necho 'no such city: Atlantis'\nexit 3\n";
  std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  program_node x{folder.path(), {path}};
  x.await_status("exit code 3; no such city: Atlantis");
}

TEST_CASE("a program outside of the allowed folders is not run",
          "[container_source]") {
  temp_dir folder;
  program_node x{folder.path(), {"/usr/bin/touch", folder / "made"}};
  x.await_status("is not in a --program-dir");
  CHECK(!std::filesystem::exists(folder / "made"));
}

} // namespace eventd::tests
