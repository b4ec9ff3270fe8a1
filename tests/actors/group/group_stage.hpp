// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <catch2/catch_test_macros.hpp>

#include "actors/group/group_core.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

/// A session whose lease is its id.
inline group_member session_named(const std::string& id, uint32_t room = 8) {
  group_member x;
  x.id = x.lease = id;
  x.lease_ms = 6'000;
  x.credit = x.calls = room;
  x.is_session = true;
  return x;
}

/// A `group_core` whose log and clock do what the test says.
struct group_stage : group_world {
  /// It is `ec::none` until it has come.
  template <class T>
  using later = std::shared_ptr<result<T>>;

  int64_t now = 0;
  int64_t wake_ms = INT64_MAX;
  bool has_slots = true;
  group_rows rows;
  size_t written_bytes = 0; ///< By the last write.
  std::function<void(result<void>)> writing;
  std::vector<answer_to_group<delivery_outcome>> posted;
  std::map<std::string, answer_to_group<http_reply>> called;
  std::optional<group_core> core;

  group_stage() { core.emplace(*this, "shop"); }

  void fail_over() {
    core->close();
    writing = {};
    REQUIRE(core.emplace(*this, "shop").load(rows));
    sync();
  }

  void sync() {
    while (writing)
      std::exchange(writing, {})({});
    core->flush();
  }

  /// There is a tick only if one was asked for.
  void pass(int64_t ms) {
    auto end = now + ms;
    while (wake_ms <= end) {
      now = std::max(now, std::exchange(wake_ms, INT64_MAX));
      core->tick();
      sync();
    }
    now = end;
  }

  later<group_answer> ask(group_request x, bool syncs = true) {
    auto out = std::make_shared<result<group_answer>>(failure{ec::none});
    core->ask(std::move(x), [out](result<group_answer> answer) {
      CHECK(out->error() == ec::none); // Nobody is answered twice.
      *out = std::move(answer);
    });
    if (syncs)
      sync();
    return out;
  }

  static group_request of(const std::string& id, group_verb verb,
                          std::string token = {}) {
    group_request x{verb, "shop/g", std::move(token), session_named(id, 1)};
    x.status = 200;
    x.timeout_ms = 1'000;
    x.wait_ms = group_wait_ms_max;
    return x;
  }

  std::vector<group_job> jobs_of(const std::string& id) {
    return ask(of(id, group_verb::take))->value().jobs;
  }

  /// Joins a session that asks for its jobs.
  void join(const group_member& member) {
    auto x = of(member.id, group_verb::join);
    x.member = member;
    ask(x);
    ask(of(member.id, group_verb::take));
  }

  void leave(const std::string& id, const char* reason) {
    auto x = of(id, group_verb::leave);
    x.reason = reason;
    ask(x);
  }

  size_t size() { return ask({})->value().members.size(); }

  later<delivery_outcome> deliver(uint64_t offset = 0, uint64_t term = 1) {
    auto x = request_for(group_mode::exclusive, offset);
    x.origin.term.value = term;
    return deliver(x);
  }

  static delivery_request request_for(group_mode mode, uint64_t offset = 0) {
    delivery_request x;
    x.target = to_uri({"shop/g", mode});
    x.event = tests::one_event("e");
    x.origin.subscription = "s";
    x.origin.offset.value = offset;
    x.origin.term.value = 1;
    return x;
  }

  later<delivery_outcome> deliver(const delivery_request& x) {
    auto out = std::make_shared<result<delivery_outcome>>(failure{ec::none});
    core->deliver(x, [out](auto outcome) { *out = std::move(outcome); });
    sync();
    return out;
  }

  int64_t now_ms() override { return now; }
  int64_t wall_ms() override { return now; }
  void wake_at(int64_t at_ms) override { wake_ms = std::min(wake_ms, at_ms); }
  uint64_t node() override { return 1; }
  bool may_use_slots() override { return has_slots; }
  void store(group_rows changes, answer_to_group<void> then) override {
    REQUIRE_FALSE(writing);
    writing = [=, this](result<void> done) {
      if (done) {
        written_bytes = 0;
        for (const auto& [key, text] : changes)
          written_bytes += key.size() + (rows[key] = text).size();
        std::erase_if(rows, [](const auto& x) { return x.second.empty(); });
      }
      then(done);
    };
  }
  void post_event(delivery_request,
                  answer_to_group<delivery_outcome> then) override {
    posted.push_back(std::move(then));
  }
  void post_call(const std::string& token, http_call,
                 answer_to_group<http_reply> then) override {
    called[token] = std::move(then);
  }
  void stop_call(const std::string&) override { FAIL("none is stopped"); }
  void warn(const std::string& line) override { FAIL(line); }
};

} // namespace eventd::actors
