// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/cluster/room_gauge.hpp"
#include "actors/subscription/cursor.hpp"
#include "storage/model/limits.hpp"
#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// A node with either a small disk or a small quota, and others who fill it.
struct crowded_node : node_fixture {
  static constexpr uint64_t mib = uint64_t{1} << 20;
  static constexpr uint64_t room = 1'000 * mib;

  void begin(bool has_quota) {
    reserve = std::make_shared<storage::disk_reserve>(
      "", limits::disk_reserve_bytes, [this, has_quota](const std::string&) {
        return has_quota || !stats
                 ? UINT64_MAX
                 : limits::disk_reserve_bytes + room - stats->storage.total();
      });
    start();
    space = open("other").namespace_name;
    if (has_quota)
      stats->storage.limit(space, storage_limit{"q", room});
  }

  void fill(uint64_t bytes) {
    stats->storage.set(channel_id{999}, space, bytes);
    reserve->free_now();
  }

  /// Sends a little more than half a portion.
  template <class... Verb>
  bool takes(const channel_info& log, Verb... verb) {
    auto answer = ask<append_result>(
      caf::actor_cast<caf::actor>(owner(log)), verb...,
      events({std::to_string(++last_id)}, std::string(mib / 2, 'x')));
    reserve->free_now();
    REQUIRE(answer.answered());
    CHECK((answer.code() == ec::none || answer.code() == ec::no_space));
    return answer.code() == ec::none;
  }

  /// Opens a log with three entries, of which two are consumed.
  channel_info open_consumed(const std::string& name, channel_settings rules) {
    rules.keep_from = log_offset{0};
    auto log = open(name, rules);
    for (const auto* id : {"a", "b", "c"})
      publish(log, {id});
    caf::anon_send(caf::actor_cast<caf::actor>(owner(log)), atom::retain_v,
                   log_offset{2});
    return log;
  }

  uint64_t earliest_soon(const channel_info& log) {
    for (int i = 0; i < 4; ++i)
      advance(1'000);
    return status(log).earliest.value;
  }

  std::string space;
  int last_id = 0;
};

} // namespace

TEST_CASE("each limit admits an append up to its overdraft",
          "[actors][channel][room]") {
  using enum admission;
  fill_level full{true, 6};
  CHECK(decide_admission({}, {}, 100) == granted);
  CHECK(decide_admission({.quota = {true, 0}}, {}, 0) == over_quota);
  CHECK(decide_admission({full, full, full}, {10, 10}, 4) == granted);
  CHECK(decide_admission({.disk = full}, {10, 99}, 5) == disk_full);
  CHECK(decide_admission({.majority = full}, {10, 99}, 5) == disk_full);
  CHECK(decide_admission({.quota = full}, {99, 10}, 5) == over_quota);
}

TEST_CASE_METHOD(
  crowded_node,
  "accepted work passes a full disk or quota, and a loop stops before the rest",
  "[actors][channel][room]") {
  auto has_quota = GENERATE(false, true);
  begin(has_quota);
  auto loop = open("loop");
  auto quiet = open("quiet");
  fill(room + 22 * mib);
  CHECK_FALSE(takes(loop, atom::append_v));
  for (auto passes : {true, true, false})
    CHECK(takes(loop, atom::deliver_v, space) == passes);
  CHECK(takes(quiet, atom::deliver_v, space));
  CHECK(takes(open("far"), atom::deliver_v, std::string{"elsewhere"})
        != has_quota);
  CHECK(takes(loop, atom::pass_on_v));
  fill(room + 41 * mib);
  CHECK_FALSE(takes(loop, atom::pass_on_v));
  CHECK_FALSE(takes(quiet, atom::deliver_v, space));
  CHECK(takes(quiet, atom::pass_on_v));
  fill(room + 48 * mib);
  CHECK_FALSE(takes(open("late"), atom::pass_on_v));
  fill(0);
  CHECK(takes(loop, atom::append_v));
}

TEST_CASE_METHOD(crowded_node,
                 "dead letters pass a quota that was set far too low",
                 "[actors][channel][room]") {
  begin(true);
  auto dead = open("dead");
  fill(room / 2);
  stats->storage.limit(space, storage_limit{"q", 1});
  CHECK_FALSE(takes(dead, atom::append_v));
  CHECK(takes(dead, atom::pass_on_v));
  // Room that was given back does not add to the overdraft.
  fill(0);
  fill(room / 2);
  CHECK_FALSE(takes(dead, atom::pass_on_v));
}

TEST_CASE_METHOD(crowded_node,
                 "only default copies give way, before anybody is refused, and "
                 "behind all Subscriptions",
                 "[actors][channel][room]") {
  begin(GENERATE(false, true));
  auto set_by_user = open_consumed("user", {});
  auto plain = open_consumed("plain", {.copies = copy_policy::if_room});
  stats->subscriptions.set(
    space + "/followed", "key",
    std::make_shared<log_subscriber>("uid", "Subscription", "s",
                                     /*starts_at_end=*/false));
  auto followed = open_consumed("followed", {.copies = copy_policy::if_room});
  CHECK(earliest_soon(open_consumed("none", {.copies = copy_policy::none}))
        == 2);
  fill(room / 3);
  CHECK(earliest_soon(plain) == 0);
  fill(room / 3 * 2);
  CHECK(earliest_soon(plain) == 2);
  CHECK(takes(plain, atom::append_v));
  fill(room + 1);
  CHECK(earliest_soon(set_by_user) == 0);
  CHECK(earliest_soon(followed) == 0);
  cursor at;
  at.epoch = status(followed).info.epoch;
  at.low = log_offset{1};
  propose(followed.shard,
          storage::put_cursors{{{"uid", followed.id, encode(at)}}});
  CHECK(earliest_soon(followed) == 1);
}

TEST_CASE_METHOD(
  crowded_node,
  "the status has the time of the first event, also after a trim and a restart",
  "[actors][channel][room]") {
  start();
  auto log = open("log", {.retention_events = 1});
  CHECK(status(log).earliest_ms == 0);
  uint64_t stored_ms = 0;
  for (uint64_t offset : {0, 1}) {
    stored_ms = static_cast<uint64_t>(wall_ms());
    publish(log, {std::to_string(offset)});
    CHECK(earliest_soon(log) == offset);
    CHECK(status(log).earliest_ms == stored_ms);
  }
  restart();
  CHECK(earliest_soon(log) == 1);
  CHECK(status(log).earliest_ms == stored_ms);
}
