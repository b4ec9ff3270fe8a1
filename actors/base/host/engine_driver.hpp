// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>

#include "actors/base/host/engine_plan.hpp"
#include "actors/base/host/inbox_page.hpp"
#include "storage/model/error.hpp"
#include "storage/model/event.hpp"

namespace eventd::limits {

/// How long a driver waits for its engine. Past it, the call fails.
inline constexpr int64_t engine_timeout_ms = 5'000;

/// About how many bytes one fetch or one pull brings. One event may be larger.
inline constexpr size_t engine_page_bytes = size_t{1} << 20;

/// The most bytes that wait for one connection to acknowledge them. Past it,
/// appends fail with `ec::unreachable`. One append always fits an empty queue.
inline constexpr size_t engine_queue_bytes_max = size_t{24} << 20;

} // namespace eventd::limits

/// What actors need of an engine. runtime/extensions/engine has the drivers.
///
/// Any thread may call these functions. None of them blocks, and neither do the
/// destructors. Each calls its handler exactly once, from any thread, maybe
/// before it returns, and also if the object is destroyed in the meantime. A
/// handler must not block or call the driver.
///
/// A failure's detail is a sentence for the user. Its `reason` is for
/// a condition, such as "Unreachable", "Unauthorized" or "TopicNotFound".
namespace eventd::actors {

template <class T>
using engine_handler = std::function<void(result<T>)>;

/// Whether an engine that works will never take the event.
constexpr bool is_refusal(ec code) {
  return code == ec::payload_too_large || code == ec::invalid_event;
}

/// Reasons that only an attempt to write can disprove, so eventd goes on
/// trying.
inline constexpr const char* too_few_replicas = "NotEnoughReplicas";
inline constexpr const char* write_refused = "WriteRefused";

/// What has become of one event.
struct event_outcome {
  /// `ec::none` if the engine has acknowledged it. `ec::timeout` if the engine
  /// may have stored it, or may still do so. With `ec::unreachable` or an
  /// `is_refusal` it is not stored.
  ec code = ec::none;
  bool is_duplicate = false; ///< `offset` is that of the earlier event.
  log_offset offset = {};    ///< 0 if the engine has no offsets.
  uint32_t partition = 0;
};

struct append_report {
  std::vector<event_outcome> events; ///< One for each, in their order.
  std::string problem;               ///< Why some of them have failed.
};

struct log_bounds {
  log_offset start;
  log_offset end;
  /// Differs after the topic was replaced. 0 if the engine cannot tell.
  uint64_t identity = 0;
  /// Why the engine has lately refused the events of this node, if it has.
  std::optional<failure> refusal = {};
  int64_t dedup_window_ms = 0; ///< If the engine itself drops duplicates.
  /// An append that has timed out may lie beyond `end`, and show later.
  bool may_hide_events = false;
};

/// All events from the offset that was asked for up to `next`.
struct engine_page {
  /// In ascending order, with `first_offset` and `stored_at`. There are no
  /// events at the offsets between them.
  std::vector<event_batch> batches;
  log_offset next;
  /// The messages of which something was dropped or changed.
  std::vector<log_offset> flawed = {};
  std::string warning = {}; ///< About the last of them.
};

/// One partition of a topic. A sink has only `append`.
class engine_log {
public:
  virtual ~engine_log() = default;

  /// Events are stored in the order of the calls.
  virtual void append(event_batch events,
                      std::function<void(append_report)> then) = 0;

  /// Reads what is known to be there. Several fetches may be open. The page
  /// has `next == from` only if the engine does not show that offset yet.
  /// @errors `ec::offset_out_of_range` if `from` is outside of the log. A
  ///   driver that cannot tell may begin at the start instead.
  virtual void fetch(log_offset from, engine_handler<engine_page> then);

  /// The same with a page that is as small as the engine can make it.
  virtual void fetch_one(log_offset from, engine_handler<engine_page> then) {
    fetch(from, std::move(then));
  }

