// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/config.hpp"

#include <cstdlib>
#include <fstream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

result<command_line> parse(std::vector<const char*> flags) {
  flags.insert(flags.begin(), "eventd");
  return parse_command_line(static_cast<int>(flags.size()), flags.data());
}

/// An environment variable for the length of one test.
class variable {
public:
  variable(const char* name, const char* value) : name_(name) {
    if (const char* x = std::getenv(name))
      before_ = x;
    ::setenv(name, value, 1);
  }
  ~variable() {
    if (before_)
      ::setenv(name_, before_->c_str(), 1);
    else
      ::unsetenv(name_);
  }

private:
  const char* name_;
  std::optional<std::string> before_;
};

/// A configuration file with this text.
std::string write_file(const tests::temp_dir& dir, const std::string& text) {
  auto path = std::string{dir.path()} + "/eventd.yaml";
  std::ofstream{path} << text;
  return path;
}

} // namespace

TEST_CASE("without flags the documented defaults hold", "[runtime][config]") {
  auto x = parse({});
  REQUIRE(x.has_value());
  CHECK(x->settings.host == "127.0.0.1");
  CHECK(x->settings.port == 8080);
  CHECK(x->settings.data_dir == "./eventd-data");
  CHECK(x->settings.log_level == "info");
  CHECK_FALSE(x->settings.shards.has_value());
}

TEST_CASE("a flag beats the environment, which beats the file",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto path = write_file(dir, "data-dir: from-file\nlog-level: warn\n"
                              "shards: 4\n");
  variable data_dir{"EVENTD_DATA_DIR", "from-environment"};
  variable level{"EVENTD_LOG_LEVEL", "error"};
  auto x = parse({"--config", path.c_str(), "--data-dir", "from-flag"});
  REQUIRE(x.has_value());
  CHECK(x->settings.data_dir == "from-flag");
  CHECK(x->settings.log_level == "error");
  CHECK(x->settings.shards == 4);
}

TEST_CASE("any line end will do, and the first value counts",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto shards_in = [&](const char* text) {
    auto path = write_file(dir, text);
    auto x = parse({"--config", path.c_str()});
    return x ? std::to_string(x->settings.shards.value_or(0))
             : x.error().detail.substr(path.size());
  };
  CHECK(shards_in("# note\rlog-level: warn\rshards: 4\r") == "4");
  CHECK(shards_in("---\nshards: 4\nshards: 4\n---\n") == "4");
  CHECK(shards_in("") == "0");
  CHECK(shards_in("shards: 4\nshards: 5\n") == "4");
  CHECK(shards_in("shards: 3\n---\nshards: 4\n") == "3");
  CHECK(parse({"--config", std::string{dir.path()}.c_str()}).has_error());
}

TEST_CASE("the log's level and format may be in capitals",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto path = write_file(dir, "log-level: WARN\n");
  auto x = parse({"--config", path.c_str(), "--log-format", "JSON"});
  REQUIRE(x.has_value());
  CHECK(x->settings.log_level == "warn");
  CHECK(x->settings.log_format == "json");
}

TEST_CASE("the error of a file from a web page names the cause",
          "[runtime][config]") {
  tests::temp_dir dir;
  for (auto [text, cause] : std::vector<std::pair<const char*, const char*>>{
         {"```yaml\nshards: 4\n```\n", "Markdown"},
         {"shards: 4\n```\n", "Markdown"},
         {"log-level:\u00a0warn\nshards: 4\n", "no-break space"},
         {"shards: 4\nlog-level:\u00a0warn\n", "no-break space"},
         {"log-level:\u00a0warn\n", "no-break space"},
         {"log-level: warn\u00a0\n", "no-break space"},
         {"\u00a0shards: 4\n", "no-break space"},
       }) {
    INFO(text);
    auto x = parse({"--config", write_file(dir, text).c_str()});
    REQUIRE(x.has_error());
    CHECK(x.error().detail.find(cause) != std::string::npos);
  }
}

TEST_CASE("an unknown key of the file is refused with its line and column",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto path = write_file(dir, "shards: 4\nlisten-on: 127.0.0.1:1\n");
  auto x = parse({"--config", path.c_str()});
  REQUIRE(x.has_error());
  CHECK(x.error().code == ec::invalid_config);
  CHECK(x.error().detail.find(":2:1: unknown option 'listen-on'")
        != std::string::npos);
}

