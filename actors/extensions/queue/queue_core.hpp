// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "actors/base/protocol/queues.hpp"
#include "actors/extensions/queue/held_letters.hpp"
#include "actors/extensions/queue/message.hpp"
#include "actors/extensions/queue/message_line.hpp"
#include "actors/extensions/queue/paused_messages.hpp"
#include "actors/kind/queues/queues.hpp"

namespace eventd::limits {

/// The open deliveries and unsent dead letters of a queue. Each may be a gap in
/// its cursor. Beyond it, the queue hands out nothing.
inline constexpr uint64_t queue_open_max = 131'072;

/// The consumers of a queue, with the channels that use basic.get. More are
/// refused.
inline constexpr size_t queue_receivers_max = 16'384;

/// The gaps that erased messages may leave in the cursor of a queue at once.
inline constexpr size_t erased_gaps_max = 16'384;

/// One batch to or from a queue ends when it has reached one of these.
inline constexpr size_t queue_batch_max = 512;
inline constexpr size_t queue_batch_bytes = size_t{256} << 10;

} // namespace eventd::limits

namespace eventd::actors {

struct dead_message {
  event_batch event; ///< With its offset.
  death_reason why = death_reason::rejected;
};

/// All decisions of a queue: who gets which message, and which messages die.
/// Tell it what has happened, call `step`, and do what it then asks for. Times
/// are those of the wall clock. Pure.
class queue_core {
public:
  queue_core(queue_rules rules, bool has_log,
             transient_bodies::account* account = nullptr,
             size_t ranges_max = limits::listed_ranges_max)
    : rules_(std::move(rules)), line_(has_log, account, rules_, ranges_max) {}

  void configure(queue_rules rules);

  /// Unless the cursor has a seal, all these messages count as redelivered.
  void restore(const cursor& at, uint64_t start, uint64_t end,
               const std::map<uint64_t, event_batch>& spilled = {});

  /// Takes back the deliveries that no receiver has fetched yet.
  void recall();

  /// Returns a set with all unfinished messages that a client may have seen.
  offset_set seen() const;

  const message_line& line() const { return line_; }
  /// The messages that wait for a consumer, with those that pause.
  uint64_t ready() const { return line_.ready_count() + paused_.all().size(); }
  void note_failed_read() { line_.note_failed_read(); }
  void evict_bodies() { line_.evict_bodies(); }
  void forget_bodies() { line_.forget_bodies(); }

  // -- messages ---------------------------------------------------------------

  /// Whether x-overflow lets so many more messages in, with these bytes in all.
  /// @param is_held they are held dead letters. This queue's own do not keep
  /// them
  ///   from a waiting consumer, or the queues of a retry loop would deadlock
  bool admits(uint64_t count, uint64_t bytes, bool is_held = false) const;

  /// Whether it is below `limits::queue_open_max`.
  bool has_room() const;

  /// Counts a publish that was refused.
  void note_refusal(std::string why, int64_t now_ms);

  /// The log has a new end.
  void grow(uint64_t end);

  /// One message was stored. It has its offset and time.
  /// @param is_surplus it only goes to the dead letter exchange
  void add(event_batch event, bool is_surplus = false);

  /// Returns the offset from which it needs a read of the log.
  /// @param delivers whether `step` will follow the read
  /// @param sends_dead whether `take_dead` will
  std::optional<uint64_t> missing(bool delivers = true,
                                  bool sends_dead = true) const;
  /// Takes a read that began at `from`. Its holes are erased messages.
  void load(uint64_t from, const read_result& read);

  /// Removes the messages in a range, whatever their state. It leaves out those
  /// that no priority lists yet.
  /// @returns how many of them receivers had
  uint64_t erase(uint64_t first, uint64_t end);

  /// The same for all erased messages. Beyond `limits::erased_gaps_max`, it
  /// leaves the ready ones until a read meets them.
  uint64_t erase(const storage::erased_set& erased);

  /// Removes the ready messages, and the held dead letters.
  void purge();

  /// What has come since `restore` counts as if consumers had waited for it.
  void spare_new_messages() { awaited_end_ = line_.end(); }

  // -- receivers --------------------------------------------------------------

  /// @errors `ec::not_attached` if the receiver has to attach; `ec::forbidden`
  ///   because of an exclusive consumer; `ec::too_many`
  result<void> sync(const receiver_sync& x);

  /// All that the receiver has goes back to the queue.
  void drop(uint64_t id);

  /// Returns the receivers for which `take` has updates.
  std::set<uint64_t> take_due() { return std::exchange(due_, {}); }
  std::vector<queue_delivery> take(uint64_t id);

  size_t consumers() const { return consumers_.size(); }

  // -- the rest ---------------------------------------------------------------

  /// Hands messages out, and lets them expire or overflow.
  /// @returns when the first message expires, or a pause ends
  std::optional<int64_t> step(int64_t now_ms);
  /// No message expires while the time is unknown.
  void hold_expiry(bool is_held) { holds_expiry_ = is_held; }

  /// Whether dead letters wait for `take_dead`.
  bool has_dead() const { return burying_.empty() && !sendable_.empty(); }
  /// Returns the next dead letters. Until `on_dead_lettered`, there are no
  /// more.
  std::vector<dead_message> take_dead();
  /// Only the first `count` of them are sent. The others will come again.
  void limit_dead(size_t count) { burying_.resize(count); }
  /// @param unrouted how many of them no queue has got
  void on_dead_lettered(uint64_t unrouted);

