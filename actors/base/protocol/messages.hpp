// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>

#include "actors/base/protocol/attempt_purpose.hpp"
#include "actors/base/protocol/backlog.hpp"
#include "actors/base/protocol/call_address.hpp"
#include "actors/base/protocol/dedup_report.hpp"
#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/protocol/holds.hpp"
#include "actors/base/protocol/log_messages.hpp"
#include "actors/base/protocol/replay_spec.hpp"
#include "actors/base/protocol/resolved_destination.hpp"
#include "actors/base/protocol/resource_calls.hpp"
#include "actors/base/protocol/schedule.hpp"
#include "actors/base/protocol/shard_status.hpp"
#include "storage/model/erased_set.hpp"
#include "storage/model/event.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

class event_filter;    // actors/base/filter/filter.hpp
struct event_interest; // actors/channel/event_index.hpp
struct event_lookup;   // actors/base/protocol/index.hpp

// -- channels -----------------------------------------------------------------

/// What identifies a channel for its whole life.
struct channel_info {
  channel_id id;
  incarnation epoch;
  shard_id shard;
  std::string namespace_name;
  std::string name;
  bool in_memory = false; ///< Annotation `eventd.dev/durability: memory`.
};

/// How an append ended. All events of the request are durable now.
struct append_result {
  log_offset first;        ///< Of the first event stored now, else of its copy.
  uint32_t stored = 0;     ///< Events stored by this request.
  uint32_t duplicates = 0; ///< Events that were there already.
  std::optional<uint32_t> partition = {}; ///< Of `first`. Never sent.
  bool has_offset = true;                 ///< False: `first` means nothing.
  /// One of several joined requests has failed, though others may not have.
  std::shared_ptr<const failure> refusal = nullptr;
  int64_t due_ms = 0; ///< Set by the bus if the publish has named a time.
  std::optional<uint32_t> replaced = {}; ///< Set by the bus for a replace.
};

/// Requests that came together: each is so many of the events, in their order.
struct joined_append {
  event_batch events;
  std::vector<uint32_t> sizes; ///< Each at least 1; all the events together.
};

/// The erased events of a channel.
struct erased_report {
  uint64_t count = 0;           ///< Of those that retention has not passed.
  raft_index version = {};      ///< That of `offsets`.
  storage::erased_set offsets = {}; ///< Never sent to another node.
};

/// Asks for committed events in offset order.
struct read_request {
  log_offset from;         ///< First offset wanted.
  uint32_t events_max = 0; ///< Answer at most this many; at least 1.
  uint64_t bytes_max = 0; ///< Answer at most this much, but one event at least.
  /// Allows the channel to leave out other events before and after those that
  /// it answers. Never sent to another node.
  std::shared_ptr<const event_interest> wanted = nullptr;
  /// Allows it to leave out any that this does not select. Never sent either.
  std::shared_ptr<const event_lookup> lookup = nullptr;
  log_offset lookup_end{UINT64_MAX}; ///< The reader wants nothing beyond.
};

/// The same, for one that holds the channel's id: READER's request.
struct stored_read_request {
  channel_info channel;
  read_request what;
  log_offset end; ///< Committed end; nothing at or beyond it is answered.
  /// Another node leads, so this one may lack the events. That is no damage.
  bool may_lag = false;
  /// The events may not be on the disk yet. So if the index cannot serve the
  /// lookup, the answer is empty.
  bool needs_index = false;
  /// If this node has not applied the erase of this entry, the answer is empty.
  raft_index erased_version = {};
};

/// The events from `from` up to `next`. An engine, a lookup or an erase may
/// leave holes: before the first batch, between two, and after the last.
struct read_result {
  std::vector<event_batch> batches; ///< Ascending; may be empty.
  log_offset next;                  ///< Where reading goes on.
  log_offset earliest;              ///< First offset that can still be read.
  log_offset end;                   ///< Offset the next event will get.
  incarnation epoch;
  erased_report erased = {};
};

/// Where a channel stands.
struct channel_status {
  channel_info info;
  log_offset earliest;
  log_offset end;
  uint64_t bytes = 0;      ///< Payload bytes readable.
  uint64_t published = 0;  ///< Events stored since the actor started.
  uint64_t duplicates = 0; ///< Events refused as duplicates since then.
  std::optional<uint64_t> corrupt_offset; ///< First damaged offset met.
  schedule_report scheduled = {};
  uint64_t earliest_ms = 0; ///< When the first event was stored; 0: unknown.
  dedup_report dedup = {};
  /// When the last event before `earliest` was stored; 0: unknown.
  uint64_t removed_until_ms = 0;
  erased_report erased = {};
  bool is_sealed = false; ///< `end` is final.
  /// Set if the channel has moved, and this is its old log: the number of its
  /// partitions. The PARTITIONER adds it.
  uint32_t partitions = 0;
  hold_report held = {};
  /// Null in an engine. Never sent to another node.
  std::shared_ptr<const spilled_events> spilled = nullptr;
};

