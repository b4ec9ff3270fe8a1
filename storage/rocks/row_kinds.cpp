// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/row_kinds.hpp"

#include <algorithm>

namespace eventd::storage {

result<void> row_kind::check(std::string_view key,
                             std::string_view value) const {
  auto prefix_bytes = letter == no_letter ? 0 : state_key_prefix_bytes;
  auto fits = rest_bytes == any_name ? key.size() > prefix_bytes
                                     : key.size() == prefix_bytes + rest_bytes;
  if (!fits)
    return failure{ec::corrupt_record, "row: the key has a wrong length"};
  return checksum(value);
}

const row_kind* find_row_kind(std::string_view key) {
  for (const auto& kind : row_kinds)
    if (kind.letter != no_letter
        && key.starts_with(static_cast<char>(kind.letter)))
      return &kind;
  return nullptr;
}

std::vector<family> row_families(uint32_t shards) {
  std::vector<family> families;
  for (const auto& kind : row_kinds)
    for (shard_id shard; shard.value < shards; ++shard) {
      auto where = family_of(kind.owner, shard);
      if (std::ranges::none_of(families, [where](family x) {
            return x.which == where.which && x.shard == where.shard;
          }))
        families.push_back(where);
    }
  return families;
}

} // namespace eventd::storage
