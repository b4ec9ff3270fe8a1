// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/condition_gate.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "storage/model/words.hpp"
#include "tests/actors/channel/index/index_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

struct condition_world : index_world {
  using outcomes = inquiry<std::vector<append_result>>;

  /// Each word is "ID SUBJECT DATA"; the last two may be left out.
  static event_batch about(const std::vector<std::string>& words) {
    std::string records;
    for (std::string_view text : words) {
      auto id = take_word(text);
      auto subject = take_word(text);
      add_event_about(records, id, "t", subject, text);
    }
    return open_events(records, static_cast<uint32_t>(words.size()));
  }

  void begin(channel_settings settings = {}) {
    start();
    orders = open("orders", std::move(settings));
    orders.epoch = status(orders).info.epoch;
  }

  outcomes append_if(uint64_t from, const std::vector<std::string>& words,
                     std::string filter = {}) {
    return ask<std::vector<append_result>>(
      caf::actor_cast<conditional_actor>(owner(orders)), atom::append_if_v,
      about(words),
      append_conditions{{{orders.epoch, log_offset{from}, std::move(filter),
                          static_cast<uint32_t>(words.size())}}});
  }

  static std::string told(const outcomes& answer) {
    if (!answer.answered())
      return "waits";
    if (answer.code() != ec::none)
      return std::string{name_of(answer.code())} + ' '
             + std::to_string(answer.answer().error().offset.value_or(0));
    std::string text;
    for (const auto& part : answer.value())
      text += is_undecided(part) ? "undecided;"
                                 : (part.stored > 0 ? "stored " : "repeat ")
                                     + std::to_string(part.first.value) + ';';
    return text;
  }

  channel_info orders;
};

} // namespace

TEST_CASE_METHOD(condition_world,
                 "a condition tells a retry from a conflict and a reused id",
                 "[actors][channel][condition]") {
  using words = std::vector<std::string>;
  auto [from, request, filter, outcome]
    = GENERATE(table<uint64_t, words, std::string, std::string>({
      {0, {"9 z"}, "", "stored 4;"},
      {0, {"9 z", "8 b"}, "", "condition_failed 2"},
      {3, {"9 b"}, "", "stored 4;"},
      {3, {"9"}, "", "condition_failed 3"},
      {4, {"9"}, "", "stored 4;"},
      {5, {"9 z"}, "", "offset_out_of_range 4"},
      {0, {"9 z"}, "subject IN ('b', 'y')", "condition_failed 2"},
      {0, {"9 a"}, "subject = 'y'", "stored 4;"},
      {0, {"0 a", "1 a"}, "", "repeat 0;"},
      // The filter does not match the request's own events.
      {0, {"0 a", "1 a"}, "subject = 'b'", "repeat 0;"},
      // Two writers have made their ids from the version.
      {0, {"0 a other"}, "", "condition_failed 0"},
      {0, {"0 a", "1 a other"}, "", "condition_failed 0"},
      {0, {"0 z"}, "", "id_reused 0"},
      {4, {"0 a other"}, "", "id_reused 0"},
      {0, {"3 c", "0 c"}, "FALSE", "id_reused 0"},
      {0, {"3 c", "9 c"}, "FALSE", "conflict 3"},
      {4, {"0 a", "9 a"}, "", "conflict 0"},
      {4, {"0 a", "1 a"}, "", "repeat 0;"},
    }));
  CAPTURE(from, request, filter);
  begin();
  auto is_restarted = GENERATE(false, true);
  REQUIRE(told(append_if(0, {"0 a", "1 a", "2 b", "3 c"})) == "stored 0;");
  if (is_restarted) {
    pass(250);
    restart();
  }
  CHECK(told(append_if(from, request, filter)) == outcome);
  CHECK(ids(orders).size()
        == 4 + (outcome.starts_with("stored") ? request.size() : 0));
}

