// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/system/cluster.hpp"

/// A node reads files and logs, and is killed meanwhile.
namespace eventd::tests {

namespace {

using namespace std::chrono_literals;
namespace json = boost::json;
namespace fs = std::filesystem;

const std::string files_channel = "test/files";
const std::string sources_path
  = "/apis/eventd.dev/v1/namespaces/test/filesources";

struct file_world {
  void create_source(json::object spec) {
    spec.emplace("directory", in.path());
    spec["sink"] = {{"ref",
                     {{"apiVersion", "messaging.knative.dev/v1"},
                      {"kind", "Channel"},
                      {"name", "files"}}}};
    json::object body{{"apiVersion", "eventd.dev/v1"},
                      {"kind", "FileSource"},
                      {"metadata", {{"name", "in"}, {"namespace", "test"}}},
                      {"spec", std::move(spec)}};
    auto made = node.send({"POST",
                           sources_path,
                           {{"Content-Type", "application/json"}},
                           json::serialize(body)});
    INFO(made.body);
    REQUIRE(made.status == 201);
  }

  /// Waits for `count` events, and returns one field of each stored event.
  std::vector<std::string> stored(size_t count, const std::string& pointer) {
    std::vector<stored_event> events;
    eventually([&] {
      events = node.read_all(files_channel);
      return events.size() >= count;
    });
    std::vector<std::string> values;
    values.reserve(events.size());
    for (const auto& x : events)
      values.push_back(text_at(x.line, pointer));
    return values;
  }

  /// Returns how many events are stored.
  uint64_t end() const {
    auto page = node.get("/v1/namespaces/test/channels/files/events?limit=1");
    REQUIRE(page.status == 200);
    return std::stoull(std::string{page.header("Eventd-End-Offset")});
  }

  temp_dir in;
  eventd_node node{{"--file-dir", in.path()}};
};

/// Writes numbered lines to a log, which gets a new file now and then.
class log_writer {
public:
  static constexpr size_t file_lines = 4'000;

  explicit log_writer(const temp_dir& in)
    : in_(in), thread_([this] { run(); }) {}
  ~log_writer() { stop(); }

  size_t lines() const { return n_lines_; }

  /// Returns how many lines it has written.
  size_t stop() {
    ends_ = true;
    if (thread_.joinable())
      thread_.join();
    return n_lines_;
  }

private:
  void run() {
    std::ofstream log{in_ / "app.log"};
    for (auto n_files = 0; !ends_;) {
      for (auto i = 0; i < 20; ++i)
        log << "line " << n_lines_++ << '\n';
      log.flush();
      std::this_thread::sleep_for(5ms);
      if (n_lines_ % file_lines != 0)
        continue;
      fs::rename(in_ / "app.log",
                 in_ / ("app.log." + std::to_string(++n_files)));
      log << "line " << n_lines_++ << '\n'; // A writer notices a rotation late.
      for (auto i = 0; i < 19; ++i)
        log << "line " << n_lines_++ << '\n';
      log.close();
      log.open(in_ / "app.log");
    }
  }

  const temp_dir& in_;
  std::atomic<bool> ends_ = false;
  std::atomic<size_t> n_lines_ = 0;
  std::thread thread_;
};

} // namespace

TEST_CASE("no line of a log is missed or doubled while its node dies",
          "[system][source][files]") {
  file_world world;
  world.node.create_channel(files_channel);
  log_writer writer{world.in};
  world.create_source({{"mode", "Lines"}, {"pattern", "app.log*"}});
  for (size_t rotations : {0U, 1U, 2U}) {
    auto written = writer.lines();
    REQUIRE(eventually([&] { return world.end() > written; }));
    world.node.kill();
    auto wanted = writer.lines() + rotations * log_writer::file_lines;
    REQUIRE(eventually([&] { return writer.lines() >= wanted; }));
    world.node.start();
  }
  auto count = writer.stop();
  auto lines = world.stored(count, "/data");
  std::this_thread::sleep_for(500ms); // For lines that should not come.
  CHECK(world.node.read_all(files_channel).size() == count);
  REQUIRE(lines.size() == count);
  size_t n_wrong = 0;
  for (size_t i = 0; i < count; ++i)
    n_wrong += lines[i] == "line " + std::to_string(i) ? 0 : 1;
  CHECK(n_wrong == 0);
}

TEST_CASE("a file that arrives while no node runs is announced, and once",
          "[system][source][files]") {
  file_world world;
  world.node.create_channel(files_channel);
  world.create_source(
    {{"content", true}, {"contentType", "text/plain"}, {"settle", "PT0.2S"}});
  temp_dir drafts; // A file that stays empty for 0.2 s would be announced.
  auto write = [&](const std::string& name) {
    std::ofstream{drafts / name} << "this is " + name;
    fs::rename(drafts / name, world.in / name);
  };
  write("a");
  CHECK(world.stored(1, "/data") == std::vector<std::string>{"this is a"});
  world.node.kill();
  write("b");
  world.node.start();
  write("c");
  CHECK(world.stored(3, "/subject").size() == 3);
  CHECK(world.stored(3, "/sha256").at(0)
        == "46c17b9343c831a64e97aaae71cec335861dd4e2e3b78418a9d18ca32084170e");
  std::this_thread::sleep_for(500ms);
  CHECK(world.node.read_all(files_channel).size() == 3);
}

TEST_CASE("a FileSource may read no directory that the configuration does not "
          "name",
          "[system][source][files]") {
  file_world world;
  temp_dir other;
  world.node.create_channel(files_channel);
  world.create_source({{"directory", other.path()}});
  std::string shown;
  // The statistics have the error before the condition is stored.
  auto is_refused = eventually([&] {
    shown = world.node.get(sources_path + "/in").body;
    return shown.find("see --file-dir") != std::string::npos
           && text_at(shown, "/status/conditions/1/status") == "False";
  });
  INFO(shown);
  CHECK(is_refused);
}

} // namespace eventd::tests
