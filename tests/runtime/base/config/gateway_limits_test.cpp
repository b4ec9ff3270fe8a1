// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/gateway_limits.hpp"

#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/config/config.hpp"
#include "storage/model/ascii.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

result<command_line> parse_limits(const std::vector<std::string>& flags) {
  std::vector<const char*> words{"eventd"};
  for (const auto& flag : flags)
    words.push_back(flag.c_str());
  return parse_command_line(static_cast<int>(words.size()), words.data());
}

struct row {
  const char* name;
  uint64_t usual;
  uint64_t min;
  uint64_t max;
  uint64_t (*value)(const gateway_limits&);
};

const std::vector<row> options{
  {"header-bytes-max", 16'384, 1'024, 65'536,
   [](const gateway_limits& x) { return x.header.bytes_max; }},
  {"header-fields-max", 100, 10, 1'000,
   [](const gateway_limits& x) { return x.header.fields_max; }},
  {"body-bytes-max", 1'048'576, 1, 16'777'216,
   [](const gateway_limits& x) { return x.body_bytes_max; }},
  {"batch-events-max", 1'000, 1, 10'000,
   [](const gateway_limits& x) { return x.batch_events_max; }},
  {"json-depth-max", 64, 1, 64,
   [](const gateway_limits& x) { return x.json_depth_max; }},
  {"connections-max", 0, 0, 1'000'000,
   [](const gateway_limits& x) { return x.connections_max; }},
  {"connections-per-address-max", 256, 1, 1'000'000,
   [](const gateway_limits& x) { return x.connections_per_address_max; }},
  {"header-timeout", 10, 2, 300,
   [](const gateway_limits& x) { return x.header_timeout_s; }},
  {"body-bytes-per-second-min", 1'024, 1, 1'048'576,
   [](const gateway_limits& x) { return x.body_bytes_per_s_min; }},
  {"shutdown-delay", 7, 0, 600,
   [](const gateway_limits& x) { return x.shutdown_delay_s; }},
  {"idle-timeout", 75, 1, 3'600,
   [](const gateway_limits& x) { return x.idle_timeout_s; }}};

std::string flag_of(const row& x) {
  return std::string{"--"} + x.name;
}

/// The line of `--help` that tells of the flag, with those that go on.
std::string help_of(const std::string& page, const std::string& flag) {
  auto at = page.find("\n  " + flag + " ");
  REQUIRE(at != std::string::npos);
  return page.substr(at, page.find("\n  --", at + 1) - at);
}

} // namespace

TEST_CASE("each limit of clients has the default of the contract, and --help "
          "shows it",
          "[runtime][config]") {
  auto usual = parse_limits({});
  auto help = parse_limits({"--help"});
  REQUIRE(usual.has_value());
  REQUIRE((help.has_value() && help->print.has_value()));
  for (const auto& x : options) {
    INFO(x.name);
    CHECK(x.value(usual->settings.bounds) == x.usual);
    auto text = help_of(*help->print, flag_of(x));
    auto value = std::to_string(x.usual);
    CHECK(text.find("[default: " + value + ']') != std::string::npos);
  }
}

TEST_CASE("each limit of clients may be set to its ends and no further",
          "[runtime][config]") {
  for (const auto& x : options) {
    INFO(x.name);
    for (auto value : {x.min, x.max}) {
      auto set = parse_limits({flag_of(x), std::to_string(value)});
      REQUIRE(set.has_value());
      CHECK(x.value(set->settings.bounds) == value);
    }
    std::vector<std::string> wrong{std::to_string(x.max + 1), "-1", "many", ""};
    if (x.min > 0)
      wrong.push_back(std::to_string(x.min - 1));
    for (const auto& value : wrong) {
      auto set = parse_limits({flag_of(x) + "=" + value});
      INFO(value);
      REQUIRE(set.has_error());
      CHECK(set.error().code == ec::invalid_config);
      CHECK(set.error().detail.find(flag_of(x)) != std::string::npos);
    }
  }
}

TEST_CASE("each limit of clients comes from its variable and from the file",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto path = std::string{dir.path()} + "/eventd.yaml";
  for (const auto& x : options) {
    INFO(x.name);
    auto value = x.max - 1;
    std::ofstream{path} << x.name << ": " << value << "\n";
    auto of_file = parse_limits({"--config", path});
    REQUIRE(of_file.has_value());
    CHECK(x.value(of_file->settings.bounds) == value);
    std::ofstream{path} << x.name << ": " << x.max + 1 << "\n";
    auto wrong = parse_limits({"--config", path});
    REQUIRE(wrong.has_error());
    CHECK(wrong.error().detail.find(":1:1: " + flag_of(x))
          != std::string::npos);
    std::string variable = "EVENTD_";
    for (const char* c = x.name; *c != '\0'; ++c)
      variable += *c == '-' ? '_' : eventd::ascii::upper(*c);
    ::setenv(variable.c_str(), std::to_string(value).c_str(), 1);
    auto of_variable = parse_limits({});
    ::unsetenv(variable.c_str());
    REQUIRE(of_variable.has_value());
    CHECK(x.value(of_variable->settings.bounds) == value);
  }
}

TEST_CASE("a size may have a unit, and a time with one is refused with the "
          "number to write",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto path = std::string{dir.path()} + "/eventd.yaml";
  std::ofstream{path} << "body-bytes-max: 2 MiB\n";
  auto of_file = parse_limits({"--config", path, "--header-bytes-max", "8Ki"});
  REQUIRE(of_file.has_value());
  CHECK(of_file->settings.bounds.body_bytes_max == 2'097'152);
  CHECK(of_file->settings.bounds.header.bytes_max == 8'192);
  CHECK(parse_limits({"--body-bytes-max", "17 MiB"}).has_error());
  CHECK(parse_limits({"--batch-events-max", "1k"}).has_error());
  for (const char* flag : {"--header-timeout", "--idle-timeout"}) {
    auto refused = parse_limits({flag, "10s"});
    REQUIRE(refused.has_error());
    CHECK(refused.error().detail
          == std::string{flag}
               + ": '10s' must be a number of seconds: write 10");
  }
}

TEST_CASE("a node needs 512 MiB, and its threads follow cores and memory",
          "[runtime][config]") {
  for (std::string size : {"512Mi", "0.5Gi", "536870912"})
    CHECK(
      parse_limits({"--memory-bytes-max=" + size})->settings.memory_bytes_max
      == 512U << 20);
  CHECK(parse_limits({"--memory-bytes-max=0"})->settings.memory_bytes_max
        == usable_memory());
  CHECK(parse_limits({})->settings.memory_bytes_max == usable_memory());
  for (std::string wrong : {"511Mi", "512M", "-1", "much", "nan", "1.5.5Gi"}) {
    auto set = parse_limits({"--memory-bytes-max=" + wrong});
    REQUIRE(set.has_error());
    CHECK(set.error().detail.find("at least 512Mi") != std::string::npos);
  }
  auto threads = [](size_t cores, uint64_t mib) {
    auto [readers, flushes] = disk_threads_for(cores, mib << 20);
    return std::vector{readers, flushes};
  };
  CHECK(threads(1, 65'536) == std::vector{2U, 1U});
  CHECK(threads(16, 65'536) == std::vector{8U, 4U});
  CHECK(threads(128, 65'536) == std::vector{16U, 4U});
  CHECK(threads(128, 512) == std::vector{2U, 1U});
}
