// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/state/copy.hpp"

/// Copies the rows of a shard's waiting events, one page at a time. A page
/// replaces a range of keys in place, so rows may be ahead of the applied
/// index, but never behind it. Entries change these rows without reading them.
/// So all are exact again once the newest page's entry is applied: decision 49.
namespace eventd::storage {

/// Returns the key at which the first page begins.
std::string first_page_key(shard_id shard);

/// Reads the page that begins at `from`. It shows all entries up to
/// `applied_min`, and none after the result's `applied`. Its rows take at most
/// `bytes_max` of memory, unless it has only one. Blocking.
/// @errors `ec::conflict`: `applied_min` is not applied here;
///   `ec::invalid_request`, `ec::corrupt_record`, `ec::corrupt_store`,
///   `ec::io_error`
result<copied_state> read_page(const database& db, shard_id shard,
                               const std::string& from, raft_index applied_min,
                               uint64_t bytes_max);

/// False for a whole state, with which an older node answers any request.
bool is_page(std::string_view bytes);

struct waiting_page {
  std::vector<row_change> rows; ///< To write in one piece.
  /// Where the next page begins. All rows `by_time` come before `by_hash`.
  std::optional<std::string> next;
};

/// @errors `ec::corrupt_record`, also if the page does not begin at `from`
result<waiting_page> open_page(shard_id shard, const std::string& from,
                               std::string_view bytes);

/// Returns the last entry that the shard's waiting events may show. They are
/// exact if it is the applied one. Blocking.
result<raft_index> load_ahead(const database& db, shard_id shard);

/// Whether any shard has pages that its totals do not count yet. Blocking.
bool has_pages_ahead(const database& db);

/// For a shard that will never get the entries after `applied`: drops the
/// events that they have brought, and makes hashes and totals match the rest.
/// Nothing else may use the database. Blocking.
result<void> drop_ahead(database& db, shard_id shard, raft_index applied);

} // namespace eventd::storage
