// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include <caf/actor_clock.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "storage/index/node_index.hpp"
#include "storage/log/tail_cache.hpp"
#include "storage/read/entry_cache.hpp"
#include "storage/rocks/database.hpp"
#include "storage/state/copy.hpp"

namespace eventd::actors {

struct reader_state {
  static constexpr const char* name = "eventd.reader";

  reader_state() = default;

  reader_actor::pointer self = nullptr;
  const storage::database* database = nullptr;
  std::shared_ptr<node_stats> stats;
  mender_actor mender; ///< Null: the node is alone.
  log_writer_actor log_writer;
  std::shared_ptr<storage::entry_cache> entries; ///< May be null.
  storage::index_ptr index;                      ///< May be null.
  /// Lookups take the newest events from it. May be null.
  std::shared_ptr<const storage::tail_cache> tail;

  /// Fails: offset_trimmed, corrupt_record, io_error.
  result<read_result> read(const stored_read_request& x);
  result<log_chunk> fetch(shard_id shard, raft_index from, raft_index upto,
                          uint64_t bytes_max) const;
  result<state_chunk> fetch_state(const state_request& what);
  result<trim_plan> retain(const channel_info& channel,
                           const channel_settings& settings, channel_time now,
                           const erased_space& erased) const;
  /// What another node mends itself with. Is never mended before.
  result<log_chunk> give(const damaged_place& place) const;

  /// Answers what `read` gives. Where it meets damage, that is mended from
  /// another node first, or from the own log where this one is alone, and
  /// `read` called again; its error is answered only where nobody has it whole.
  template <class T>
  caf::result<T> answer(std::function<result<T>()> read);

  /// The same for events that wait, which only another node can repair.
  caf::result<schedule_page> read_waiting(const schedule_query& what) const;

  /// A state that another node fetches piece by piece.
  struct copy {
    uint64_t token;
    shard_id shard;
    storage::copied_state state;
    caf::actor_clock::time_point read_at;
  };
  /// Room for one more; those that nobody reads any more go.
  result<void> make_room();
  std::deque<copy> copies; ///< Bounded.
  uint64_t next_token = 1;

private:
  result<storage::copied_state> read_part(const state_request& what) const;
  template <class T>
  void mend_and_repeat(std::function<result<T>()> read,
                       caf::typed_response_promise<T> promise, failure why,
                       int mends_left);
  /// Calls `done` when the place was written anew, `failed` when it can not be.
  template <class Done, class Failed>
  void mend(const damaged_place& place, Done done, Failed failed);
};

/// Reads from the disk for one asker at a time, and for others while what one
/// asked for is being mended. Blocking: spawn it detached; tests may spawn it
/// on their scheduler. `database` outlives the actor. Without a `mender`, on a
/// node that is alone, a damaged record is answered as it is.
reader_actor::behavior_type
reader(reader_actor::stateful_pointer<reader_state> self,
       const storage::database* database, std::shared_ptr<node_stats> stats,
       mender_actor mender, log_writer_actor log_writer,
       std::shared_ptr<storage::entry_cache> entries, storage::index_ptr index,
       std::shared_ptr<const storage::tail_cache> tail);

} // namespace eventd::actors
