// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <vector>

#include "actors/base/tracing/span.hpp"
#include "runtime/extensions/amqp/receiver.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime::amqp {

/// The receiving half of a channel: its consumers, and the deliveries that the
/// client has not settled. Threads: the I/O thread.
class consumers final : receiver_owner {
public:
  using receiver_ptr = std::shared_ptr<receiver>;

  consumers(session& client, uint16_t channel)
    : client_(client), channel_(channel) {}

  ~consumers() override { end(); }

  consumers(const consumers&) = delete;
  consumers& operator=(const consumers&) = delete;

  // These two send their answers themselves, because no delivery may come
  // first.
  task<outcome<>> consume(const method& x, actors::target_ptr queue);
  task<outcome<>> get(const method& x, actors::target_ptr queue);

  /// Like `consume`, from a new reply queue.
  task<outcome<>> consume_replies(const method& x);

  /// Null unless the channel consumes replies.
  const actors::target_ptr& reply_queue() const { return replies_; }

  /// Returns the consumer, or null if there is none.
  task<receiver_ptr> cancel(std::string_view tag);

  /// While this is set, the client does not hear that a consumer has ended.
  void delay_cancels(bool delays);

  void set_prefetch(uint16_t count, bool is_global);

  /// @param waits for `commit` or `rollback`
  outcome<> settle(uint64_t tag, bool multiple, verdict how, bool waits);
  void commit();
  void rollback() {
    open_.merge(uncommitted_);
    EVENTD_ASSERT(uncommitted_.empty()); // No tag was in both.
  }

  /// Returns when no request to a queue can overtake what was settled.
  task<> flush();

  /// Checks rights and timeouts.
  outcome<> pass_second();

  void poke_all();

  /// Gives all back to the queues. Returns the receivers that are doing so.
  std::vector<receiver_ptr> end();

private:
  struct delivery {
    receiver_ptr from;
    uint64_t offset = 0;
    uint64_t at_s = 0;
    bool is_got = false;
    verdict how = verdict::ack; ///< Once it is settled.
    actors::span_ptr span = {};
  };

  void state_demand(const receiver& x, actors::receiver_sync& out) override;
  bool deliver(receiver& x, const actors::queue_delivery& what,
               uint64_t ready) override;
  void list_open(const receiver& x, std::vector<uint64_t>& offsets,
                 std::vector<uint64_t>& times_ms) const override;
  void ended(receiver& x) override;

  outcome<receiver_ptr> add_receiver(actors::target_ptr queue);
  receiver_ptr find(std::string_view tag) const;
  void remove(receiver& x);
  refusal give_up(receiver& x);
  void close_replies();
  uint64_t room() const;
  void pass_on(const delivery& x);

  session& client_;
  const uint16_t channel_;
  std::vector<receiver_ptr> receivers_;
  std::map<uint64_t, delivery> open_; ///< By tag.
  std::map<uint64_t, delivery> uncommitted_;
  std::vector<std::string> cancelled_; ///< Tags that the client is to hear of.
  bool delays_cancels_ = false;
  uint64_t tags_ = 0;
  uint64_t consumed_ = 0; ///< The open deliveries that count as prefetched.
  uint16_t prefetch_ = 0;
  uint16_t global_prefetch_ = 0;
  actors::target_ptr replies_;
  caf::actor replies_actor_;
};

} // namespace eventd::runtime::amqp
