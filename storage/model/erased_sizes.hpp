// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/erased_set.hpp"

namespace eventd::storage {

/// The erased events of a range, and the bytes that they have in the log. Each
/// has its share of its entry's header.
struct erased_piece {
  offset_range range;
  uint64_t events = 0;
  uint64_t bytes = 0;

  bool operator==(const erased_piece&) const = default;
};

/// The result of measuring the first events of an `erased_set`.
struct measured_erasures {
  std::vector<erased_piece> pieces = {};
  std::optional<log_offset> next = {}; ///< None: the set has no more.
};

/// Knows how many bytes of a channel's log belong to erased events (decision
/// 75). It is a cursor row, which the leader stores after each erase. Pure.
class erased_sizes {
public:
  /// It has the prefix of `erased_keys_row`, so that every release restores it
  /// together with the events.
  static constexpr std::string_view row_prefix = "erased/bytes/";

  /// Beyond this, small neighbours are joined. A joined piece has at most
  /// 2 / `pieces_max` of all bytes, which bounds the error of `bytes_from`.
  static constexpr size_t pieces_max = 1'024;

  static std::string row_of(channel_id channel);

  /// Returns an empty value for an empty or damaged row.
  static erased_sizes decode(std::string_view row);
  /// As varints: [version][for each piece: gap, length, events, bytes].
  std::string encode() const;

  /// It has all events of the `erased_set` with this version.
  raft_index version() const { return version_; }
  void set_version(raft_index version) { version_ = version; }

  /// Drops the pieces below `start`, and adds events that it does not have yet.
  void add(std::span<const erased_piece> pieces, log_offset start);

  /// Returns the bytes of the erased events from `first` on. If `first` cuts a
  /// piece, it assumes that the events of that piece have the same size.
  uint64_t bytes_from(log_offset first, const erased_set& erased) const;

private:
  raft_index version_;
  std::vector<erased_piece> pieces_; ///< Ascending, and none overlaps another.
};

} // namespace eventd::storage
