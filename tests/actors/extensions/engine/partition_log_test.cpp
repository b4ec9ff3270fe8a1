// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/engine/partition_log.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/protocol/partition.hpp"
#include "tests/fixtures/actor_fixture.hpp"
#include "tests/fixtures/inquiry.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {
namespace {

/// An engine with one partition. It answers appends when the test says so.
struct fake_topic final : engine, engine_log {
  /// The actor owns what `open` returns, so it gets a handle.
  struct handle final : engine_log {
    explicit handle(fake_topic& x) : topic(x) {}
    void append(event_batch x,
                std::function<void(append_report)> then) override {
      topic.append(std::move(x), std::move(then));
    }
    void fetch(log_offset from, engine_handler<engine_page> then) override {
      if (topic.is_lagging)
        return then(engine_page{{}, from});
      engine_page page{{}, log_offset{topic.end}};
      for (const auto& x : topic.stored)
        if (x.first_offset >= from)
          page.batches.push_back(x);
      then(page);
    }
    void fetch_one(log_offset from, engine_handler<engine_page> then) override {
      topic.single_fetches.push_back(from.value);
      then(engine_page{{topic.stored.at(from.value)}, from + 1});
    }
    void bounds(engine_handler<log_bounds> then) override {
      if (topic.is_away)
        return then(
          failure{ec::unreachable, "it is away", because{"Unreachable"}});
      if (topic.is_missing)
        return then(
          failure{ec::not_found, "it is missing", because{"TopicNotFound"}});
      then(log_bounds{.start = log_offset{topic.start},
                      .end = log_offset{topic.end - topic.hidden},
                      .may_hide_events = topic.may_hide_events});
    }
    fake_topic& topic;
  };

  void append(event_batch x, std::function<void(append_report)> then) override {
    open_appends.emplace_back(std::move(x), std::move(then));
  }
  void ensure(topic_plan, topic_check, engine_handler<topic_state>) override {}
  void remove(topic_plan, engine_handler<bool>) override {}
  std::unique_ptr<engine_log> open(const topic_plan&,
                                   std::optional<uint32_t>) override {
    return std::make_unique<handle>(*this);
  }
  std::unique_ptr<engine_inbox> open(const inbox_plan&) override { return {}; }

  /// Ends the oldest append, which has one event.
  void answer(ec code, bool stores) {
    auto [event, then] = std::move(open_appends.at(0));
    open_appends.pop_front();
    event.first_offset = log_offset{end};
    event.stored_at = log_time{1'000'000};
    if (stores) {
      stored.push_back(event);
      ++end;
    }
    then({{{code, false, event.first_offset}}, {}});
  }

  std::deque<std::pair<event_batch, std::function<void(append_report)>>>
    open_appends;
  std::vector<event_batch> stored;
  std::vector<uint64_t> single_fetches;
  uint64_t start = 0;
  uint64_t end = 0;
  uint64_t hidden = 0; ///< Events at the end that it does not show yet.
  bool may_hide_events = false;
  bool is_lagging = false; ///< A fetch finds nothing, even before the end.
  bool is_away = false;
  bool is_missing = false;
};

caf::behavior keep_partition_rows(caf::event_based_actor*,
                                  std::map<std::string, std::string>* rows) {
  return {[rows](atom::cursor, const std::string& x) { return (*rows)[x]; },
          [rows](atom::commit, const cursor_commit& x) {
            (*rows)[x.subscription_uid] = x.cursor;
            return caf::make_message();
          },
          [](atom::report, const channel_status&) {}};
}

struct partition_fixture : tests::actor_fixture {
  partition_fixture() { start(); }
  ~partition_fixture() {
    caf::anon_send_exit(log, caf::exit_reason::user_shutdown);
    caf::anon_send_exit(others, caf::exit_reason::user_shutdown);
    run();
  }

  void start() {
    caf::anon_send_exit(log, caf::exit_reason::user_shutdown);
    topic_plan plan;
    plan.access.kind = engine_kind::kafka;
    channel_settings settings;
    settings.topic = std::make_shared<topic_plan>(plan);
    log = system.spawn<partition_log>(
      channel_info{
        partition_id(channel_id{7}, 0), incarnation{7}, {}, "a", "c 0"},
      settings,
      partition_wiring{topic, caf::actor_cast<replica_actor>(others),
                       caf::actor_cast<supervisor_actor>(others),
                       std::make_shared<actors::node_memory>(),
                       [] { return 1'000'000; }});
  }

