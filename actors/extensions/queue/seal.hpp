// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/extensions/queue/offset_set.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/units.hpp"

/// Before a stop or handover, a queue seals its cursor: it lists in `history`
/// which messages a client may have seen. The next QUEUE removes the seal from
/// the disk before it delivers, so a seal is still true after a crash. Pure.
namespace eventd::actors {

/// The last range of a seal covers all further ones.
inline constexpr size_t seal_ranges_max = 4'096;

/// On disk, as varints: [epoch][any number of (gap, length)].
inline std::string encode_seal(const offset_set& seen, incarnation epoch) {
  std::string out;
  storage::put_varint(out, epoch.value);
  uint64_t position = 0;
  auto room = seal_ranges_max;
  for (auto [end, first] : seen.ranges()) {
    storage::put_varint(out, first - position);
    position = --room > 0 ? end : seen.ranges().rbegin()->end;
    storage::put_varint(out, position - first);
    if (room == 0)
      break;
  }
  return out;
}

/// Returns none if there is no valid seal. One of another epoch comes from a
/// backup, and clients may have seen more since.
inline std::optional<offset_set> decode_seal(std::string_view bytes,
                                             incarnation epoch) {
  storage::byte_reader in{bytes};
  if (in.varint() != epoch.value || !in.ok())
    return {};
  offset_set seen;
  for (uint64_t position = 0; !in.rest().empty();) {
    auto first = position + in.varint();
    auto end = first + in.varint();
    if (!in.ok() || first < position || end <= first)
      return {};
    seen.add(first, end);
    position = end;
  }
  return seen;
}

} // namespace eventd::actors
