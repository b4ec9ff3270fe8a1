// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/channel/channel.hpp"
#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

struct busy_channels : node_fixture {
  busy_channels() {
    hour.dedup_window_ms = 3'600'000;
    start();
  }

  /// Opens a channel, and publishes events whose ids are their offsets.
  channel_info fill(const std::string& name, size_t count = 2'000,
                    bool in_memory = false) {
    auto made = open(name, hour, in_memory);
    std::vector<std::string> batch;
    for (size_t i = 0; i < count; ++i) {
      batch.push_back(std::to_string(i));
      if (batch.size() == 1'000) {
        publish(made, batch);
        batch.clear();
      }
    }
    return made;
  }

  bool knows(const channel_info& x, uint64_t offset) {
    auto again = publish(x, {std::to_string(offset)});
    return again.duplicates == 1 && again.first == log_offset{offset};
  }

  uint64_t memory() const {
    return stats->pool(actors::memory_pool::dedup_windows).used();
  }
  uint64_t loads() const { return stats->dedup_loads; }

  channel_settings hour;
};

} // namespace

TEST_CASE_METHOD(busy_channels,
                 "after a restart, publishes load only their own window, once",
                 "[actors][channel][dedup]") {
  auto orders = fill("orders");
  auto others = fill("others");
  restart();
  advance(2'000);
  CHECK(ids(others).size() == 2'000);
  CHECK(memory() == 0);
  auto whom = owner(orders);
  auto first
    = inquire<append_result>(system, whom, atom::append_v, events({"7", "a"}));
  auto second = ask<append_result>(whom, atom::append_v, events({"a", "b"}));
  CHECK(first.value().first == log_offset{2'000});
  CHECK(second.value().first == log_offset{2'001});
  CHECK(loads() == 1);
  CHECK(knows(others, 0));
  CHECK(loads() == 2);
}

TEST_CASE_METHOD(busy_channels,
                 "without an index, a long window is loaded from the log",
                 "[actors][channel][dedup]") {
  auto orders = fill("orders", 68'000);
  CHECK(knows(orders, 0));
  restart();
  for (uint64_t offset : {0, 2'463, 2'464, 67'999})
    CHECK(knows(orders, offset));
}

TEST_CASE_METHOD(busy_channels,
                 "a window that is switched off while it loads holds up nobody",
                 "[actors][channel][dedup]") {
  auto orders = fill("orders");
  restart();
  auto whom = owner(orders);
  auto x = inquire<append_result>(system, whom, atom::append_v, events({"7"}));
  caf::anon_send(whom, atom::configure_v, channel_settings{0, 0, 0, 0});
  run();
  CHECK(x.value().stored == 1);
  CHECK(memory() == 0);
}

TEST_CASE_METHOD(busy_channels,
                 "an idle channel frees its window, and still finds repeats",
                 "[actors][channel][dedup]") {
  auto orders = fill("orders");
  advance(100'000);
  CHECK(memory() > 0);
  advance(22'000);
  CHECK(memory() == 0);
  CHECK(knows(orders, 0));
  CHECK(memory() > 0);
  kill(owner(orders));
  advance(1);
  CHECK(memory() == 0);
}

TEST_CASE_METHOD(busy_channels,
                 "windows make room at their limit, and still find repeats",
                 "[actors][channel][dedup]") {
  auto orders = fill("orders");
  auto one = memory();
  auto idle = fill("idle");
  auto rest
    = actors::share_of(actors::memory_pool::dedup_windows) - one * 3 / 2;
  stats->pool(actors::memory_pool::dedup_windows).force(rest);
  CHECK(publish(orders, {"2000"}).stored == 1);
  CHECK(memory() == rest + one);
  for (int i = 0; i < 7; ++i) {
    CHECK(knows(orders, 2'000));
    CHECK(memory() <= actors::share_of(actors::memory_pool::dedup_windows));
    advance(1'000);
  }
  // By now the idle channel has left its room to the busy one.
  CHECK(knows(orders, 0));
  auto before = loads();
  CHECK(knows(orders, 1));
  CHECK(loads() == before);
  CHECK(knows(idle, 0));
}

TEST_CASE_METHOD(busy_channels, "a window stays if the log lacks its events",
                 "[actors][channel][dedup]") {
  hour.retention_age_ms = 5'000;
  auto in_memory = GENERATE(false, true);
  auto orders = fill("orders", 2'000, in_memory);
  stats->pool(actors::memory_pool::dedup_windows)
    .force(actors::share_of(actors::memory_pool::dedup_windows));
  advance(2'000);
  CHECK((memory() > actors::share_of(actors::memory_pool::dedup_windows))
        == in_memory);
  for (int i = 0; i < 8; ++i)
    advance(1'000);
  CHECK(status(orders).earliest == log_offset{2'000});
  CHECK(knows(orders, 0));
  CHECK(knows(orders, 1'999));
}

TEST_CASE_METHOD(busy_channels, "retention loads no window that has ended",
                 "[actors][channel][dedup]") {
  hour.retention_age_ms = 5'000;
  hour.dedup_window_ms = 2'000;
  auto orders = fill("orders");
  restart();
  for (int i = 0; i < 8; ++i)
    advance(1'000);
  CHECK(status(orders).earliest == log_offset{2'000});
  CHECK(loads() == 0);
  CHECK_FALSE(knows(orders, 0));
}
