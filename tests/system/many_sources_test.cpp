// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <chrono>
#include <cstdint>
#include <string>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/system/node.hpp"

/// What many idle sources cost.
namespace eventd::tests {

namespace {

namespace json = boost::json;

constexpr size_t crowd = 1'000;

const std::string crowd_path
  = "/apis/sources.knative.dev/v1/namespaces/test/pingsources";

/// A schedule that has no tick within the next months.
std::string far_schedule() {
  using namespace std::chrono;
  year_month_day today{floor<days>(system_clock::now())};
  return "0 0 1 " + std::to_string((unsigned{today.month()} + 5) % 12 + 1)
         + " *";
}

/// Returns the manifests of some PingSources as one YAML file.
std::string manifests_of(size_t first, size_t count) {
  std::string out;
  for (size_t i = first; i < first + count; ++i) {
    json::object ref{{"apiVersion", "messaging.knative.dev/v1"},
                     {"kind", "Channel"},
                     {"name", "crowd"}};
    json::object source{
      {"apiVersion", "sources.knative.dev/v1"},
      {"kind", "PingSource"},
      {"metadata",
       {{"name", "ping-" + std::to_string(i)}, {"namespace", "test"}}},
      {"spec", {{"schedule", far_schedule()}, {"sink", {{"ref", ref}}}}}};
    out += "---\n" + json::serialize(source) + '\n';
  }
  return out;
}

/// Runs an eventctl command on all sources. It takes a hundred at a time, so
/// that each run ends in time on a busy machine.
void with_crowd(const eventd_node& node, const std::string& verb) {
  constexpr size_t part = 100;
  for (size_t i = 0; i < crowd; i += part) {
    auto done = eventctl(node, {verb, "-f", "-"}, manifests_of(i, part));
    INFO(done.err);
    REQUIRE(done.code == 0);
  }
}

/// Asks for one source. A list of all would itself take a megabyte or two of
/// the node's memory.
bool is_source_ready(const eventd_node& node, size_t number) {
  auto path = crowd_path + "/ping-" + std::to_string(number);
  auto source = json::parse(node.get(path).body);
  boost::system::error_code missing;
  if (const auto* all = source.find_pointer("/status/conditions", missing))
    for (const auto& x : all->as_array())
      if (x.at("type") == "Ready")
        return x.at("status") == "True";
  return false;
}

} // namespace

TEST_CASE("1 000 sources share the threads and files of a node, and little "
          "memory",
          "[system][source]") {
  // Runs of one build differ, from 22 200 to 23 200.
  constexpr uint64_t bytes_a_source_max = 24'600;
  eventd_node node;
  node.create_channel("test/crowd");
  auto& running = node.running();
  auto threads = running.threads();
  auto files = running.files_open();
  // The first sources also fill the node's caches and the allocator's.
  auto warm_up = manifests_of(crowd, 200);
  REQUIRE(eventctl(node, {"apply", "-f", "-"}, warm_up).code == 0);
  REQUIRE(eventually([&] { return is_source_ready(node, crowd + 199); }));
  auto memory = running.data_bytes();
  with_crowd(node, "apply");
  for (size_t i = 0; i < crowd; ++i)
    REQUIRE(eventually([&] { return is_source_ready(node, i); }));
  CHECK(running.threads() <= threads); // An idle one may have ended.
  // A connection of the test may still be open, and the log grows by files.
  CHECK(running.files_open() < files + 20);
  auto grown = running.data_bytes() - memory;
  INFO("grown by " << grown / crowd << " bytes a source");
  CHECK((is_sanitized || grown < crowd * bytes_a_source_max));
  with_crowd(node, "delete");
  REQUIRE(eventctl(node, {"delete", "-f", "-"}, warm_up).code == 0);
  CHECK(eventually([&] {
    return json::parse(node.get(crowd_path).body).at("items") == json::array{};
  }));
}

} // namespace eventd::tests
