// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "storage/model/bytes.hpp"

namespace eventd::actors {

/// A set of offsets that takes memory only for each gap.
class offset_set {
public:
  /// A range grows and shrinks in place, which keeps the order.
  struct range {
    mutable uint64_t end;
    mutable uint64_t first;

    bool operator==(const range&) const = default;
    bool operator<(const range& x) const { return end < x.end; }
    auto operator<=>(uint64_t x) const { return end <=> x; }
  };

  uint64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  /// A search compares their ends.
  const std::set<range, std::less<>>& ranges() const { return ranges_; }

  /// Returns the lowest offset that is not below `from`.
  std::optional<uint64_t> first(uint64_t from = 0) const {
    auto x = ranges_.upper_bound(from);
    if (x == ranges_.end())
      return {};
    return std::max(from, x->first);
  }

  bool contains(uint64_t x) const { return first(x) == x; }

  /// @pre it has none of them
  void add(uint64_t begin, uint64_t end) {
    if (begin >= end)
      return;
    size_ += end - begin;
    auto before = ranges_.lower_bound(begin);
    auto joins_before = before != ranges_.end() && before->end == begin;
    auto after = joins_before ? std::next(before) : before;
    if (after != ranges_.end() && after->first == end) {
      after->first = joins_before ? before->first : begin;
      if (joins_before)
        ranges_.erase(before);
    } else if (joins_before) {
      before->end = end;
    } else {
      ranges_.insert(after, {end, begin});
    }
  }

  /// @pre it has all of them, and that is at least one
  void remove(uint64_t begin, uint64_t end) {
    size_ -= end - begin;
    auto x = ranges_.upper_bound(begin);
    if (x->first < begin)
      ranges_.insert(x, {begin, x->first});
    if (x->end == end)
      ranges_.erase(x);
    else
      x->first = end;
  }

  /// These two return whether the set has changed.
  bool insert(uint64_t x) {
    if (contains(x))
      return false;
    add(x, x + 1);
    return true;
  }
  bool erase(uint64_t x) {
    if (!contains(x))
      return false;
    remove(x, x + 1);
    return true;
  }

private:
  std::set<range, std::less<>> ranges_;
  uint64_t size_ = 0;
};

/// On disk, as varints: [n][n x (gap, length)].
inline void put_offsets(std::string& out, const offset_set& offsets) {
  storage::put_varint(out, offsets.ranges().size());
  uint64_t position = 0;
  for (auto [end, first] : offsets.ranges()) {
    storage::put_varint(out, first - std::exchange(position, end));
    storage::put_varint(out, end - first);
  }
}

/// Reads a set, and returns its part that is in `within`.
inline offset_set take_offsets(storage::byte_reader& in,
                               const offset_set& within) {
  offset_set offsets;
  uint64_t end = 0;
  for (auto n = in.varint(); n > 0 && in.ok(); --n) {
    auto first = std::max(end, end + in.varint());
    end = std::max(first, first + in.varint());
    for (auto i = within.ranges().upper_bound(first);
         i != within.ranges().end() && i->first < end; ++i)
      offsets.add(std::max(first, i->first), std::min(end, i->end));
  }
  return offsets;
}

} // namespace eventd::actors
