// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/base/filter/filter.hpp"
#include "actors/channel/failed_runs.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/channel/spill_store.hpp"
#include "actors/subscription/cursor_history.hpp"
#include "storage/state/failure_rows.hpp"
#include "tests/fixtures/node_fixture.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// A channel whose default age is a minute, and subscriptions that do not run.
struct held_log : node_fixture {
  static channel_settings waiting() {
    return {.retention_age_ms = 60'000,
            .dedup_window_ms = 0,
            .is_age_default = true,
            .is_size_default = true};
  }

  /// Each event is an entry of its own.
  void begin(int count, bool in_memory = false) {
    start();
    log = open("log", waiting(), in_memory);
    if (in_memory) // Its shard keeps the cursors.
      propose(log.shard, storage::open_channel{log.id, log.epoch, "default",
                                               "log", in_memory});
    for (int i = 0; i < count; ++i)
      publish(log, {std::to_string(i)});
  }

  void subscribe(bool starts_at_end = true, const std::string& text = "") {
    log_subscriber who{"uid", "Subscription", "s", starts_at_end};
    filter = nullptr;
    if (!text.empty()) {
      filter
        = std::make_shared<event_filter>(event_filter::parse(text).value());
      who.filter = [own = filter] { return own; };
    }
    stats->subscriptions.set(log.namespace_name + "/log", "key",
                             std::make_shared<log_subscriber>(who));
  }

  void store_cursor(uint64_t low, const std::vector<failed_run>& failed = {},
                    uint64_t began_at = 0) {
    cursor_history history;
    history.filter_mark = mark_of(filter.get());
    history.mark(0, began_at, event_state::before_start);
    for (const auto& run : failed)
      history.unlisted += run.size();
    cursor at;
    at.epoch = status(log).info.epoch;
    at.low = log_offset{low};
    at.history = encode(history);
    propose(log.shard,
            storage::put_cursors{{{storage::failed_runs_row("uid", 0), log.id,
                                   encode_failed_runs(failed)},
                                  {"uid", log.id, encode(at)}}});
  }

  void deliver_dead_letter() {
    std::string record;
    event_writer writer{record, spec_version::v1_0, data_kind::none, 4};
    for (const auto* name : {"id", "source", "type", "knativeerrordest"})
      writer.attribute({name, "dead", attribute_type::string, {}});
    writer.data("");
    auto letter
      = event_batch::open(std::make_shared<std::string>(record), 0, 1);
    REQUIRE(append(log, letter.value()).code() == ec::none);
  }

  channel_status after_minutes(int minutes = 3) {
    for (int i = 0; i < minutes * 60; ++i)
      advance(1'000);
    return status(log);
  }

  channel_info log;
  std::shared_ptr<const event_filter> filter;
};

} // namespace

TEST_CASE_METHOD(held_log,
                 "the default age waits for a backlog, and says so once",
                 "[actors][channel][holds]") {
  begin(5, /*in_memory=*/GENERATE(false, true));
  subscribe();
  store_cursor(2);
  auto held = after_minutes();
  CHECK(held.earliest.value == 2);
  REQUIRE(held.held.first());
  CHECK(
    *held.held.first()
    == log_holder{hold_reason::pending, "Subscription", "s", 2, 3, held.bytes});
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].ends_with("subscription seek " + log.namespace_name
                              + "/s --to 5"));
  store_cursor(5);
  held = after_minutes(1);
  CHECK(held.earliest.value == 5);
  CHECK(held.held == hold_report{});
}

TEST_CASE_METHOD(held_log, "a limit that a user has set waits for nobody",
                 "[actors][channel][holds]") {
  begin(5);
  subscribe();
  store_cursor(2, {{0, 1}});
  REQUIRE(after_minutes().held.spilled == 1);
  auto rules = waiting();
  auto is_by_age = GENERATE(false, true);
  rules.is_age_default = !is_by_age;
  rules.retention_events = is_by_age ? 0 : 2;
  configure(log, rules);
  auto now = after_minutes();
  CHECK(now.earliest.value == (is_by_age ? 5 : 3));
  CHECK(now.held.spilled == 0);
}