TEST_CASE("a value of the file that does not fit is refused with its place",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto path = write_file(dir, "shards: many\n");
  auto x = parse({"--config", path.c_str()});
  REQUIRE(x.has_error());
  CHECK(x.error().detail.find(":1:1: ") != std::string::npos);
}

TEST_CASE("a file that can not be read is refused", "[runtime][config]") {
  auto x = parse({"--config", "/nonexistent/eventd.yaml"});
  REQUIRE(x.has_error());
  CHECK(x.error().code == ec::invalid_config);
}

TEST_CASE("loopback may be listened on, other addresses only insecurely",
          "[runtime][config]") {
  CHECK(parse({"--listen", "127.0.0.9:0"}).has_value());
  CHECK(parse({"--listen", "[::1]:80"}).has_value());
  CHECK(parse({"--listen", "localhost:80"}).has_value());
  CHECK(parse({"--listen", "0.0.0.0:80", "--insecure"}).has_value());
  auto x = parse({"--listen", "0.0.0.0:80"});
  REQUIRE(x.has_error());
  CHECK(x.error().detail.find("--insecure") != std::string::npos);
}

TEST_CASE("an address that is none is refused by name", "[runtime][config]") {
  for (const auto* text : {"8080", ":8080", "127.0.0.1:", "127.0.0.1:x",
                           "127.0.0.1:65536", "example.org:80"}) {
    INFO(text);
    auto x = parse({"--listen", text});
    REQUIRE(x.has_error());
    CHECK(x.error().code == ec::invalid_config);
    CHECK(x.error().detail.find("--listen") != std::string::npos);
  }
}

TEST_CASE("an unknown flag and a value out of range are refused",
          "[runtime][config]") {
  CHECK(parse({"--listne", "127.0.0.1:80"}).has_error());
  CHECK(parse({"--shards", "0"}).has_error());
  CHECK(parse({"--shards", "65"}).has_error());
  CHECK(parse({"--log-level", "loud"}).has_error());
}

TEST_CASE("the flag --help shows each default and --version each library",
          "[runtime][config]") {
  auto help = parse({"--help"});
  REQUIRE((help.has_value() && help->print.has_value()));
  for (const auto* text :
       {"127.0.0.1:8080", "./eventd-data", "info", "EVENTD_LISTEN"})
    CHECK(help->print->find(text) != std::string::npos);
  auto version = parse({"--version"});
  REQUIRE((version.has_value() && version->print.has_value()));
  for (const auto* text : {"eventd ", "Beast", "RocksDB", "CAF 0.17.6",
                           "libraft 0.22.1", "OpenSSL"})
    CHECK(version->print->find(text) != std::string::npos);
}

TEST_CASE("a variable that is no option is refused and told what there is",
          "[runtime][config]") {
  variable misspelt{"EVENTD_SHARD", "4"};
  auto x = parse({});
  REQUIRE(x.has_error());
  CHECK(x.error().code == ec::invalid_config);
  CHECK(x.error().detail.find("EVENTD_SHARD: unknown variable")
        != std::string::npos);
  for (const auto* name :
       {" EVENTD_BODY_BYTES_MAX,", " EVENTD_NODE_ID,", " EVENTD_SHARDS"})
    CHECK(x.error().detail.find(name) != std::string::npos);
}

TEST_CASE("a variable that only resembles one of others is refused",
          "[runtime][config]") {
  for (const auto* name : {"EVENTD_", "EVENTD_SERVERS", "EVENTD_PORTS",
                           "EVENTD_PORT_NUMBER", "EVENTD_SERVICES"}) {
    INFO(name);
    variable set{name, ""};
    CHECK(parse({}).has_error());
  }
  CHECK(parse({}).has_value());
}

TEST_CASE(
  "variables of other programs, of tests and of Kubernetes are let pass",
  "[runtime][config]") {
  for (const auto* name :
       {"EVENTD_SERVER", "EVENTD_LOG_FILE", "EVENTD_BIN_DIR",
        "EVENTD_WITHOUT_ROOT", "EVENTD_SERVICE_HOST", "EVENTD_SERVICE_PORT",
        "EVENTD_SERVICE_PORT_HTTP", "EVENTD_PORT", "EVENTD_PORT_8080_TCP",
        "EVENTD_PORT_8080_TCP_PORT", "EVENTD_PORT_8080_TCP_ADDR", "EVENTS",
        "eventd_shard"}) {
    INFO(name);
    variable set{name, "x"};
    CHECK(parse({}).has_value());
  }
}

