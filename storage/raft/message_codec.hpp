// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "storage/model/error.hpp"
#include "storage/raft/message.hpp"

namespace eventd::storage {

/// A message and the replicas it goes between, as it travels between nodes.
struct raft_packet {
  shard_id shard;
  uint64_t from = 0; ///< Raft server id of the sender.
  uint64_t to = 0;   ///< Of the receiver: messages to an older life go nowhere.
  /// From a leader: its steady clock. In an answer to it: the stamp of the
  /// newest message of that kind which the follower took in this term. 0: none.
  /// Unit: microseconds.
  uint64_t stamp_us = 0;
  raft_message message;
  /// The sender's election timeout. 0 if either node is older than protocol 13:
  /// then neither this field nor the next two are sent.
  uint32_t election_ms = 0;
  uint64_t syncs = 0; ///< See `sync_ledger`.
  uint64_t receiver_syncs = 0;
};

/// Returns the packet's bytes. The link below checks them against damage.
/// @param out the bytes that go before it
std::string encode(const raft_packet& x, std::string out = {});

/// `message.peer` is the sender. The payloads are copied.
/// @errors `ec::corrupt_record`: not what `encode` makes
result<raft_packet> decode_raft_packet(std::string_view bytes);

} // namespace eventd::storage
