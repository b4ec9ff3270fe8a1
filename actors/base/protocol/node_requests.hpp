// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/state_part.hpp"
#include "storage/model/units.hpp"

/// Requests about the nodes of a cluster, and about what runs on one. Pure.
namespace eventd::actors {

/// What an operator asks of MEMBERSHIP.
struct member_change {
  enum class kind : uint8_t { add, remove, replace, cordon, uncordon };

  kind what = kind::add;
  uint64_t node = 0;
  std::string address; ///< With `add`.

  friend bool operator==(const member_change&, const member_change&) = default;
};

/// By `member_change::kind`. Nodes send these words.
inline constexpr auto member_verbs = std::to_array<std::string_view>(
  {"add", "remove", "replace", "cordon", "uncordon"});

inline std::string verb_of(const member_change& x) {
  return std::string{member_verbs.at(static_cast<size_t>(x.what))};
}

/// Asks for the newest reports whose keys begin with a `report_prefix`.
struct report_query {
  std::string prefix; ///< Empty: all.
  /// If there are any, only these prefixes are wanted. Nodes before protocol
  /// version 5 ignore them.
  std::vector<std::string> chosen = {};
};

/// Asks another node for a piece of a shard's applied state.
struct state_request {
  shard_id shard;
  uint64_t token = 0;  ///< From the previous piece. 0 begins a new copy.
  uint64_t offset = 0; ///< In bytes.
  /// An older node gets none of the following, and sends its whole state.
  state_part part = state_part::whole;
  raft_index applied_min = {}; ///< A state before this entry is of no use.
  std::string from = {};       ///< The key at which a page begins.
  uint64_t bytes_max = 0;      ///< Of a page.
  /// The asker's term; 0: any. With a state from a later term, it could still
  /// follow a deposed leader, which would overwrite the copied entries.
  raft_term term_max = {};
};

} // namespace eventd::actors