  /// The same at the end of the log. It waits up to a few seconds for an event,
  /// and returns as soon as there is one. Only one such call may be open, and
  /// the next is cheap if it continues from `engine_page::next`.
  virtual void follow(log_offset from, engine_handler<engine_page> then);

  /// Asks the engine each time.
  virtual void bounds(engine_handler<log_bounds> then);

  /// Finds the first offset stored at or after this time, or else the end.
  virtual void locate(log_time when, engine_handler<log_offset> then);

  /// Finds the first offset that a consumer group of Kafka, or a durable
  /// consumer of NATS, has not acknowledged. None if it has no position.
  virtual void position_of(std::string group,
                           engine_handler<std::optional<log_offset>> then);
};

/// Takes messages from an engine that remembers which ones were acknowledged.
/// The others come again after the inbox is destroyed.
class engine_inbox {
public:
  virtual ~engine_inbox() = default;

  /// Gets the next page. If the one before had no `receipts`, it acknowledges
  /// that. The first call returns as soon as no later message can be missed.
  /// The others wait up to a few seconds. A page may be empty. Only one call
  /// may be open, and none may follow a failure.
  virtual void next(engine_handler<inbox_page> then) = 0;
};

struct topic_check {
  /// Refuses a topic that does not have the mark of `topic_plan::owner`, with
  /// the reason "TopicExists", and changes nothing in it.
  bool must_own = false;
  /// Finds out whose the topic is. If it has the mark, it gets the settings of
  /// the plan. Without this or `must_own`, the check has to be cheap.
  bool applies_settings = false;
  /// Kafka and NATS: tells what would come of creating a missing topic, but
  /// leaves none.
  bool is_dry_run = false;
  /// The settings of retention that a user has changed in the object, by the
  /// engine's names, such as "retention.ms". No other may be set so that the
  /// topic keeps less. For a stream, it has the other changed settings, too.
  std::set<std::string> may_shorten = {};
  /// Those that a user has removed from the object.
  std::set<std::string> removed = {};
};

struct topic_state {
  uint32_t partitions = 1;
  /// Whether it has the mark. None if the check has not looked.
  std::optional<bool> is_own;
  /// The topic can be read, but would refuse an event. Each check tells this.
  std::optional<failure> refusal = {};
  /// The settings with which an own topic keeps more than its plan says, and
  /// their values in the engine. None if the check has not looked.
  std::optional<std::map<std::string, std::string>> keeps_more = {};
  /// Which events it would refuse, and which settings have no effect.
  std::vector<std::string> warnings = {};
  uint32_t replicas = 0; ///< 0 if the engine does not tell.
};

/// A driver, or all of them together.
class engine {
public:
  virtual ~engine() = default;

  /// Creates the topic if it is missing and the plan allows that, lets it grow
  /// to `partitions_min`, and checks that it can be used.
  virtual void ensure(topic_plan plan, topic_check how,
                      engine_handler<topic_state> then) = 0;

  /// Deletes the topic if it has the mark of its owner. Returns whether it did.
  virtual void remove(topic_plan plan, engine_handler<bool> then) = 0;

  /// These two never return null. If something is wrong, the calls fail.
  /// @param partition none for a sink, where `partition_of` chooses
  virtual std::unique_ptr<engine_log> open(const topic_plan& plan,
                                           std::optional<uint32_t> partition)
    = 0;
  virtual std::unique_ptr<engine_inbox> open(const inbox_plan& plan) = 0;
};

/// Returns a report in which all events have failed for this reason.
append_report refuse_all(size_t events, const failure& why);

/// Returns the partition that Kafka's Java client chooses for the event's
/// `partitionkey`. Without one, a repeated event gets that of its original.
/// @param by_subject the `subject` stands in for a missing key, as in a group
uint32_t partition_of(const event_view& event, uint32_t partitions,
                      bool by_subject = false);

} // namespace eventd::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::append_report)
