// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <utility>

#include <boost/container/deque.hpp>

#include "storage/model/assert.hpp"

namespace eventd::actors {

/// A queue that sums up the `requests()` and `bytes()` of its items. An item
/// has at least one request. Both counts may change only during its removal.
template <class T>
class counted_queue {
public:
  bool empty() const { return requests_ == 0; }
  size_t requests() const { return requests_; }
  size_t bytes() const { return bytes_; }
  const T& front() const { return items_.front(); }
  T& front() { return items_.front(); }
  auto begin() { return items_.begin(); }
  auto end() { return items_.end(); }
  auto begin() const { return items_.begin(); }
  auto end() const { return items_.end(); }

  void push_back(T&& x) { add(items_.emplace_back(std::move(x))); }
  void push_front(T&& x) { add(items_.emplace_front(std::move(x))); }

  /// Passes the first item to `use`, and removes it. `use` sees the sums
  /// without the item, and must not change the queue.
  void pop_front(auto use) {
    subtract(items_.front());
    use(items_.front());
    items_.pop_front();
    EVENTD_ASSERT(empty() == items_.empty());
  }

  /// The same for each item that `matches`.
  void remove_if(auto matches, auto use) {
    auto leaves = [&](T& item) {
      if (!matches(item))
        return false;
      subtract(item);
      use(item);
      return true;
    };
    if (!empty())
      items_.erase(std::remove_if(begin(), end(), leaves), end());
  }

  void refuse_all(const auto& why) {
    while (!empty())
      pop_front([&](T& item) { item.refuse(why); });
  }

  void free_if_empty() {
    if (empty())
      items_.shrink_to_fit();
  }

private:
  void add(const T& item) {
    requests_ += item.requests();
    bytes_ += item.bytes();
  }

  void subtract(const T& item) {
    requests_ -= item.requests();
    bytes_ -= item.bytes();
    EVENTD_ASSERT(!empty() || bytes_ == 0);
  }

  /// Most channels are idle, and an empty std::deque would take 0.6 KB.
  boost::container::deque<T> items_;
  size_t requests_ = 0;
  size_t bytes_ = 0;
};

} // namespace eventd::actors