  template <class T, class... Ts>
  tests::inquiry<T> ask(Ts... xs) {
    auto made = tests::inquire<T>(system, log, xs...);
    run();
    return made;
  }

  tests::inquiry<append_report> write(std::string_view id) {
    return ask<append_report>(atom::produce_v, tests::one_event(id));
  }

  event_outcome outcome_of(const tests::inquiry<append_report>& x) {
    run();
    REQUIRE(x.code() == ec::none);
    return x.value().events.at(0);
  }

  void store(std::string_view id) {
    auto x = write(id);
    topic->answer(ec::none, true);
    REQUIRE(outcome_of(x).code == ec::none);
  }

  tests::inquiry<channel_status> status() {
    return ask<channel_status>(atom::status_v);
  }

  std::shared_ptr<fake_topic> topic = std::make_shared<fake_topic>();
  std::map<std::string, std::string> rows;
  caf::actor others = system.spawn(keep_partition_rows, &rows);
  caf::actor log;
};

} // namespace

TEST_CASE_METHOD(partition_fixture,
                 "a repeat in a partition shares the fate of its original",
                 "[engine]") {
  for (auto code : {ec::unreachable, ec::none}) {
    auto original = write("a");
    auto repeat = write("a");
    CHECK(topic->open_appends.size() == 1);
    CHECK(!repeat.answered());
    topic->answer(code, code == ec::none);
    CHECK(outcome_of(original).code == code);
    CHECK(outcome_of(repeat).is_duplicate == (code == ec::none));
    CHECK((outcome_of(repeat).code == ec::none) == (code == ec::none));
  }
}

TEST_CASE_METHOD(partition_fixture,
                 "a partition finds an event that timed out, and was stored",
                 "[engine]") {
  auto first = write("a");
  topic->answer(ec::timeout, true);
  CHECK(outcome_of(first).code == ec::timeout);
  CHECK(outcome_of(write("a")).is_duplicate);
  start();
  CHECK(outcome_of(write("a")).is_duplicate);
  CHECK(topic->open_appends.empty());
}

TEST_CASE("a partition holds a retry back while the engine may hide its event",
          "[engine]") {
  for (auto is_stored : {false, true}) {
    CAPTURE(is_stored);
    partition_fixture at;
    auto first = at.write("a");
    at.topic->may_hide_events = true;
    at.topic->hidden = is_stored ? 1 : 0;
    at.topic->answer(ec::timeout, is_stored);
    CHECK(at.outcome_of(first).code == ec::timeout);
    CHECK(at.outcome_of(at.write("a")).code == ec::timeout);
    CHECK(at.topic->open_appends.empty());
    at.topic->hidden = 0;
    at.store("b");
    at.topic->may_hide_events = false;
    auto retry = at.write("a");
    if (!is_stored)
      at.topic->answer(ec::none, true);
    CHECK(at.outcome_of(retry).code == ec::none);
    CHECK(at.outcome_of(retry).is_duplicate == is_stored);
    CHECK(at.topic->stored.size() == 2);
  }
}

TEST_CASE_METHOD(partition_fixture,
                 "a retry waits until a fetch shows the first attempt",
                 "[engine]") {
  auto first = write("a");
  topic->is_lagging = true;
  topic->answer(ec::timeout, true);
  CHECK(outcome_of(first).code == ec::timeout);
  write("a");
  CHECK(topic->open_appends.empty());
  topic->is_lagging = false;
  auto retry = write("a");
  CHECK(outcome_of(retry).is_duplicate);
  CHECK(topic->stored.size() == 1);
}

TEST_CASE_METHOD(partition_fixture,
                 "a partition refuses at once only if writes fail, too",
                 "[engine]") {
  store("a");
  topic->is_away = true;
  CHECK(status().code() == ec::unreachable);
  auto first = write("b");
  auto second = write("c");
  topic->answer(ec::none, true);
  topic->answer(ec::unreachable, false);
  CHECK(outcome_of(first).code == ec::none);
  CHECK(outcome_of(second).code == ec::unreachable);
  auto trial = write("c");
  CHECK(write("d").code() == ec::unreachable);
  topic->answer(ec::none, true);
  CHECK(outcome_of(trial).code == ec::none);
  topic->is_away = false;
  topic->is_missing = true;
  CHECK(status().code() == ec::unreachable);
  CHECK(write("d").code() == ec::unreachable);
}

