// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/errors/error.hpp"
#include "actors/subscription/subscription_host.hpp"
#include "storage/model/backoff.hpp"

namespace eventd::actors {

/// In a partition of a channel that has moved, this holds the deliveries back
/// until the SUBSCRIPTION of the sealed log has passed its end.
class seal_wait {
public:
  seal_wait(subscription_host& host, const subscription_spec& spec)
    : host_(host), spec_(spec) {}

  bool holds_back() const { return spec_.predecessor && !has_passed_; }

  /// Says why the events wait.
  std::string reason() const {
    return "the events from before the move go first"
           + (problem_.empty()
                ? ""
                : ", and their delivery is not running: " + problem_);
  }

  /// Call it after a seek, which may have moved the other one back too.
  void begin_again() {
    has_passed_ = false;
    tries_ = 0;
    due_ms_ = 0;
    ++turn_;
  }

  /// Call it while events wait.
  void ask(int64_t now_ms) {
    if (now_ms < due_ms_)
      return host_.wake_at(due_ms_);
    if (std::exchange(is_asking_, true))
      return;
    auto heard = [this, turn = turn_](bool has_passed, std::string problem) {
      is_asking_ = false;
      problem_ = std::move(problem);
      has_passed_ = has_passed && turn == turn_;
      due_ms_ = host_.now_ms() + backoff<int64_t>(25, 1'000, tries_++);
      host_.pump();
    };
    host_.ask(spec_.predecessor, atom::status_v)
      .then(
        [heard](const subscription_status& x) { heard(x.has_passed_seal, {}); },
        [heard](const caf::error& why) {
          auto cause = from_caf(why);
          heard(false, cause.detail.empty() ? "no answer" : cause.detail);
        });
  }

private:
  subscription_host& host_;
  const subscription_spec& spec_;
  std::string problem_; ///< Why the last question has failed.
  int64_t due_ms_ = 0;
  uint32_t tries_ = 0;
  uint32_t turn_ = 0;
  bool is_asking_ = false;
  bool has_passed_ = false;
};

} // namespace eventd::actors
