// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/erased_sizes.hpp"

#include <algorithm>
#include <utility>

#include "storage/model/bytes.hpp"

namespace eventd::storage {

namespace {

/// Adds each piece to the one before it if `should_join(before, next)`.
void join_pieces(std::vector<erased_piece>& pieces, auto should_join) {
  for (const auto& next : std::exchange(pieces, {})) {
    if (pieces.empty() || !should_join(pieces.back(), next)) {
      pieces.push_back(next);
      continue;
    }
    auto& last = pieces.back();
    last.range.end = std::max(last.range.end, next.range.end);
    last.events += next.events;
    last.bytes += next.bytes;
  }
}

} // namespace

std::string erased_sizes::row_of(channel_id channel) {
  return std::string{row_prefix} + std::to_string(channel.value);
}

erased_sizes erased_sizes::decode(std::string_view row) {
  byte_reader in{row};
  erased_sizes sizes;
  sizes.version_ = raft_index{in.varint()};
  for (log_offset end; in.ok() && !in.at_end();) {
    auto first = end + in.varint();
    end = first + in.varint();
    auto events = in.varint();
    if (events == 0)
      return {};
    sizes.pieces_.push_back({{first, end}, events, in.varint()});
  }
  return in.ok() ? sizes : erased_sizes{};
}

std::string erased_sizes::encode() const {
  std::string out;
  put_varint(out, version_.value);
  log_offset end;
  for (const auto& [range, events, bytes] : pieces_)
    for (auto number : {range.first - std::exchange(end, range.end),
                        range.size(), events, bytes})
      put_varint(out, number);
  return out;
}

void erased_sizes::add(std::span<const erased_piece> pieces, log_offset start) {
  pieces_.append_range(pieces);
  std::erase_if(pieces_, [start](const erased_piece& piece) {
    return piece.range.end <= start;
  });
  std::ranges::sort(pieces_, {}, [](const auto& x) { return x.range.first; });
  join_pieces(pieces_, [](const auto& before, const auto& next) {
    return next.range.first < before.range.end;
  });
  if (pieces_.size() <= pieces_max)
    return;
  uint64_t bytes = 0;
  for (const auto& piece : pieces_)
    bytes += piece.bytes;
  // Any two neighbours then have more than this, which limits their number.
  auto most = 2 * bytes / pieces_max;
  join_pieces(pieces_, [most](const auto& before, const auto& next) {
    return before.bytes + next.bytes <= most;
  });
}

uint64_t erased_sizes::bytes_from(log_offset first,
                                  const erased_set& erased) const {
  uint64_t sum = 0;
  for (const auto& [range, events, bytes] : pieces_)
    if (range.first >= first) {
      sum += bytes;
    } else if (range.end > first) {
      auto left = std::min(erased.count({first, range.end}), events);
      auto part = static_cast<double>(left) / static_cast<double>(events);
      sum
        += bytes / events * left
           + static_cast<uint64_t>(part * static_cast<double>(bytes % events));
    }
  return sum;
}

} // namespace eventd::storage
