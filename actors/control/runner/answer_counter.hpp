// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

#include "storage/model/error.hpp"

namespace eventd::actors {

using done_handler = std::function<void(result<void>)>;

/// Returns a handler that takes `ec::not_found` for a success.
inline done_handler unless_not_found(done_handler then) {
  return [then = std::move(then)](const result<void>& x) {
    then(x || x.error() == ec::not_found ? result<void>{} : x);
  };
}

/// Waits for several answers, and passes on one of their failures.
class answer_counter {
public:
  explicit answer_counter(done_handler then)
    : all_(std::make_shared<shared>()) {
    all_->then = std::move(then);
  }

  /// Returns a handler that has to be called once.
  done_handler expect() {
    ++all_->open;
    return [all = all_](const result<void>& done) { all->take(done); };
  }

  /// No more answers will be expected.
  void close() { all_->take({}); }

private:
  struct shared {
    size_t open = 1;
    result<void> outcome;
    done_handler then;

    void take(const result<void>& done) {
      if (!done)
        outcome = done;
      if (--open == 0)
        then(outcome);
    }
  };

  std::shared_ptr<shared> all_;
};

} // namespace eventd::actors