TEST_CASE_METHOD(condition_world,
                 "an uncommitted event conflicts, once it is committed",
                 "[actors][channel][condition]") {
  begin({.dedup_window_ms = 0});
  auto is_active = GENERATE(false, true);
  std::string filter = GENERATE("", "subject = 'a'");
  if (is_active)
    REQUIRE(told(append_if(1, {"x x"})) == "offset_out_of_range 0");
  hold_writes();
  append(orders, about({"0 a"}));
  auto loser = append_if(0, {"1 a"}, filter);
  auto retry = append_if(0, {"0 a"}, filter);
  auto other = append_if(0, {"2 b"});
  CHECK(told(loser) + told(retry) + told(other) == "waitswaitswaits");
  release_writes();
  CHECK(told(loser) == "condition_failed 0");
  CHECK(told(retry) == "repeat 0;");
  CHECK(told(other) == "stored 1;");
}

TEST_CASE_METHOD(condition_world,
                 "of joined requests, only those without any doubt are stored",
                 "[actors][channel][condition]") {
  begin();
  REQUIRE(told(append_if(0, {"0 a"})) == "stored 0;");
  append_conditions conditions;
  for (uint32_t events : {1, 2, 1, 1, 2})
    conditions.requests.push_back({orders.epoch, log_offset{0}, "", events});
  auto answer = ask<std::vector<append_result>>(
    caf::actor_cast<conditional_actor>(owner(orders)), atom::append_if_v,
    about({"1 a", "2 b", "3 c", "4 c", "5 d", "6 e", "0 e"}), conditions);
  CHECK(told(answer) == "undecided;stored 1;undecided;stored 3;undecided;");
  CHECK(ids(orders) == std::vector<std::string>{"0", "2", "3", "5"});
  CHECK(told(append_if(0, {"7 d"})) == "condition_failed 3");
  CHECK(told(append_if(0, {"8 e"})) == "stored 4;");
}

TEST_CASE_METHOD(condition_world,
                 "a joined request is held to the subjects of its filter",
                 "[actors][channel][condition]") {
  begin();
  REQUIRE(told(append_if(0, {"0 a"})) == "stored 0;");
  append_conditions conditions;
  for (std::string subject : {"a", "x", "c", "y"})
    conditions.requests.push_back({orders.epoch,
                                   log_offset{0},
                                   "subject = '" + subject + "'",
                                   1,
                                   {subject}});
  auto answer = ask<std::vector<append_result>>(
    caf::actor_cast<conditional_actor>(owner(orders)), atom::append_if_v,
    about({"1 b", "2 c", "3 d", "0 a"}), conditions);
  CHECK(told(answer) == "undecided;stored 1;undecided;undecided;");
}

TEST_CASE_METHOD(condition_world,
                 "a search of a long log holds up no other publisher",
                 "[actors][channel][condition]") {
  begin();
  send(orders, 0, 3'000);
  pass(500);
  auto channel = owner(orders);
  auto slow = inquire<std::vector<append_result>>(
    system, caf::actor_cast<conditional_actor>(channel), atom::append_if_v,
    about({"late z"}),
    append_conditions{{{orders.epoch, log_offset{0}, "id LIKE 'quick'", 1}}});
  auto quick = ask<append_result>(channel, atom::append_v, about({"quick y"}));
  CHECK(quick.value().first == log_offset{3'000});
  CHECK(told(slow) == "condition_failed 3000");
  CHECK(told(append_if(6, {"a s5"})) == "condition_failed 105");
  CHECK(told(append_if(2'906, {"a s5"})) == "stored 3001;");
}

TEST_CASE_METHOD(condition_world,
                 "a condition on removed events or another epoch is refused",
                 "[actors][channel][condition]") {
  begin({.retention_events = 100});
  REQUIRE(told(append_if(0, {"0 a"})) == "stored 0;");
  send(orders, 1, 499, 100);
  pass(3'000);
  auto start = status(orders).earliest.value;
  REQUIRE(start > 0);
  CHECK(append_if(start - 1, {"1 z"}).code() == ec::offset_trimmed);
  CHECK(told(append_if(start, {"1 z"})) == "stored 500;");
  ++orders.epoch.value;
  CHECK(append_if(501, {"2 z"}).code() == ec::epoch_mismatch);
}
