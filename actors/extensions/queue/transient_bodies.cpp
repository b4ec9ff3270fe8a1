// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/transient_bodies.hpp"

#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// A smaller message counts for each queue: a look-up would save little.
constexpr size_t pooled_bytes_min = 2 * message_overhead_bytes;

/// A queue that holds less than this keeps up.
constexpr uint64_t short_queue_bytes = uint64_t{1} << 20;

} // namespace

bool transient_bodies::account::admits(uint64_t queue_bytes) const {
  return bytes_ < pool_.left() * (queue_bytes < short_queue_bytes ? 7 : 3);
}

void transient_bodies::account::add(event_batch& event) {
  auto size = event.buffer()->size();
  if (size >= pooled_bytes_min) {
    const std::lock_guard guard{mutex_};
    auto& [shared, count] = *holders_.try_emplace(event.buffer()).first;
    event.share_buffer(shared);
    if (count++ > 0)
      size = 0;
  }
  bytes_ += size + message_overhead_bytes;
  pool_.force(size + message_overhead_bytes);
}

void transient_bodies::account::remove(const event_batch& event) {
  auto size = event.buffer()->size();
  if (size >= pooled_bytes_min) {
    const std::lock_guard guard{mutex_};
    auto found = holders_.find(event.buffer());
    EVENTD_ASSERT(found != holders_.end());
    if (--found->second > 0)
      size = 0;
    else
      holders_.erase(found);
  }
  bytes_ -= size + message_overhead_bytes;
  pool_.give_back(size + message_overhead_bytes);
}

std::shared_ptr<transient_bodies::account>
transient_bodies::account_of(const std::string& namespace_name) {
  const std::lock_guard guard{mutex_};
  auto own = accounts_[namespace_name].lock();
  if (!own) {
    accounts_[namespace_name] = own = std::make_shared<account>(pool_);
    std::erase_if(accounts_, [](const auto& x) { return x.second.expired(); });
  }
  return own;
}

} // namespace eventd::actors
