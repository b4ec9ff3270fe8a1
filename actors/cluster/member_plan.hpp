// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/protocol/messages.hpp"
#include "actors/base/protocol/node_requests.hpp"
#include "actors/base/stats/disk_health.hpp"
#include "storage/raft/configuration.hpp"

/// Which servers a shard shall have, and the next step to it. Plain values.
namespace eventd::actors {

/// A node as this one sees it.
struct node_view {
  uint64_t node = 0;
  std::string address;
  uint64_t server = 0; ///< Raft server id; 0: it was never reached.
  bool connected = false;
  std::string version;  ///< Of its eventd; empty: it was never reached.
  bool leaving = false; ///< It stops, and so takes no lead over.
  bool member = false;  ///< It is in shard 0, or is being added.
  /// The newest protocol between nodes that it speaks, or spoke when it was
  /// there last.
  uint32_t protocol = 1;
  disk_state disk = disk_state::ok;
  /// A connection to it or from it has recently hung while small packets
  /// passed.
  bool has_stalled = false;
};

/// One step towards the voters that are wanted; at most one server changes.
struct member_step {
  enum class kind : uint8_t {
    done,
    change,   ///< To `servers`.
    promote,  ///< Bring `server` up to date, then `servers`.
    transfer, ///< Its leader leaves: another one first.
    wait,     ///< Something is not committed yet.
  } what = kind::done;
  uint64_t server = 0;
  std::vector<storage::raft_server> servers{};
};

bool is_voter(const server_status& x);

/// The servers of shard 0 after what is asked for, after nodes that came back
/// with a new directory have taken the place of their old servers, and after
/// each standby that is there votes, also if whoever asked for it is gone. A
/// standby that is away is a standby here, too.
std::vector<storage::raft_server>
wanted_voters(const std::vector<storage::raft_server>& now,
              const std::vector<node_view>& nodes,
              const std::optional<member_change>& asked);

/// New servers first, so that there is never a moment with fewer. But a server
/// whose node has another disk by now goes before its successor votes: it will
/// never be back, and both together would only make the majority larger.
member_step next_member_step(const shard_status& now,
                             const std::vector<storage::raft_server>& wanted);

/// Whether the node votes in every shard, and each has committed that.
bool votes_everywhere(uint64_t node, const std::vector<shard_status>& shards);

/// Whether the node has a server in any shard.
bool has_a_server(uint64_t node, const std::vector<shard_status>& shards);

/// Whether another node may take the lead of the shard over: one of its voters
/// that is there and does not stop. Where its servers are not known: any node.
bool has_heir(const shard_status& shard, const std::vector<node_view>& nodes,
              uint64_t self);

/// Whether the node may be handed a lead without need. Its disk, and most of
/// the connected ones, must be fast, because the shard pauses for the election.
bool is_quickly_elected(uint64_t node, const std::vector<node_view>& nodes);

/// Whether each majority of the connected members has a stalled disk.
bool needs_stalled_disk(const std::vector<node_view>& nodes);

/// Names the missing nodes if too few members are connected for a majority.
/// Returns an empty text otherwise.
std::string why_no_majority(const std::vector<node_view>& nodes);

/// Whether the operator keeps leads off the node. The servers of shard 0 say
/// so: the mark outlives a restart and a new disk, and ends with the
/// membership.
bool is_cordoned(uint64_t node,
                 const std::vector<storage::raft_server>& servers);

/// Returns the step of shard 0 that sets or lifts a cordon, if that is asked.
member_step next_cordon_step(const shard_status& first,
                             const member_change& asked);

std::vector<storage::raft_server> servers_of(const shard_status& x);

/// Where a server is dialed: "127.0.0.4:7001" of "127.0.0.4:7001#77", as the
/// second server of a node is called in its group.
std::string dialed_address(const storage::raft_server& x);

} // namespace eventd::actors