TEST_CASE_METHOD(partition_fixture,
                 "an end that goes back makes a new epoch only if it stays",
                 "[engine]") {
  store("a");
  store("b");
  for (auto stays : {false, true}) {
    topic->end = 1;
    CHECK(status().code() == ec::not_ready);
    advance(3'000);
    topic->end = stays ? 1 : 2;
    CHECK((status().code() == ec::none) == !stays);
    start();
    auto now = status();
    REQUIRE(now.code() == ec::none);
    CHECK((now.value().info.epoch == incarnation{7}) == !stays);
  }
}

TEST_CASE_METHOD(partition_fixture,
                 "an offset below the end makes a new epoch at once",
                 "[engine]") {
  store("a");
  auto next = write("b");
  topic->end = 0;
  topic->answer(ec::none, true);
  CHECK(outcome_of(next).code == ec::none);
  start();
  CHECK(status().value().info.epoch != incarnation{7});
}

TEST_CASE("a partition recognizes its topic by the time of a record",
          "[engine]") {
  enum record { same, other, gone };
  struct change {
    bool is_seen_missing;
    record found;
    bool is_new;
  };
  for (auto restarts : {false, true})
    for (auto x : {change{true, same, false}, change{true, other, true},
                   change{true, gone, true}, change{false, same, false},
                   change{false, other, true}, change{false, gone, false}}) {
      CAPTURE(restarts, x.is_seen_missing, x.found);
      partition_fixture at;
      at.store("a");
      at.status();
      at.topic->is_missing = x.is_seen_missing;
      at.status();
      at.topic->is_missing = false;
      at.topic->end = 5;
      if (x.found == other)
        ++at.topic->stored.at(0).stored_at.value;
      else if (x.found == gone)
        at.topic->stored.clear();
      if (restarts)
        at.start();
      else if (!x.is_seen_missing)
        at.advance(10'000);
      CHECK((at.status().code() != ec::none) == x.is_new);
      at.start();
      CHECK((at.status().value().info.epoch != incarnation{7}) == x.is_new);
    }
}

TEST_CASE_METHOD(partition_fixture,
                 "a partition shares its row with older versions", "[engine]") {
  store("a");
  status();
  auto& row = rows.at("partition 4294967303");
  CHECK(row == "7 0 1");
  row = "8 0 1"; // One of them has found a new topic.
  ++topic->stored.at(0).stored_at.value;
  start();
  auto now = status();
  REQUIRE(now.code() == ec::none);
  CHECK(now.value().info.epoch == incarnation{8});
}

TEST_CASE_METHOD(partition_fixture,
                 "a partition keeps its epoch when retention passes its record",
                 "[engine]") {
  store("a");
  status();
  store("b");
  for (auto is_seen_missing : {false, true}) {
    topic->stored.erase(topic->stored.begin());
    ++topic->start;
    topic->is_missing = is_seen_missing;
    status();
    topic->is_missing = false;
    start();
    auto now = status();
    REQUIRE(now.code() == ec::none);
    CHECK(now.value().info.epoch == incarnation{7});
  }
}

TEST_CASE_METHOD(partition_fixture,
                 "a retry fetches one event, unless a neighbour was retried",
                 "[engine]") {
  for (int id = 0; id < 50; ++id)
    store(std::to_string(id));
  for (uint64_t offset : {40, 0, 1, 2, 30}) {
    auto found = ask<read_result>(atom::read_v,
                                  read_request{log_offset{offset}, 1, 1'000});
    REQUIRE(found.code() == ec::none);
    CHECK(found.value().batches.at(0).first_offset.value == offset);
  }
  CHECK(topic->single_fetches == std::vector<uint64_t>{40, 0});
}

TEST_CASE_METHOD(partition_fixture, "a read of a partition moves over holes",
                 "[engine]") {
  store("a");
  topic->end = 6;
  store("b");
  topic->end = 9;
  status();
  struct row_of_read {
    uint64_t from;
    uint32_t events_max;
    size_t batches;
    uint64_t next;
  };
  for (auto x : {row_of_read{0, 9, 2, 9}, row_of_read{0, 1, 1, 1},
                 row_of_read{1, 1, 1, 9}, row_of_read{7, 1, 0, 9}}) {
    auto found = ask<read_result>(
      atom::read_v, read_request{log_offset{x.from}, x.events_max, 1'000});
    REQUIRE(found.code() == ec::none);
    CHECK(found.value().batches.size() == x.batches);
    CHECK(found.value().next.value == x.next);
  }
}

} // namespace eventd::actors
