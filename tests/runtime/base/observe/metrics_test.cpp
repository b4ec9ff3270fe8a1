// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/observe/metrics.hpp"

#include <algorithm>
#include <set>

#include <catch2/catch_test_macros.hpp>

#include "storage/model/limits.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

std::string line(const std::string& page, const std::string& begin) {
  auto at = page.find("\n" + begin);
  if (at == std::string::npos)
    return {};
  return page.substr(at + 1, page.find('\n', at + 1) - at - 1);
}

} // namespace

TEST_CASE("a histogram's buckets count up and end with all",
          "[observe][metrics]") {
  publish_stats publishes;
  actors::node_stats stats;
  stats.fsync_duration.record(100);        // 0.0001 s
  stats.fsync_duration.record(2'400);      // up to 0.0025 s
  stats.fsync_duration.record(40'000'000); // beyond the last
  auto page = render_metrics({"1", publishes, stats});
  std::string name = "eventd_log_fsync_duration_seconds";
  CHECK(line(page, name + "_bucket{le=\"0.0001\"}").ends_with(" 1"));
  CHECK(line(page, name + "_bucket{le=\"0.001\"}").ends_with(" 1"));
  CHECK(line(page, name + "_bucket{le=\"0.0025\"}").ends_with(" 2"));
  CHECK(line(page, name + "_bucket{le=\"30\"}").ends_with(" 2"));
  CHECK(line(page, name + "_bucket{le=\"+Inf\"}").ends_with(" 3"));
  CHECK(line(page, name + "_sum") == name + "_sum 40.0025");
  CHECK(line(page, name + "_count") == name + "_count 3");
}

TEST_CASE("every sample stands under its HELP and TYPE", "[observe][metrics]") {
  publish_stats publishes;
  auto orders = publishes.of("prod/orders");
  orders->count(202);
  actors::node_stats stats;
  auto page = render_metrics({"1", publishes, stats});
  std::set<std::string> typed;
  size_t samples = 0;
  for (size_t at = 0; at < page.size();) {
    auto end = page.find('\n', at);
    auto text = page.substr(at, end - at);
    at = end + 1;
    if (text.starts_with("# TYPE ")) {
      auto name = text.substr(7, text.find(' ', 7) - 7);
      CHECK(typed.insert(name).second); // Never twice.
      if (text.ends_with(" counter"))
        CHECK(name.ends_with("_total"));
    } else if (!text.starts_with("#")) {
      auto name = text.substr(0, text.find_first_of("{ "));
      for (std::string suffix : {"_bucket", "_sum", "_count"})
        if (name.ends_with("seconds" + suffix))
          name.resize(name.size() - suffix.size());
      INFO(text);
      CHECK(typed.contains(name));
      ++samples;
    }
  }
  CHECK(samples > 30);
}

TEST_CASE("publish requests are counted by channel and status",
          "[observe][metrics]") {
  publish_stats publishes;
  auto orders = publishes.of("prod/orders");
  orders->count(202);
  orders->count(202);
  orders->count(429);
  orders->count(599); // Not listed: as 500.
  CHECK(publishes.of("prod/orders") == orders);
  actors::node_stats stats;
  auto page = render_metrics({"1", publishes, stats});
  auto of = [&](const char* code) {
    return line(page, "eventd_publish_total{channel=\"prod/orders\",code=\""
                        + std::string{code} + "\"}");
  };
  CHECK(of("202").ends_with(" 2"));
  CHECK(of("429").ends_with(" 1"));
  CHECK(of("500").ends_with(" 1"));
  CHECK(of("404").empty());
}

TEST_CASE("past the cap channels are counted together as other",
          "[observe][metrics]") {
  publish_stats publishes;
  std::vector<std::shared_ptr<channel_publishes>> kept(
    limits::metric_channels_max);
  for (size_t i = 0; i < kept.size(); ++i)
    kept[i] = publishes.of("n/c" + std::to_string(i));
  auto beyond = publishes.of("n/one-more");
  CHECK(beyond == publishes.of("n/another"));
  CHECK(beyond != publishes.of("n/c0"));
  beyond->count(202);
  CHECK(publishes.snapshot().size() == limits::metric_channels_max + 1);
  actors::node_stats stats;
  auto page = render_metrics({"1", publishes, stats});
  CHECK(line(page, "eventd_publish_total{channel=\"other\",code=\"202\"}")
          .ends_with(" 1"));
  kept.pop_back(); // A deleted channel leaves its place to a new one.
  CHECK(publishes.snapshot().size() == limits::metric_channels_max);
  CHECK(publishes.of("n/new") != beyond);
}

TEST_CASE("labels are escaped and subscriptions show their lag",
          "[observe][metrics]") {
  CHECK(escape_label("a\"b\\c\nd") == "a\\\"b\\\\c\\nd");
  publish_stats publishes;
  actors::node_stats stats;
  stats.deliveries = 5;
  stats.deliveries_failed = 2;
  metrics_input input{"1\"", publishes, stats};
  actors::subscription_status x;
  x.namespace_name = "prod";
  x.name = "billing";
  x.channel = "orders";
  x.low = log_offset{3};
  x.end = log_offset{10};
  x.waiting = 4;
  input.subscriptions = {x};
  actors::channel_status channel;
  channel.info.namespace_name = "prod";
  channel.info.name = "orders";
  channel.end = log_offset{10};
  channel.bytes = 2'560;
  input.channels = {channel};
  auto page = "\n" + render_metrics(input);
  std::string labels
    = "{subscription=\"prod/billing\",channel=\"prod/orders\"} ";
  CHECK(page.find("eventd_subscription_lag_events" + labels + "7\n")
        != std::string::npos);
  CHECK(page.find("eventd_subscription_waiting_events" + labels + "4\n")
        != std::string::npos);
  CHECK(line(page, "eventd_channel_end_offset{channel=\"prod/orders\"}")
          .ends_with(" 10"));
  CHECK(line(page, "eventd_channel_stored_bytes").ends_with(" 2560"));
  CHECK(line(page, "eventd_delivery_attempts_total{result=\"success\"}")
          .ends_with(" 3"));
  CHECK(page.find("version=\"1\\\"\"") != std::string::npos);
}

TEST_CASE("the process has figures of its own", "[observe][metrics]") {
  auto x = read_process_figures();
  CHECK(x.resident_bytes > 1'000'000);
  CHECK(x.open_fds >= 3);
  CHECK(x.cpu_seconds >= 0);
}

TEST_CASE("requests are counted by route, verb and status",
          "[observe][metrics]") {
  request_stats requests;
  requests.count("/v1/cluster/nodes/{name}", "delete", 200);
  requests.count("/v1/cluster/nodes/{name}", "delete", 200);
  requests.count("/v1/cluster/nodes/{name}", "delete", 409);
  publish_stats publishes;
  actors::node_stats stats;
  auto page = render_metrics({"1", publishes, stats, requests.snapshot()});
  const std::string name = "eventd_http_requests_total{route=\"/v1/cluster/"
                           "nodes/{name}\",verb=\"delete\",code=";
  CHECK(line(page, name + "\"200\"}").ends_with(" 2"));
  CHECK(line(page, name + "\"409\"}").ends_with(" 1"));
}

TEST_CASE("of many queues, a page names those whose messages wait long",
          "[observe][metrics]") {
  publish_stats publishes;
  actors::node_stats stats;
  metrics_input input{"1", publishes, stats};
  input.wall_ms = 100'000;
  for (int i = 0; i < 600; ++i)
    input.queues.push_back({{.ready = 2}, std::to_string(i)});
  input.queues.back().since_ms = 10'000;
  auto page = render_metrics(input);
  CHECK(line(page, "eventd_queue_oldest_waiting_seconds{queue=\"599\"")
          .ends_with(" 90"));
  CHECK(line(page, "eventd_queue_ready_messages{queue=\"other\"")
          .ends_with(" 200"));
}

TEST_CASE("a page has a bound on its series, and names those in trouble",
          "[observe][metrics]") {
  publish_stats publishes;
  actors::node_stats stats;
  metrics_input input{"1", publishes, stats};
  input.cluster.leaders.resize(8);
  std::vector<std::shared_ptr<channel_publishes>> kept;
  for (int i = 0; i < 100; ++i) {
    auto name = input.channels.emplace_back().info.name = std::to_string(i);
    for (auto status : channel_publishes::statuses)
      kept.emplace_back(publishes.of(name))->count(status);
  }
  actors::object_stats::counts objects;
  for (int i = 0; i < 2'000; ++i) {
    auto name = std::to_string(i);
    input.subscriptions.emplace_back().name = name;
    input.sources.emplace_back().name = name;
    input.sources.back().standing = actors::source_standing::running;
    objects.quotas.push_back({name, "secrets", 10, 1});
    objects.engines.push_back({"kafka", "Broker", name, "Unreachable"});
  }
  input.subscriptions.back().failures_in_row = 1;
  input.sources.back().standing = actors::source_standing::failing;
  objects.quotas.back().used = 9;
  objects.engines.back().engine = "jetstream";
  stats.objects.set(objects);
  auto page = render_metrics(input);
  CHECK(std::ranges::count(page, '\n') < 20'800);
  CHECK(line(page, "eventd_engine_up{engine=\"jetstream\"").ends_with(" 0"));
  CHECK(line(page, "eventd_subscription_failures_in_row{subscription=\"/1999\"")
          .ends_with(" 1"));
  CHECK(line(page, "eventd_source_up{source=\"1999\"").ends_with(" 0"));
  CHECK(line(page, "eventd_quota_used{quota=\"1999\"").ends_with(" 9"));
  CHECK(line(page, "eventd_source_up{source=\"other\"").ends_with(" 1000"));
  CHECK(
    line(page, "eventd_metrics_left_out{what=\"sources\"}").ends_with(" 1000"));
}
