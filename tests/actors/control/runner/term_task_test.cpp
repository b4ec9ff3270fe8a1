// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/term_task.hpp"

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

namespace eventd::actors {

namespace {

struct term_task_fixture {
  /// Waits for `answer`. Its frame holds a copy of `token`.
  term_task<> request() {
    auto held = token;
    co_return co_await from_callback(
      [this, held](auto callback) { callbacks.emplace_back(callback); });
  }

  void answer(size_t index, const result<void>& outcome = {}) {
    std::exchange(callbacks.at(index), nullptr)(outcome);
  }

  static term_task<> immediate(result<void> outcome = {}) {
    return from_callback([&](auto callback) { callback(outcome); });
  }

  term_task<> in_sequence(size_t count, bool is_immediate = false) {
    for (size_t i = 0; i < count; ++i) {
      auto step = is_immediate ? immediate() : request();
      if (auto ok = co_await std::move(step); !ok)
        co_return ok;
    }
    co_return {};
  }

  term_task<> concurrently(size_t count, result<void> first = {}) {
    task_group group;
    group.add(immediate(first));
    for (size_t i = 0; i < count; ++i)
      group.add(request());
    co_return co_await group.join();
  }

  term_task<> record(term_task<> task) {
    auto done = co_await std::move(task);
    outcomes += done ? "ok" : name_of(done.error().code);
    co_return {};
  }

  void start(term_task<> task) { term->add(record(std::move(task))); }

  std::shared_ptr<int> token = std::make_shared<int>();
  std::vector<std::function<void(result<void>)>> callbacks;
  std::string outcomes;
  std::unique_ptr<task_group> term = std::make_unique<task_group>();
};

} // namespace

TEST_CASE_METHOD(term_task_fixture,
                 "a task starts immediately, and resumes with each answer",
                 "[actors][controller][task]") {
  start(in_sequence(3));
  CHECK(callbacks.size() == 1);
  answer(0);
  CHECK(outcomes == "");
  answer(1, failure{ec::timeout});
  CHECK(outcomes == "timeout");
  CHECK(callbacks.size() == 2);
}

TEST_CASE_METHOD(term_task_fixture,
                 "the end of a term destroys its tasks, and resumes none",
                 "[actors][controller][task]") {
  start(in_sequence(2));
  start(concurrently(2));
  CHECK(token.use_count() > 1);
  if (GENERATE(true, false))
    term->cancel();
  else
    term.reset();
  CHECK(token.use_count() == 1);
  for (size_t i = 0; i < 3; ++i)
    answer(i);
  CHECK(outcomes == "");
  CHECK(callbacks.size() == 3);
}

TEST_CASE_METHOD(term_task_fixture, "a loop in a task does not grow the stack",
                 "[actors][controller][task]") {
  start(in_sequence(100'000, GENERATE(true, false)));
  for (size_t i = 0; outcomes.empty(); ++i)
    answer(i);
  CHECK(outcomes == "ok");
}

TEST_CASE_METHOD(term_task_fixture,
                 "a task group waits for all, and returns the latest failure",
                 "[actors][controller][task]") {
  start(concurrently(3, failure{ec::internal}));
  answer(2, failure{ec::timeout});
  answer(0, failure{ec::conflict});
  CHECK(outcomes == "");
  answer(1);
  CHECK(outcomes == "conflict");
}

TEST_CASE_METHOD(term_task_fixture,
                 "a task group does not wait for tasks that have returned",
                 "[actors][controller][task]") {
  start(concurrently(0, failure{ec::conflict}));
  CHECK(outcomes == "conflict");
}

TEST_CASE_METHOD(term_task_fixture,
                 "a task may resume and start other tasks of its group",
                 "[actors][controller][task]") {
  start(request());
  start(from_callback([this, held = token](auto callback) {
    answer(0, failure{ec::timeout});
    start(immediate());
    callbacks.emplace_back(callback);
  }));
  answer(1);
  CHECK(outcomes == "timeoutokok");
  CHECK(token.use_count() == 1); // The group has freed the frames.
}

TEST_CASE_METHOD(term_task_fixture, "ignore_not_found hides no other failure",
                 "[actors][controller][task]") {
  start(ignore_not_found(immediate(failure{ec::not_found})));
  start(ignore_not_found(immediate(failure{ec::timeout})));
  CHECK(outcomes == "oktimeout");
}

} // namespace eventd::actors