  held_letters& held() { return held_; }
  const held_letters& held() const { return held_; }
  /// The dead letters that count for the length limit.
  uint64_t held_count() const {
    return rules_.holds_dead_letters ? dying_.size() : 0;
  }
  /// Like `on_dead_lettered`, but it keeps the letters that wait in `held`.
  void hold_or_finish_dead();
  /// Lets `take_dead` return the held letters that are due.
  /// @returns when to call it again, on the steady clock
  std::optional<int64_t> retry_held(int64_t steady_ms, uint64_t routes_version);

  /// Whether the cursor has changed since the last call.
  bool take_change() { return std::exchange(has_changed_, false); }

  /// Returns the offsets of the next ready messages, in the order of delivery.
  /// @param unread gets the offset of a read after whose `load` there are more
  std::vector<uint64_t> upcoming(size_t most, std::optional<uint64_t>* unread
                                              = nullptr) const;

  message_state state_of(uint64_t offset,
                         std::optional<uint8_t> priority = {}) const;
  queue_report report() const;

private:
  friend class queue_inspector;

  struct open_message {
    std::optional<uint64_t> bytes;
    int64_t stored_ms = 0;
    int64_t taken_ms = 0;
  };

  struct death {
    death_reason why;
    uint64_t bytes; ///< 0 until they are known.
  };

  struct receiver {
    receiver_demand demand = receiver_demand::nothing;
    uint64_t limit = 0;
    int64_t priority = 0;
    std::map<uint64_t, open_message> held; ///< With those in the outbox.
    std::vector<queue_delivery> outbox;
    size_t outbox_bytes = 0;
    std::optional<receiver_name> who; ///< None for the claim of a move.

    bool is_outbox_full() const {
      return outbox.size() >= limits::queue_batch_max
             || outbox_bytes >= limits::queue_batch_bytes;
    }
  };

  /// The complement of a receiver's priority, and its id. The best is first.
  using rank = std::pair<int64_t, uint64_t>;

  enum class outcome : uint8_t { acked, rejected, requeued, unseen };

  result<void> check(const receiver_sync& x) const;
  void attach(uint64_t id, std::vector<uint64_t> held);
  void hold(receiver& x, uint64_t offset);
  void settle(receiver& x, uint64_t offset, outcome how);
  void empty_outbox(receiver& x);
  void set_consumer(uint64_t id, bool is_consumer);
  void check_credit(uint64_t id);
  uint64_t credit_up_to(uint64_t enough) const;
  rank rank_of(uint64_t id) const { return {~receivers_.at(id).priority, id}; }
  void choose_active();
  uint64_t next_receiver() const;
  std::optional<uint64_t> missing_body(bool delivers, bool sends_dead) const;
  bool must_drop() const;
  void drop_paused();
  void resume(uint64_t offset);
  std::optional<int64_t> end_pauses(int64_t now_ms);
  std::optional<int64_t> hand_out_all(int64_t now_ms);
  bool hand_out(const message_line::body& x);
  std::optional<int64_t> expiry_of(const message_line::body& x) const;
  bool is_too_long(uint64_t more, uint64_t more_bytes) const;
  void kill(uint64_t offset, death_reason why,
            std::optional<uint64_t> bytes = {});
  bool erase_open(uint64_t offset);
  void finish_dead(uint64_t offset);
  void finish(uint64_t offset);

  queue_rules rules_;
  message_line line_;
  std::map<uint64_t, receiver> receivers_;
  std::set<rank> consumers_;
  std::set<rank> with_credit_;
  std::set<rank> getters_; ///< They ask for `one`.
  std::set<uint64_t> due_;
  uint64_t exclusive_ = 0;
  uint64_t active_ = 0; ///< The single active consumer.
  /// For each priority in a `rank`, who has got the last message.
  std::map<int64_t, uint64_t> served_;
  std::map<uint64_t, uint64_t> returns_; ///< By offset; none is 0.
  bool holds_expiry_ = false;
  int64_t step_ms_ = 0; ///< The time of the last step.
  uint64_t restored_end_ = 0;
  offset_set seen_earlier_; ///< An earlier QUEUE may have delivered these.
  /// Open messages whose time has to be read from the log, with their
  /// receivers.
  std::map<uint64_t, uint64_t> undated_;
  /// The messages below it found a waiting consumer, so they do not expire on
  /// their way to it.
  uint64_t awaited_end_ = 0;
  std::map<uint64_t, death> dying_;
  uint64_t dying_bytes_ = 0;
  offset_set sendable_; ///< Those of `dying_` that do not wait for a retry.
  held_letters held_;
  bool retries_all_ = false; ///< The settings for dead letters have changed.
  std::vector<uint64_t> burying_;
  paused_messages paused_;
  /// Paused messages get at most every second delivery while others wait.
  bool may_resume_ = true;
  bool is_yielding_
    = false; ///< `active_` makes way once it has acknowledged all.
  bool has_changed_ = false;
  bool has_lost_ = false; ///< The next step notes the time.
  queue_report counts_;
};

} // namespace eventd::actors
