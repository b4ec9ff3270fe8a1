// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>
#include <caf/unit.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/atoms.hpp"
#include "actors/base/protocol/disk_interfaces.hpp"
#include "actors/base/protocol/index.hpp"
#include "actors/base/protocol/inquiry.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/base/protocol/node_requests.hpp"
#include "actors/base/protocol/objects.hpp"
#include "storage/log/write_job.hpp"
#include "storage/raft/message_codec.hpp"
#include "storage/state/shard_state.hpp"

// These never leave the node.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::storage::write_job)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::storage::raft_packet)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::vector<eventd::storage::log_record>)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<eventd::storage::shard_state>)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::object_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::object_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::object_list)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::object_changes)
// LINK writes these itself: see actors/cluster/link/translation.hpp.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::forwarded_change)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::object_response)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::inquiry_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::inquiry_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::member_change)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::report_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::state_request)

/// All actors of eventd, by the messages they take. Every request can also
/// fail with `ec::shutting_down` and `ec::actor_died`.
namespace eventd::actors {

// The headers of these bring Boost.JSON along.
struct cluster_view;
struct hook_request;
struct hook_response;
struct source_report;
struct workload_report;

/// CHANNEL: one named, ordered stream of events; gives offsets, owns no disk.
using channel_actor = caf::typed_actor<
  // Appends all of the batch or nothing; answers once durable.
  // Fails: overloaded, no_space, not_leader, not_ready, timeout (outcome
  // unknown).
  caf::replies_to<atom::append, event_batch>::with<append_result>,
  // The same for publishers' requests that came together: all are admitted or
  // none, and each is answered for itself. Only these are compared with their
  // originals, so one may be refused with id_reused.
  caf::replies_to<atom::append,
                  joined_append>::with<std::vector<append_result>>,
  // Reads committed events in offset order; empty at the end of the log.
  // Fails: offset_trimmed, offset_out_of_range, corrupt_record.
  caf::replies_to<atom::read, read_request>::with<read_result>,
  // Answers the first offset stored at or after a wall time; the end if none.
  // Fails: corrupt_record.
  caf::replies_to<atom::locate, log_time>::with<log_offset>,
  // Answers the end once it is beyond what the asker has seen, or when the
  // wait is over. Fails: overloaded.
  caf::replies_to<atom::await, await_request>::with<log_offset>,
  // Where the channel stands. Fails: not_leader, not_ready, overloaded.
  caf::replies_to<atom::status>::with<channel_status>,
  // Takes new settings. No answer.
  caf::reacts_to<atom::configure, channel_settings>>;

/// The same CHANNEL as it sees itself.
using channel_self_actor = channel_actor::extend<
  // Once a second: what is due.
  caf::reacts_to<atom::tick>>;

/// READER: reads events from the disk; may block, so it is one of a small pool.
using reader_actor = caf::typed_actor<
  // Fails: offset_trimmed, corrupt_record.
  caf::replies_to<atom::read, stored_read_request>::with<read_result>,
  // First offset stored at or after a wall time, of those from one offset up to
  // another, between which times never go back; the latter if none.
  caf::replies_to<atom::locate, channel_info, log_time, log_offset,
                  log_offset>::with<log_offset>,
  // Where the settings put the channel's start, seen from this time.
  caf::replies_to<atom::plan_trim, channel_info, channel_settings, channel_time,
                  erased_space>::with<trim_plan>,
  // Fails: corrupt_record, io_error.
  caf::replies_to<atom::read, channel_info,
                  erased_query>::with<storage::measured_erasures>,
  // These two load a dedup window. The second fails: corrupt_record, io_error.
  caf::replies_to<atom::plan_dedup, window_query>::with<window_plan>,
  caf::replies_to<atom::read, rows_query>::with<storage::index_run>,
  // Fails: corrupt_record, io_error, not_ready (the last block is not written).
  caf::replies_to<atom::read, block_query>::with<next_block>,
  // Entries of a shard's log, both ends included, all stored. It ends with the
  // entry that reaches so many bytes.
  // Fails: corrupt_record, corrupt_store, io_error.
  caf::replies_to<atom::records, shard_id, raft_index, raft_index,
                  uint64_t>::with<std::vector<storage::log_record>>,
  // For another node: entries from an index up to another, which is applied
  // here; at most so many bytes, but for one that is larger.
  caf::replies_to<atom::fetch, shard_id, raft_index, raft_index,
                  uint64_t>::with<log_chunk>,
  // For another node: a piece of the shard's applied state.
  // Fails: not_found (the token is too old), conflict (the state is).
  caf::replies_to<atom::fetch, state_request>::with<state_chunk>,
  // For another node that mends it: the record, or rows of `idx` from the one
  // on that holds the offset, as they are here and only if applied here.
  // Fails: corrupt_record (damaged here, too), not_found, conflict.
  caf::replies_to<atom::fetch_row, damaged_place>::with<log_chunk>,
  // Fails: corrupt_record, corrupt_store, io_error.
  caf::replies_to<atom::read, schedule_query>::with<schedule_page>,
  // Reads the shard's applied state anew.
  caf::replies_to<atom::load,
                  shard_id>::with<std::shared_ptr<storage::shard_state>>>;

/// REPLICA: drives one Raft group; proposes, commits, applies.
using replica_actor = caf::typed_actor<
  // Appends a payload to the shard's log; answers when it is applied.
  // Fails: not_leader, overloaded, no_space, timeout (outcome unknown).
  caf::replies_to<atom::propose, shared_bytes>::with<proposed>,
  // Takes a cursor into the next cursor entry; answers when it is durable.
  caf::replies_to<atom::commit, cursor_commit>::with<caf::unit_t>,
  // Answers the newest cursor of a subscription, committed or not, or empty.
  caf::replies_to<atom::cursor, std::string>::with<std::string>,
  // Answers once this replica has led for sure after it was asked: what was
  // committed before then is applied. Fails: not_leader.
  caf::replies_to<atom::confirm>::with<raft_index>>;

/// Follows the replicas. CONTROLLER implements it. Thread: scheduler.
using shard_watcher_actor = caf::typed_actor<
  // The node that leads the shard and serves; 0: none that is known.
  caf::reacts_to<atom::lead, shard_id, uint64_t>,
  // A resource as shard 0 has applied it here; no document: removed.
  caf::reacts_to<atom::changed, std::string, shared_bytes, raft_index>,
  // What was told of resources before counts no more: all are told again.
  caf::reacts_to<atom::reload>,
  // Another node is about to lead the shard. Answers once its subscriptions
  // rest and what they delivered is durable, or when that takes too long.
  caf::replies_to<atom::rest, shard_id>::with<caf::unit_t>>;

/// SHARD: the same REPLICA as its CHANNELs see it.
using shard_actor = replica_actor::extend<
  // Where a channel stands, once all that was proposed before is applied.
  // Makes the next proposal of the channel begin there.
  caf::replies_to<atom::place, channel_id>::with<channel_place>,
  // The same for its SCHEDULE, whose rows are then written, too. Admits one
  // change of them.
  caf::replies_to<atom::admit, channel_id>::with<channel_place>,
  // The committed cursors of these subscriptions; empty if one has none.
  caf::replies_to<atom::cursor,
                  std::vector<std::string>>::with<std::vector<std::string>>,
  // All channel ids below it are used up, as applied now. Shard 0 only.
  caf::replies_to<atom::next_id>::with<uint64_t>,
  // Writes what waits (cursors) and proposes nothing more.
  caf::replies_to<atom::stop>::with<caf::unit_t>,
  // Where the replica stands. Never fails.
  caf::replies_to<atom::status>::with<shard_status>,
  // Appends a change of the servers, in libraft's encoding, to the log; answers
  // when it is committed. Fails: not_leader, conflict, invalid_request.
  caf::replies_to<atom::change, std::string>::with<raft_index>,
  // Brings a server that does not vote up to date. Fails: not_leader.
  caf::replies_to<atom::promote, uint64_t>::with<raft_index>,
  // Begins to hand leadership to a server, or with 0 to the one that has most.
  // Answers the end of the log. Never fails: whether it happened is seen later.
  caf::replies_to<atom::transfer, uint64_t>::with<raft_index>,
  // The term of an entry that is applied here; 0: below the log's start, where
  // it is not known any more. Fails: conflict (not applied).
  caf::replies_to<atom::term, raft_index>::with<uint64_t>,
  // Answers once this replica has applied the entry. Bounded by its askers.
  caf::replies_to<atom::await, raft_index>::with<raft_index>,
  // Moves the start of the Raft log up to the entry, as far as that is applied;
  // with `true` also past followers, which then need a copy. Answers the start
  // once it is durable. Fails: not_ready (it is installing a copy), conflict
  // (another node is copying).
  caf::replies_to<atom::move_start, raft_index, bool>::with<raft_index>,
  // A message of another server's replica.
  caf::reacts_to<atom::raft, storage::raft_packet>,
  // A connection to or from another node is new: what went over the one before
  // may be lost.
  caf::reacts_to<atom::connected>,
  // To itself: the probe that waited.
  caf::reacts_to<atom::connected, atom::tick>,
  // Tells the watcher what it may know now, and every change later.
  caf::reacts_to<atom::watch, shard_watcher_actor>,
  // To itself: goes on copying what lies below a snapshot.
  caf::reacts_to<atom::copy>,
  // To itself: Raft's timer, the cursors' interval, and rows that wait.
  caf::reacts_to<atom::tick>, caf::reacts_to<atom::flush>,
  caf::reacts_to<atom::write_rows>>;

/// LOG WRITER: the only one that writes and syncs RocksDB.
using log_writer_actor = caf::typed_actor<
  // Answers the job's epoch once it is on the disk. Jobs of one sender are
  // answered in order. A failed write ends the actor, and with it the node.
  caf::replies_to<atom::write, storage::write_job>::with<uint64_t>,
  // To itself: writes what is staged.
  caf::reacts_to<atom::flush>, caf::reacts_to<atom::tick>>;

/// Hands one event to one URL. The gateway and tests implement it.
using dispatcher_actor = caf::typed_actor<
  // Answers how the attempt ended. Never fails but for shutting_down,
  // overloaded.
  caf::replies_to<atom::deliver, delivery_request>::with<delivery_outcome>>;

/// SUBSCRIPTION: follows one channel for one subscriber.
using subscription_actor = caf::typed_actor<
  // Takes a changed spec of the same uid. No answer.
  caf::reacts_to<atom::configure, subscription_spec>,
  // Goes on from another offset: what waits is forgotten, `low` is set.
  // Answers the offset. Fails: offset_trimmed, offset_out_of_range.
  caf::replies_to<atom::seek, log_offset>::with<log_offset>,
  // About its failed events, or the fate of one event. A change is durable
  // when it is answered.
  // Fails: not_ready (it is starting), corrupt_record, overloaded.
  caf::replies_to<atom::inquire, inquiry_request>::with<inquiry_answer>,
  // Where the subscription stands. Never fails.
  caf::replies_to<atom::status>::with<subscription_status>>;

/// Learns which name belongs to which channel. The gateway implements it.
using route_watcher_actor = caf::typed_actor<
  // "namespace/name" leads to this channel from now on.
  caf::reacts_to<atom::route, std::string, channel_actor>,
  // "namespace/name" leads nowhere from now on.
  caf::reacts_to<atom::unroute, std::string>>;

/// DIRECTORY: channel name to the actor that owns it.
using directory_actor = caf::typed_actor<
  // Fails: not_found; not_ready if the channel is not open yet.
  caf::replies_to<atom::lookup, std::string>::with<channel_actor>,
  // Tells the watcher all routes now and every change later.
  caf::reacts_to<atom::watch, route_watcher_actor>,
  // The channel exists, here or on another node; `bool`: a publish whose
  // outcome is unknown may be repeated.
  caf::reacts_to<atom::announce, channel_info, bool>,
  // This actor stands for "namespace/name" unless a CHANNEL of this node does.
  caf::reacts_to<atom::announce, std::string, channel_actor>,
  // The channel "namespace/name" exists no more.
  caf::reacts_to<atom::withdraw, std::string>,
  // CONTROLLER, which knows whether a channel exists that is not known here.
  caf::reacts_to<atom::consult, caf::actor>>
  // SUPERVISOR tells it about routes.
  ::extend_with<route_watcher_actor>;

/// The part of CONTROLLER that has all objects, as this node knows them.
using store_actor = caf::typed_actor<
  // Carries out a change, wherever shard 0 is led; it is durable when it is
  // answered. Fails: not_found, already_exists, conflict, invalid_resource,
  // immutable_field, not_leader, overloaded.
  caf::replies_to<atom::change, object_request>::with<object_response>,
  // The objects that match. Fails, if they must be fresh: not_leader,
  // unreachable.
  caf::replies_to<atom::find, object_query>::with<object_list>,
  // The changes after a version that match; answers when there is one, or with
  // none after the wait. Unit: ms. Fails: offset_trimmed (the version is older
  // than what this node remembers), overloaded.
  caf::replies_to<atom::watch, object_query, uint64_t,
                  uint64_t>::with<object_changes>>;

/// What nodes of version 0.1 ask the leader of shard 0.
using resources_actor = caf::typed_actor<
  // Carries out one call of the resource API; a change is durable when it is
  // answered. Fails: not_found, already_exists, conflict, invalid_resource,
  // immutable_field.
  caf::replies_to<atom::resource, resource_request>::with<resource_response>,
  // Pauses, resumes (`paused`) a subscription by its annotation.
  caf::replies_to<atom::pause, std::string, std::string,
                  bool>::with<resource_response>>;

/// SUPERVISOR: starts, watches and restarts channels and subscriptions.
using supervisor_actor = caf::typed_actor<
  // Opens a channel, or changes its settings; answers once it can be used.
  caf::replies_to<atom::open, channel_info,
                  channel_settings>::with<channel_actor>,
  // Ends a channel's actor for good.
  caf::replies_to<atom::shut, channel_id>::with<caf::unit_t>,
  // Starts a subscription, or changes its spec.
  caf::replies_to<atom::follow, subscription_spec>::with<subscription_actor>,
  // Ends a subscription and removes its cursor. uid.
  caf::replies_to<atom::unfollow, std::string>::with<caf::unit_t>,
  // The actor of "namespace/name". Fails: not_ready, actor_died.
  caf::replies_to<atom::lookup, std::string>::with<subscription_actor>,
  // What SUBSCRIPTION and CHANNEL tell about themselves, at most once a second.
  caf::reacts_to<atom::report, subscription_status>,
  caf::reacts_to<atom::report, channel_status>,
  // The newest report of each. Never fails.
  caf::replies_to<atom::subs>::with<std::vector<subscription_status>>,
  caf::replies_to<atom::chans>::with<std::vector<channel_status>>>;

/// The same SUPERVISOR as NODE and itself see it.
using supervisor_self_actor = supervisor_actor::extend<
  // Another node leads the shard now: ends its channels and subscriptions
  // here, and forgets nothing on the disk. No answer.
  caf::reacts_to<atom::vacate, shard_id>,
  // Lets the subscriptions of the shard rest; answers when all do.
  caf::replies_to<atom::rest, shard_id>::with<caf::unit_t>,
  // Lets all subscriptions rest, then ends them and all channels; starts
  // nothing more.
  caf::replies_to<atom::stop>::with<caf::unit_t>,
  // A subscription waits for what it refers to: it makes no attempts, and keeps
  // its place. uid.
  caf::reacts_to<atom::pause, std::string>>;

/// Takes the reports of SOURCEs. CONTROLLER and tests implement it.
using source_watcher_actor = caf::typed_actor<
  // When there is news, and at most once a second.
  caf::reacts_to<atom::report, source_report>>;

/// The same for WORKLOADs.
using workload_watcher_actor
  = caf::typed_actor<caf::reacts_to<atom::report, workload_report>>;

/// CONTROLLER: knows all objects, answers requests about them, runs those whose
/// shard this node leads, and changes them while it leads shard 0.
using controller_actor = store_actor::extend_with<shard_watcher_actor>::
  // Calls of nodes of version 0.1.
  extend_with<resources_actor>::
    extend_with<source_watcher_actor, workload_watcher_actor>::extend<
      // A change from another node. Fails as in `store_actor`, or: not_leader.
      caf::replies_to<atom::change, forwarded_change>::with<object_response>,
      // The SUBSCRIPTION "namespace/name", wherever it runs. Fails: not_found
      // if there is no such object; not_ready while it starts; unreachable if
      // it cannot start.
      caf::replies_to<atom::lookup, std::string>::with<subscription_actor>,
      // The newest report of each, of all nodes. Never fail.
      caf::replies_to<atom::subs>::with<std::vector<subscription_status>>,
      caf::replies_to<atom::chans>::with<std::vector<channel_status>>,
      // The newest report of each SOURCE of this node, or with `true` of all
      // nodes. Never fails.
      caf::replies_to<atom::sources, bool>::with<std::vector<source_report>>,
      // A request to the address of the source with this key, wherever it runs.
      // Fails: not_found, overloaded, unreachable.
      caf::replies_to<atom::hook, std::string,
                      hook_request>::with<hook_response>,
      // Ends the SOURCE with this uid for good, if it runs here.
      caf::replies_to<atom::stop, std::string>::with<bool>,
      // Stops all sources and workloads, because the node stops.
      caf::replies_to<atom::stop>::with<bool>,
      // Answers once this node knows all objects that were stored before it was
      // asked. Fails: not_leader, unreachable.
      caf::replies_to<atom::confirm>::with<raft_index>,
      // To itself.
      caf::reacts_to<atom::tick>>;

/// The interface of MEMBERSHIP. Thread: scheduler.
using cluster_actor = caf::typed_actor<
  // The cluster as this node sees it. Never fails.
  caf::replies_to<atom::status>::with<cluster_view>,
  // Answers the cluster when the change is done.
  // Fails: invalid_request, not_found, already_exists, conflict, timeout.
  caf::replies_to<atom::change, member_change>::with<cluster_view>>;

} // namespace eventd::actors
