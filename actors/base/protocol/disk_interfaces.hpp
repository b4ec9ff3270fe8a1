// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/base/protocol/atoms.hpp"
#include "actors/base/protocol/messages.hpp"

/// The actors that look after a node's files in the background.
namespace eventd::actors {

/// MENDER: writes anew what is damaged here and whole on another node.
using mender_actor = caf::typed_actor<
  // Answers how many rows were written, all synced: read again. None: there is
  // no such row on any node.
  // Fails: corrupt_record (no other node has it), overloaded, timeout.
  caf::replies_to<atom::mend, damaged_place>::with<uint64_t>,
  // The same for the events that wait in a shard. After a failure, the repair
  // goes on. Fails: timeout.
  caf::replies_to<atom::mend, shard_id>::with<uint64_t>,
  // This shard's state is damaged. It finds out where, and what can be done.
  caf::reacts_to<atom::report, shard_id>,
  // To itself: the next step in the repair of waiting events.
  caf::reacts_to<atom::copy>,
  // To itself, every few seconds: looks at damage that is not repaired.
  caf::reacts_to<atom::check>,
  // To itself: what waits for a node that is away.
  caf::reacts_to<atom::tick>>;

/// SCRUBBER: looks for damage where nobody reads; blocks, on its own thread.
using scrubber_actor = caf::typed_actor<
  // To itself: the next piece.
  caf::reacts_to<atom::tick>>;

/// INDEXER: keeps the lookup index in step with the logs; blocks.
using indexer_actor = caf::typed_actor<
  // Answers once the hashes of removed events have left the index's files.
  // Fails: io_error.
  caf::replies_to<atom::erase>::with<bool>,
  // The feed is filling up.
  caf::reacts_to<atom::flush>,
  // To itself: the next piece of a gap, and all that is due.
  caf::reacts_to<atom::load>, caf::reacts_to<atom::tick>>;

/// RECLAIMER: gives disk space back; blocks long, so it has its own thread.
using reclaimer_actor = caf::typed_actor<
  // Rewrites a shard's log below an index. No answer.
  caf::reacts_to<atom::reclaim, shard_id, raft_index>,
  // Answers once all that is removed has left the database's files.
  // Fails: no_space, conflict, corrupt_store, io_error.
  caf::replies_to<atom::erase>::with<bool>,
  // Notes that the erasure which began at this time is complete, and removes
  // what was set aside. Fails: conflict, io_error.
  caf::replies_to<atom::erased, int64_t>::with<bool>,
  // To itself: the next step of the erasure.
  caf::reacts_to<atom::erase, atom::tick>,
  // To itself: does what was asked for.
  caf::reacts_to<atom::tick>>;

/// AUDIT READER: returns a page of this node's audit log. It takes whether that
/// is of the refusals, the earliest time, and the id of the line before.
using audit_reader_actor = caf::typed_actor<
  caf::replies_to<atom::read, bool, int64_t, std::string>::with<std::string>>;

/// ERASER: sees to it that removed data leaves this node's files in time.
using eraser_actor = caf::typed_actor<
  // Asks for an erasure that begins after this request. Answers its ticket.
  caf::replies_to<atom::erase>::with<uint64_t>,
  // Whether the erasure with this ticket is complete. Fails as that has failed,
  // or: not_found (the ticket is not of this start of the node).
  caf::replies_to<atom::status, uint64_t>::with<bool>,
  // Answers once this node has applied the entry. Fails: timeout, overloaded.
  caf::replies_to<atom::await, shard_id, raft_index>::with<raft_index>>;

} // namespace eventd::actors
