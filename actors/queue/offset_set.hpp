// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

namespace eventd::actors {

/// A set of offsets that takes memory only for each gap.
class offset_set {
public:
  uint64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  /// The first offset of each range, by the end of that range.
  const std::map<uint64_t, uint64_t>& ranges() const { return ranges_; }

  /// Returns the lowest offset that is not below `from`.
  std::optional<uint64_t> first(uint64_t from = 0) const {
    auto x = ranges_.upper_bound(from);
    if (x == ranges_.end())
      return {};
    return std::max(from, x->second);
  }

  bool contains(uint64_t x) const { return first(x) == x; }

  /// @pre it has none of them
  void add(uint64_t begin, uint64_t end) {
    if (begin >= end)
      return;
    size_ += end - begin;
    auto before = ranges_.extract(begin);
    auto after = ranges_.upper_bound(end);
    if (after != ranges_.end() && after->second == end) {
      after->second = before ? before.mapped() : begin;
    } else if (before) {
      before.key() = end;
      ranges_.insert(after, std::move(before));
    } else {
      ranges_.emplace_hint(after, end, begin);
    }
  }

  /// @pre it has all of them, and that is at least one
  void remove(uint64_t begin, uint64_t end) {
    size_ -= end - begin;
    auto x = ranges_.upper_bound(begin);
    if (x->second < begin)
      ranges_.emplace_hint(x, begin, x->second);
    if (x->first == end)
      ranges_.erase(x);
    else
      x->second = end;
  }

private:
  std::map<uint64_t, uint64_t> ranges_;
  uint64_t size_ = 0;
};

} // namespace eventd::actors
