// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <utility>

#include "actors/base/budgets/node_memory.hpp"

namespace eventd::runtime {

using actors::byte_budget;
using actors::memory_pool;

/// What one holder took of two budgets, of all and of those that it shares one
/// with, and gives back at its end.
class held_bytes {
public:
  /// @pre both outlive it
  held_bytes(byte_budget& all, byte_budget& own) : all_(&all), own_(&own) {}
  held_bytes(held_bytes&& other) noexcept
    : all_(other.all_), own_(other.own_),
      bytes_(std::exchange(other.bytes_, 0)) {}
  held_bytes& operator=(held_bytes&&) = delete;
  ~held_bytes() {
    all_->give_back(bytes_);
    own_->give_back(bytes_);
  }

  /// @returns false, and keeps what it has, where so many are too many
  bool grow_to(size_t bytes) {
    if (bytes <= bytes_)
      return true;
    auto more = bytes - bytes_;
    if (!own_->take(more))
      return false;
    if (!all_->take(more)) {
      own_->give_back(more);
      return false;
    }
    bytes_ = bytes;
    return true;
  }

private:
  byte_budget* all_;
  byte_budget* own_;
  size_t bytes_ = 0;
};

} // namespace eventd::runtime
