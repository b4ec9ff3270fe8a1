// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "storage/rocks/database.hpp"

namespace eventd::storage {

/// RocksDB numbers the families in the order in which we create them.
inline constexpr uint32_t schedule_family_id = 0;
inline constexpr uint32_t state_family_id = 1;
inline constexpr uint32_t idx_family_id = 2;
inline constexpr uint32_t first_log_family_id = 3;

constexpr uint32_t family_id(family where) {
  switch (where.which) {
  case family::kind::schedule:
    return schedule_family_id;
  case family::kind::state:
    return state_family_id;
  case family::kind::idx:
    return idx_family_id;
  case family::kind::log:
    break;
  }
  return first_log_family_id + static_cast<uint32_t>(where.shard.value);
}

/// What RocksDB's MANIFEST says. RocksDB itself tells this only of a database
/// that it can open.
struct manifest {
  struct table {
    uint32_t family = 0;
    std::string first_key = {};
    std::string last_key = {};
  };

  std::map<uint64_t, table> tables; ///< By the number in the file's name.
  std::set<uint64_t> removed_tables;
  /// For each family, the first write-ahead log that is not in its tables.
  std::map<uint32_t, uint64_t> first_logs;
  std::set<uint32_t> marks; ///< The families of data_features.hpp.
  uint64_t last_sequence = 0;
  bool is_sound = false; ///< Otherwise the above may lack something.
  bool is_cut = false;   ///< It lacks something that `SYNCED` says was synced.
  std::string path;
};

/// Returns as much as can be read of the MANIFEST in use, or of the newest one
/// if CURRENT does not tell. Blocks.
manifest read_manifest(const std::string& dir);

/// Returns 12 for "DIR/MANIFEST-000012", and 0 for other kinds of files.
uint32_t manifest_number(const std::string& path);

/// Returns "DIR/000012.sst" for 12 and ".sst".
std::string numbered_file(const std::string& dir, uint64_t number,
                          const char* ending);

} // namespace eventd::storage