/// Waits until the channel's end is beyond `seen`, or `wait_ms` have passed.
struct await_request {
  log_offset seen;
  int64_t wait_ms = 0; ///< 0 to `limits::wait_ms_max`.
  /// Other events need not end the wait, and it may last up to 30 s longer.
  /// Never sent to another node.
  std::shared_ptr<const event_interest> wanted = nullptr;
  /// The wait also ends if retention removes this offset. Never sent either.
  std::optional<log_offset> needed = {};
  /// Otherwise a wait at the end of a sealed log fails. Never sent either.
  bool knows_seal = false;
};

// -- subscriptions ------------------------------------------------------------

enum class backoff_policy : uint8_t { exponential, linear };
/// `plain_json` is the structured form as Standard Webhooks recommends it.
enum class delivery_format : uint8_t {
  unchanged,
  binary,
  structured,
  plain_json
};
enum class delivery_ordering : uint8_t { unordered, ordered, by_key };
enum class start_kind : uint8_t { latest, earliest, offset, time, group };

/// Knative's DeliverySpec, checked and with numbers.
struct delivery_policy {
  std::optional<uint32_t> retry;         ///< Attempts = retry + 1.
  std::optional<backoff_policy> backoff; ///< Counts only with a delay.
  std::optional<int64_t> backoff_delay_ms;
  int64_t timeout_ms = 30'000;               ///< Of each attempt; > 0.
  std::optional<int64_t> retry_after_max_ms; ///< 0: never honoured.
  delivery_format format = delivery_format::unchanged;
  bool has_own_timeout = false; ///< Never sent to another node.
  bool is_for_webhook = false;  ///< It has the profile `webhook`. Never sent.
};

/// Who signs the certificates of the https servers that a subscription sends
/// to, beside those that the system trusts. In PEM form; empty: nobody.
struct delivery_cas {
  std::string subscriber;
  std::string reply;
  std::string dead_letter;
};

/// Names of the Secrets by which a subscriber recognises eventd; may be empty.
struct delivery_secrets {
  std::string token;
  std::string signing;
  std::string headers = {};

  bool empty() const {
    return token.empty() && signing.empty() && headers.empty();
  }
};

/// A filter that an edit has replaced. It still applies to the events that the
/// log had at that time.
struct earlier_filter {
  uint64_t generation = 0; ///< Of the object after that edit.
  log_offset end;
  std::shared_ptr<const event_filter> filter; ///< Null: all events.
};

/// Everything SUBSCRIPTION needs to know; made of a valid manifest.
struct subscription_spec {
  std::string uid; ///< metadata.uid: a new Subscription is a new cursor.
  std::string namespace_name;
  std::string name;
  std::string channel; ///< Name of the channel, same namespace.
  std::string subscriber_uri;
  std::string reply_uri;       ///< Empty: replies are dropped.
  std::string dead_letter_uri; ///< Empty: none.
  delivery_policy delivery;
  start_kind start = start_kind::latest;
  /// An offset, or a time in ms since 1970. With `latest` in an engine, it is
  /// the time of its creation, or 0 if that is not known.
  int64_t start_value = 0;
  delivery_ordering ordering = delivery_ordering::unordered;
  uint32_t max_in_flight = 32; ///< 0: a Group decides, for each member.
  uint32_t rate = 0;           ///< Requests a second; 0: no limit.
  bool paused = false;
  // These are never sent to another node, which finds them in its own table.
  std::shared_ptr<const delivery_cas> cas = nullptr;
  std::shared_ptr<const event_filter> filter = nullptr; ///< Null: all events.
  delivery_secrets secrets = {};
  std::string start_group = {}; ///< For `start_kind::group`.
  /// False: it comes from another node, and nothing is delivered by it.
  bool is_complete = true;
  std::optional<replay_spec> replay = {};
  /// Of the channel, if members can postpone events. 0: none, not known, or it
  /// waits for them.
  int64_t retention_age_ms = 0;
  bool retention_waits = false; ///< The channel has the default age.
  std::vector<earlier_filter> earlier_filters = {}; ///< The oldest first.
  /// For `start_kind::offset`, if it names partitions. May have the
  /// `sealed_partition`.
  std::map<uint32_t, uint64_t> start_offsets = {};
  /// In a partition of a channel that has moved: the SUBSCRIPTION of the sealed
  /// log, which goes first.
  caf::actor predecessor = {};
};

/// Why an event is dead-lettered: the `knativeerror…` extensions.
struct error_extensions {
  std::string dest; ///< `knativeerrordest`: URL that failed.
  int32_t code = 0; ///< `knativeerrorcode`; 500 for a transport failure.
  std::string data; ///< `knativeerrordata`: base64, at most 1 024 characters.
};

using header_list = std::vector<std::pair<std::string, std::string>>;

