// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <list>
#include <memory>
#include <optional>

#include "runtime/extensions/amqp/session.hpp"

namespace eventd::runtime::amqp {

class receiver;

/// The channel of a receiver.
class receiver_owner {
public:
  virtual ~receiver_owner() = default;

  /// Sets `demand` and `limit`.
  virtual void state_demand(const receiver& x, actors::receiver_sync& out) = 0;
  /// @returns false if the client cannot take it now
  virtual bool deliver(receiver& x, const actors::queue_delivery& what,
                       uint64_t ready) = 0;
  /// Adds the offsets that the client has got from it and not settled, and the
  /// time of each delivery.
  virtual void list_open(const receiver& x, std::vector<uint64_t>& offsets,
                         std::vector<uint64_t>& times_ms) const = 0;
  virtual void ended(receiver& x) = 0;
};

enum class verdict : uint8_t { ack, reject, requeue };

/// Stands for one consumer at its QUEUE, or for the basic.gets of a channel. It
/// follows the QUEUE to other nodes, and the client does not notice.
/// Threads: the I/O thread.
class receiver : public std::enable_shared_from_this<receiver> {
public:
  receiver(session& client, receiver_owner& owner, actors::target_ptr queue);
  ~receiver();

  receiver(const receiver&) = delete;
  receiver& operator=(const receiver&) = delete;

  void settle(uint64_t offset, verdict how);

  /// Tells the QUEUE what has changed, at the end of this turn or at once.
  void poke();
  void flush();

  /// The same, and the QUEUE answers without waiting for messages.
  void ask_for_receipt();
  bool awaits_receipt() const { return awaits_receipt_ && !has_ended_; }

  /// Whether a request to the QUEUE would overtake what `settle` was told.
  bool has_update() const;

  /// Gives all open deliveries back. It calls its owner no more.
  void leave();

  /// Notices a new leader, even if the old one never answers.
  void pass_second();

  bool has_ended() const { return has_ended_; }

  /// Whether it has ended because the QUEUE took it for dead, and then deleted
  /// itself or gave its place to another consumer.
  bool was_displaced() const;

  const actors::target_ptr target;
  std::string tag;       ///< Set from consume-ok until the cancel.
  std::string shown_tag; ///< The same, but also before and afterwards.
  uint16_t channel = 0;
  bool is_consumer = false;
  bool is_exclusive = false;
  bool no_ack = false;
  bool is_getting = false; ///< Until it has a message, or the queue is empty.
  bool has_got = false;
  bool awaits_room = false; ///< See `session::await_room`.
  uint64_t prefetch = 0;
  uint64_t open = 0; ///< Deliveries that the client has not settled.
  uint64_t used_s = 0;
  int64_t priority = 0;
  std::optional<uint64_t> own_timeout_ms; ///< Its x-consumer-timeout.
  uint64_t timeout_ms = UINT64_MAX; ///< In effect, while it has deliveries.
  std::optional<failure> problem;   ///< Why the last request has failed.
  bool saw_retirement = false;      ///< The queue is deleting itself.

private:
  struct request {
    uint64_t number = 0;
    actors::receiver_sync sync;
    int64_t sent_ms = 0;
    /// Its messages would overtake some that have gone back to the queue.
    bool is_stale = false;
  };

  void introduce(actors::receiver_sync& sync) const;
  void take(uint64_t number, const result<actors::queue_answer>& x);
  void remember_acks(const std::vector<uint64_t>& offsets);
  void fail(const failure& why);
  task<> try_again();
  void end();

  const std::shared_ptr<session> client_;
  receiver_owner* owner_;
  const uint64_t id_;
  actors::receiver_sync next_; ///< Collects the offsets.
  std::list<request> sent_;    ///< One that waits, and one that ends that wait.
  uint64_t requests_ = 0;
  uint64_t asked_node_ = 0;
  /// Acks that the QUEUE may not have stored yet; the older ones second.
  std::array<std::vector<uint64_t>, 2> recent_acks_;
  int64_t rotated_ms_ = 0;
  int64_t left_ms_ = 0;
  int64_t renewed_ms_ = 0; ///< When it sent the last request that succeeded.
  uint64_t failures_ = 0;
  uint64_t refusals_ = 0; ///< The failures because of exclusive use.
  bool is_attached_ = false;
  bool is_posted_ = false;
  bool is_pausing_ = false;
  bool awaits_receipt_ = false;
  bool has_ended_ = false;
};

} // namespace eventd::runtime::amqp
