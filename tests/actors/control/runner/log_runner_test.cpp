// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/log_runner.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "tests/actors/control/runner/runner_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

// -- taking over and letting go -----------------------------------------------

TEST_CASE_METHOD(
  runner_world, "a controller opens the channels of the shards this node leads",
  "[actors][controller]") {
  CHECK(log->count("watch") == 2);
  put_channel("orders", 1, 1);
  put_channel("bills", 2, 0);
  // DIRECTORY knows all channels, wherever they run.
  CHECK(log->count("place orders repeatable") == 1);
  CHECK(log->count("place bills repeatable") == 1);
  CHECK(log->count("open orders") == 0);
  lead(1, 1);
  CHECK(log->count("open orders") == 1);
  CHECK(log->count("open bills") == 0);
  // A channel that is created while this node leads is opened at once.
  put_channel("late", 3, 1);
  CHECK(log->count("open late") == 1);
  CHECK(log->count("open orders") == 1);
}

TEST_CASE_METHOD(runner_world,
                 "a controller lets go of a shard, and opens all again when it "
                 "comes back",
                 "[actors][controller]") {
  put_channel("orders", 1, 1);
  put_audit();
  lead(1, 1);
  CHECK(log->count("open orders") == 1);
  CHECK(log->count("follow u-1") == 1);
  lead(1, 2);
  CHECK(log->count("release 1") == 1);
  lead(1, 1);
  CHECK(log->count("open orders") == 2);
  CHECK(log->count("follow u-1") == 2);
  // The node wins the shard again before it has heard of the loss.
  lead(1, 1);
  CHECK(log->count("release 1") == 2);
  CHECK(log->count("open orders") == 3);
  CHECK(log->count("follow u-1") == 3);
  // What belongs to the other shard stays as it is.
  CHECK(log->count("release 0") == 0);
}

TEST_CASE_METHOD(
  runner_world,
  "a controller says that a shard is served when its channels open",
  "[actors][controller]") {
  put_channel("orders", 1, 1);
  CHECK(map->unserved() == shard_id{0});
  lead(0, 2);
  CHECK(map->unserved() == shard_id{1});
  map->set(shard_id{1}, 1);
  CHECK(map->unserved() == shard_id{1});
  lead(1, 1);
  CHECK_FALSE(map->unserved());
  lead(1, 0);
  CHECK(map->unserved() == shard_id{1});
}

// -- what is stored -----------------------------------------------------------

TEST_CASE_METHOD(
  runner_world,
  "a controller opens a channel anew only when its settings change",
  "[actors][controller]") {
  lead(1, 1);
  // Its shard has not applied it yet.
  put_channel("orders", 1, 1, false);
  CHECK(log->count("open orders") == 0);
  CHECK(log->count("place orders repeatable") == 1);
  put_channel("orders", 1, 1);
  CHECK(log->count("open orders") == 1);
  put_channel("orders", 1, 1);
  CHECK(log->count("open orders") == 1);
  put_channel("orders", 1, 1, true, R"({"eventd.dev/dedup-window": "PT0S"})");
  CHECK(log->count("open orders") == 2);
  CHECK(log->settings.dedup_window_ms == 0);
  // A publish whose outcome is unknown cannot be repeated any more.
  CHECK(log->count("place orders") == 1);
}

TEST_CASE_METHOD(runner_world,
                 "a controller shuts a channel that is no more, where it runs",
                 "[actors][controller]") {
  lead(1, 1);
  put_channel("orders", 1, 1);
  put_channel("bills", 2, 0);
  change(channel_key("orders"), "");
  CHECK(log->count("gone prod/orders") == 1);
  CHECK(log->count("shut 1") == 1);
  change(channel_key("bills"), "");
  CHECK(log->count("gone prod/bills") == 1);
  CHECK(log->count("shut 2") == 0);
  // It does not come back with the shard.
  lead(1, 2);
  lead(1, 1);
  CHECK(log->count("open orders") == 1);
  // Removing a channel that is gone already has no effect.
  change(channel_key("orders"), "");
  CHECK(log->count("gone prod/orders") == 1);
}

TEST_CASE_METHOD(
  runner_world,
  "a controller that is told all again runs what there is, and no "
  "more",
  "[actors][controller]") {
  lead(1, 1);
  put_channel("orders", 1, 1);
  put_channel("bills", 2, 1);
  caf::anon_send(controller, atom::reload_v);
  put_channel("orders", 1, 1);
  caf::anon_send(controller, atom::reload_v);
  run();
  auto before = log->count("open orders");
  lead(1, 2);
  lead(1, 1);
  CHECK(log->count("open orders") == before + 1);
  CHECK(log->count("open bills") == 1);
}

TEST_CASE("a channel removes nothing until its webhook sources are known",
          "[actors][controller]") {
  runner_world world;
  world.log->has_applied = true;
  world.lead(1, 1);
  const auto& settings = world.log->settings;
  auto kept_ms = [&] { return settings.fingerprints_kept_ms(); };
  const std::string key = "webhooksources.eventd.dev/prod/in";
  caf::anon_send(world.controller, atom::reload_v);
  world.put_channel("orders", 1, 1);
  CHECK(settings.may_be_stale);
  world.change(key, R"({"apiVersion": "eventd.dev/v1", "kind": "WebhookSource",
    "metadata": {"namespace": "prod", "name": "in", "uid": "u"},
    "spec": {"provider": "none", "sink": {"ref": {"name": "orders",
      "apiVersion": "messaging.knative.dev/v1", "kind": "Channel"}}}})");
  caf::anon_send(world.controller, atom::reload_v);
  world.run();
  CHECK_FALSE(settings.may_be_stale);
  CHECK(kept_ms() == 4 * 86'400'000);
  world.change(key, "");
  CHECK(kept_ms() == 0);
}

TEST_CASE_METHOD(runner_world,
                 "a controller changes objects where shard 0 is led",
                 "[actors][controller]") {
  CHECK_FALSE(keeps_objects());
  lead(1, 1);
  CHECK_FALSE(keeps_objects());
  lead(0, 1);
  CHECK(keeps_objects());
  lead(0, 2);
  CHECK_FALSE(keeps_objects());
  lead(0, 1);
  CHECK(keeps_objects());
}
