// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>

#include "runtime/base/net/offload.hpp"

namespace eventd::runtime {

/// A figure that comes from the file system. A thread of its own reads it, so
/// a disk that hangs only makes it old. Threads: any.
template <class T>
class sampled {
public:
  /// Blocking: calls `read` once.
  explicit sampled(std::function<T()> read)
    : update_([last = last_, read = std::move(read)] {
        auto value = read();
        std::lock_guard guard{last->mutex};
        last->value = value;
      }) {
    update_();
  }

  /// Reads the figure again, but waits only briefly for that.
  task<bool> refresh() {
    return run_on(reader_, std::chrono::milliseconds{250}, update_);
  }

  T last() const {
    std::lock_guard guard{last_->mutex};
    return last_->value;
  }

  bool hangs() const { return reader_.busy_for() > std::chrono::seconds{2}; }

private:
  struct sample {
    std::mutex mutex;
    T value = {};
  };

  const std::shared_ptr<sample> last_ = std::make_shared<sample>();
  const std::function<void()> update_;
  file_thread reader_;
};

} // namespace eventd::runtime