TEST_CASE("a node's cluster comes from flags, environment and file alike",
          "[runtime][config]") {
  tests::temp_dir dir;
  auto path = write_file(dir, "cluster-listen: 127.0.0.1:7001\n"
                              "heartbeat-ms: 50\nelection-timeout-ms: 300\n");
  variable peers{"EVENTD_PEERS", "1=127.0.0.1:7001,2=[::1]:7002"};
  variable beat{"EVENTD_HEARTBEAT_MS", "60"};
  auto x = parse({"--config", path.c_str(), "--node-id", "1"});
  REQUIRE(x.has_value());
  REQUIRE(x->settings.cluster.has_value());
  const auto& cluster = *x->settings.cluster;
  CHECK(cluster.node_id == 1);
  CHECK(cluster.listen == "127.0.0.1:7001");
  REQUIRE(cluster.peers.size() == 1);
  CHECK(cluster.peers[0].node == 2);
  CHECK(cluster.peers[0].host == "::1");
  CHECK(cluster.peers[0].port == 7002);
  CHECK(cluster.heartbeat_ms == 60);
  CHECK(cluster.election_ms == 300);
}

TEST_CASE("a cluster's numbers out of range are refused by their flag",
          "[runtime][config]") {
  CHECK_FALSE(parse({})->settings.cluster.has_value());
  for (auto [flag, value] : std::vector<std::pair<const char*, const char*>>{
         {"--node-id", "0"},
         {"--node-id", "65536"},
         {"--node-id", "-1"},
         {"--election-timeout-ms", "99"},
         {"--election-timeout-ms", "60001"},
         {"--heartbeat-ms", "9"}}) {
    INFO(flag << ' ' << value);
    auto x = parse({"--cluster-listen", "127.0.0.1:7001", flag, value});
    REQUIRE(x.has_error());
    CHECK(x.error().code == ec::invalid_config);
    CHECK(x.error().detail.find(flag) != std::string::npos);
  }
}

TEST_CASE("AMQP is off, and open to others only with TLS or --insecure",
          "[runtime][config][amqp]") {
  CHECK(parse({}).value().settings.amqp_listen.empty());
  const auto* listen = "--amqp-listen=127.0.0.1:5673";
  CHECK(parse({listen, "--amqp-no-copies", "a*"}).has_value());
  CHECK_FALSE(parse({listen, "--amqp-no-copies", "*a"}).has_value());
  auto x = parse({"--amqp-listen", "127.0.0.1:5673"}).value().settings;
  CHECK(x.amqp_host == "127.0.0.1");
  CHECK(x.amqp_port == 5673);
  for (const auto* flag : {"--tls", "--insecure"})
    CHECK(parse({"--amqp-listen", "0.0.0.0:5673", flag}).has_value());
  for (const auto* bad : {"0.0.0.0:5673", "127.0.0.1", "127.0.0.1:65536"})
    CHECK(parse({"--amqp-listen", bad}).error().detail.find("amqp-listen")
          != std::string::npos);
}

TEST_CASE("passwords cross the network without TLS only by choice",
          "[runtime][config][amqp]") {
  const auto* plain = "--amqp-plain-listen=0.0.0.0:5673";
  const auto* management = "--amqp-management-listen=0.0.0.0:15673";
  CHECK(parse({plain}).value().settings.amqp_plain_port == 5673);
  CHECK_FALSE(parse({management}).has_value());
  for (const auto* flag : {plain, "--tls", "--insecure"})
    CHECK(parse({management, flag}).has_value());
}

TEST_CASE("the operator chooses when a node erases", "[runtime][config]") {
  CHECK(parse({})->settings.reclaim.times.interval_ms
        == actors::erasure_times{}.interval_ms);
  CHECK(parse({"--reclaim-interval", "0"})->settings.reclaim.times.interval_ms
        == 0);
  CHECK(
    parse({"--reclaim-interval", "1m30s"})->settings.reclaim.times.interval_ms
    == 90'000);
  CHECK(parse({"--reclaim-at", "01:05"})->settings.reclaim.times.time_of_day_ms
        == 3'900'000);
  for (const auto* wrong : {"5", "5ms", "daily"})
    CHECK(parse({"--reclaim-interval", wrong}).error().field
          == "reclaim-interval");
  for (const auto* wrong : {"3", "24:00", "3:60", "3:5", "03:00:00"})
    CHECK(parse({"--reclaim-at", wrong}).error().field == "reclaim-at");
  CHECK_FALSE(
    parse({"--reclaim-at", "03:00", "--reclaim-interval", "0"}).has_value());
}
