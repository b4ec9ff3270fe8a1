// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/budgets/byte_semaphore.hpp"

#include <mutex>
#include <utility>

#include "storage/model/assert.hpp"

namespace eventd::actors {

/// Self-clocked fair queueing: a waiter's rank is that of the last granted one,
/// plus its own backlog and bytes. The lowest rank is next.
struct byte_semaphore::state {
  struct account {
    uint64_t used = 0;
    uint64_t rank = 0;
    waiters waiting;
  };

  /// Replaces bytes in use, and grants the permits that fit then.
  void change(const std::string& key, uint64_t before, uint64_t after) {
    auto& own = accounts[key];
    EVENTD_ASSERT(own.used >= before);
    own.used += after - before;
    while (own.used < capacity && !own.waiting.empty()) {
      auto next = own.waiting.extract(own.waiting.begin());
      own.rank = next.key();
      own.used += next.mapped()->demand_.bytes;
      next.mapped()->is_granted_ = true;
      next.mapped()->wake_();
    }
    if (own.used == 0)
      accounts.erase(key);
  }

  uint64_t capacity = 0;
  std::mutex mutex;
  std::map<std::string, account> accounts;
};

byte_semaphore::byte_semaphore(uint64_t capacity)
  : state_(std::make_shared<state>()) {
  EVENTD_ASSERT(capacity > 0);
  state_->capacity = capacity;
}

permit_ptr byte_semaphore::acquire(demand what, std::function<void()> wake) {
  auto made = std::make_shared<permit>(state_, std::move(what));
  const auto& [bytes, key, backlog] = made->demand_;
  const std::lock_guard guard{state_->mutex};
  auto& own = state_->accounts[key];
  if (own.used < state_->capacity) {
    own.used += bytes;
    made->is_granted_ = true;
  } else {
    made->wake_ = std::move(wake);
    made->place_ = own.waiting.emplace(own.rank + backlog + bytes, made.get());
  }
  return made;
}

byte_semaphore::permit::~permit() {
  const std::lock_guard guard{from_->mutex};
  if (is_granted_)
    from_->change(demand_.key, demand_.bytes, 0);
  else
    from_->accounts[demand_.key].waiting.erase(place_);
}

bool byte_semaphore::permit::is_contended() const {
  const std::lock_guard guard{from_->mutex};
  auto own = from_->accounts.find(demand_.key);
  return own != from_->accounts.end() && !own->second.waiting.empty();
}

void byte_semaphore::permit::resize(uint64_t bytes) {
  EVENTD_ASSERT(is_granted());
  const std::lock_guard guard{from_->mutex};
  from_->change(demand_.key, std::exchange(demand_.bytes, bytes), bytes);
}

} // namespace eventd::actors