/// Where a delivered event comes from. A group also chooses the member by it.
struct delivery_origin {
  /// Its name, for a group; empty: the event is from a source. A replay adds
  /// '#' and its own name, so that a GROUP can tell the two apart.
  std::string subscription;
  incarnation epoch; ///< 0: the event has no position.
  log_offset offset;
  uint32_t attempt = 0;
  uint64_t key = 0;   ///< Events with the same key go to the same member.
  uint64_t fence = 0; ///< Of an exclusive holder; GROUP sets it.
  shard_id shard = {};
  raft_term term = {}; ///< In which the sender leads that shard.
  std::optional<uint64_t> partition = {}; ///< Of a channel in an engine.
};

/// One attempt to hand one event to one URL.
struct delivery_request {
  std::string namespace_name; ///< For header `Kn-Namespace`.
  std::string target;         ///< An http or https URL, or a `group_target`.
  delivery_leg leg = delivery_leg::subscriber;
  delivery_format format = delivery_format::unchanged;
  event_batch event;                     ///< Exactly one event.
  std::optional<error_extensions> error; ///< On the dead letter leg.
  header_list headers; ///< Kept from the answer, on the reply leg.
  int64_t timeout_ms = 30'000;
  /// As in `delivery_cas`; null: nobody. Never sent to another node.
  std::shared_ptr<const std::string> ca = nullptr;
  delivery_origin origin = {};
  delivery_secrets secrets = {};
  std::string signed_id = {}; ///< The same for all attempts of one event.
  /// The target is an instance that this node has started, so it is allowed.
  /// Never sent to another node.
  bool is_to_instance = false;
  flow_control flow = {};
  resolved_destination to = {}; ///< It stays on this node.
  answer_use uses_answer = answer_use::always; ///< This stays here, too.
};

/// How the attempt ended.
struct delivery_outcome {
  int32_t status = 0;                    ///< HTTP status; 0: no answer was had.
  std::string error;                     ///< Why there was none, in words.
  std::optional<int64_t> retry_after_ms; ///< See `asks_for_pause`.
  std::string body;    ///< First bytes, `limits::error_data_bytes_max`.
  event_batch reply;   ///< One event where the answer held one (never of 202).
  header_list headers; ///< Of the answer, those that go on with a reply.
  /// Why a reply cannot be taken, in words. Empty: there is none, or it can.
  std::string reply_error;
  /// Set: a member wants to hear when it is stored that the event is finished.
  std::string receipt = {};
  outcome_hints hints = {};
};

/// An event given up for want of a dead letter sink.
struct undelivered {
  log_offset offset;
  int32_t code = 0; ///< Status of the last attempt; 0: no answer.
  std::string reason;
};

/// Where a subscription stands; also what its resource's status shows.
struct subscription_status {
  std::string uid;
  std::string namespace_name;
  std::string name;
  std::string channel;
  bool ready = false; ///< It will get all future events.
  bool paused = false;
  /// "Requested", "Gone" (410), "CorruptRecord" or "NodeFlag".
  std::string paused_reason;
  log_offset low;            ///< Everything below is delivered or given up.
  log_offset end;            ///< The channel's end when this was written.
  uint32_t in_flight = 0;
  uint32_t waiting = 0;         ///< Events that wait for another attempt.
  uint64_t delivered = 0;       ///< Since the actor or the replay started.
  uint64_t attempts_failed = 0; ///< Since the actor started.
  uint64_t dead_lettered = 0;   ///< Since the actor started.
  uint64_t given_up = 0;        ///< For good: kept in the cursor.
  uint64_t skipped = 0;         ///< Left retention undelivered; in the cursor.
  std::vector<undelivered> last_given_up; ///< The newest 10.
  std::string last_error;     ///< Of the last failed attempt; empty: none.
  uint64_t filter_errors = 0; ///< Since the actor started.
  // Nodes before protocol version 4 do not tell these.
  uint64_t filter_passed = 0;   ///< Since the actor started.
  uint64_t filter_rejected = 0; ///< Since the actor started.
  std::string filter_error;     ///< The last one; empty: none.
  uint64_t failed = 0;          ///< Failed events that can be sent again.
  uint64_t failed_lacking = 0;  ///< Those of which there is no record.
  /// Failed attempts since an event was last delivered.
  uint64_t failures_in_row = 0;
  int32_t last_status = 0; ///< Of the last of these; 0: no answer.
  backlog oldest = {};     ///< Nodes before version 5 do not tell it.
  uint64_t erased = 0;     ///< Erased before their delivery, since it started.
  /// Its log is sealed, and no longer holds up the partitions.
  bool has_passed_seal = false;
  /// Pending events below this offset have an earlier filter. 0: there is none.
  uint64_t filter_from = 0;
};

} // namespace eventd::actors

// How CAF serialises all of these; it needs the types to be whole.
#include "actors/base/protocol/channel_settings.hpp"
#include "actors/base/protocol/inspect.hpp"