TEST_CASE_METHOD(held_log,
                 "without a cursor, only a subscription that starts in the "
                 "past holds events",
                 "[actors][channel][holds]") {
  begin(3);
  auto starts_at_end = GENERATE(false, true);
  subscribe(starts_at_end);
  CHECK(after_minutes().earliest.value == (starts_at_end ? 3 : 0));
}

TEST_CASE_METHOD(held_log,
                 "failed events leave the log as copies, which last through a "
                 "crash and until they are not needed",
                 "[actors][channel][holds]") {
  begin(6);
  subscribe();
  store_cursor(6, {{1, 2}, {2, 3, 0, 0, /*is_dead_letter=*/true}, {4, 5}});
  CHECK(after_minutes().earliest.value == 6);
  crash();
  start();
  subscribe();
  auto now = after_minutes(1);
  CHECK_FALSE(now.held.first());
  REQUIRE(now.held.holders.size() == 1);
  CHECK(now.held.holders[0].events == 2);
  CHECK(now.spilled->find(log_offset{4}).value()[0].id() == "4");
  CHECK_FALSE(now.spilled->find(log_offset{2}));
  store_cursor(6, {{4, 5}});
  CHECK_FALSE(after_minutes(1).spilled->find(log_offset{1}));
  stats->subscriptions.set(log.namespace_name + "/log", "key", nullptr);
  CHECK(after_minutes(1).held == hold_report{});
}

TEST_CASE_METHOD(held_log,
                 "failed events that cannot be copied stay in the log",
                 "[actors][channel][holds]") {
  enum cause : uint8_t { older_node, no_room, in_memory };
  auto why = GENERATE(older_node, no_room, in_memory);
  if (why == older_node)
    other_version = feature::v0_15 - 1;
  begin(4, why == in_memory);
  if (why == no_room)
    stats->spilled_bytes += limits::channels_spilled_bytes_max;
  subscribe();
  store_cursor(4, {{1, 2}});
  auto now = after_minutes();
  CHECK(now.earliest.value == 1);
  REQUIRE(now.held.first());
  CHECK(now.held.first()->reason == hold_reason::failed);
  CHECK(now.held.spilled == 0);
}

TEST_CASE_METHOD(held_log, "a dead letter stays until a subscription has it",
                 "[actors][channel][holds]") {
  begin(2, /*in_memory=*/GENERATE(false, true));
  deliver_dead_letter();
  auto now = after_minutes();
  CHECK(now.earliest.value == 2);
  REQUIRE(now.held.first());
  CHECK(now.held.first()->reason == hold_reason::dead_letters);
  subscribe();
  store_cursor(3, {}, /*began_at=*/3);
  CHECK(after_minutes(1).earliest.value == 2);
  subscribe(true, "type = 'other'");
  store_cursor(3);
  CHECK(after_minutes(1).earliest.value == 2);
  // A wider filter applies only to later events, until a seek.
  subscribe(true, GENERATE("", "type = 'dead'"));
  CHECK(after_minutes(1).earliest.value == 2);
  store_cursor(3);
  CHECK(after_minutes(1).earliest.value == 3);
}

TEST_CASE("a copy has fixed bytes, and an erased one only its offset",
          "[actors][channel][holds]") {
  std::atomic<uint64_t> node_bytes{0};
  auto event = node_fixture::events({"a"});
  event.first_offset = log_offset{7};
  event.stored_at = log_time{8};
  event.logged_at = log_time{9};
  {
    spill_store store{node_bytes};
    REQUIRE(store.add(event));
    std::string head{'\1', 7, 8, 9, static_cast<char>(event.records().size())};
    CHECK(store.take_changes()
          == std::vector<row_update>{{0, head.append(event.records())}});
    store.erase_if([](const event_batch&) { return true; });
    CHECK(store.take_changes()
          == std::vector<row_update>{{0, std::string{'\1', 7, 0, 0, 0}}});
    CHECK(node_bytes > 0);
  }
  CHECK(node_bytes == 0);
  CHECK_FALSE(spilled_page::decode("\1\7\10\11\3ab"));
}
