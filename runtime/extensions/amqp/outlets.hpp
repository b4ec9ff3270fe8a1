// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <map>
#include <memory>

#include "actors/base/tracing/span.hpp"
#include "runtime/extensions/amqp/session.hpp"
#include "runtime/extensions/engine/amqp_event.hpp"

namespace eventd::runtime::amqp {

/// The publishes of one channel that are not answered yet, in their order.
struct ledger {
  enum class mode : uint8_t { plain, confirms, transactions };

  struct entry {
    uint32_t open = 0; ///< Targets that have not answered.
    bool has_failed = false;
    actors::span_ptr span = {};
  };

  uint16_t channel = 0;
  mode answers = mode::plain;
  bool is_closed = false;
  bool has_failed = false; ///< Since the last commit.
  uint64_t first = 1;      ///< The number of the first entry.
  std::deque<entry> entries = {};
};

/// Carries the messages of one connection to their queues and exchanges, and
/// confirms them. Each target has one batch on its way at a time, which is
/// repeated until it is stored. So no message overtakes another. The copies of
/// a fan-out take turns with those of all other publishers on the node.
///
/// Confirms do not wait for a queue in the memory of an unreachable node. Its
/// copies are parked here. It either gets them all, or is marked as lost.
/// Threads: the I/O thread.
class outlets {
public:
  explicit outlets(session& client)
    : client_(client), bytes_(client.shared().session_bytes) {}

  void publish(const std::shared_ptr<ledger>& from,
               const std::vector<actors::target_ptr>& targets,
               const engine::message_events& events, actors::span_ptr span);

  /// The body of a large message follows. The connection reads it only after
  /// `admit_large`, because storing it takes several copies.
  void expect_large(size_t bytes) { expected_bytes_ = large_ ? 0 : bytes; }
  bool awaits_admission() const { return expected_bytes_ > 0; }
  task<outcome<>> admit_large();

  /// Takes the turn away from a client that sends slowly.
  void pass_second();

  /// Whether the connection must stop reading.
  bool is_full() const;

  /// Whether messages wait for room on a disk or in a quota.
  bool is_blocked() const { return blocked_ > 0; }

  /// Returns when all messages are stored or have failed, or the client is
  /// gone.
  task<> finish();

  /// Whether only parked copies are left.
  bool is_idle() const;
  bool is_empty() const { return all_.empty(); }

private:
  struct item {
    event_batch event;
    std::shared_ptr<ledger> from; ///< Null once the copy was parked.
    uint64_t number = 0;
    /// Set in a fan-out, whose copies share one charge.
    std::shared_ptr<charge> shared;
  };

  struct outlet {
    actors::target_ptr target;
    std::deque<item> items = {};
    std::optional<int64_t> failing_since_ms = {};
    bool is_blocked = false;
    bool is_parked = false;
    actors::permit_ptr large = {}; ///< The turn of a large item.
  };

  task<> run(outlet& x);
  task<actors::permit_ptr> acquire(actors::byte_semaphore& from,
                                   actors::byte_semaphore::demand what);
  void park(outlet& x);
  task<> park_or_give_up(outlet& x);
  bool should_repeat(outlet& x, const failure& why);
  void set_blocked(outlet& x, const failure* why);
  void conclude(outlet& x, size_t count,
                const result<actors::queue_answer>& how);
  void confirm(ledger& x);

  session& client_;
  std::map<std::string, outlet> all_; ///< By uid; those that have items.
  charge bytes_;             ///< Of the items that have no shared charge.
  size_t fan_out_bytes_ = 0; ///< Of the others.
  size_t queued_bytes_ = 0;  ///< Of the batches that wait for their turn.
  size_t entries_ = 0;
  size_t blocked_ = 0;
  actors::permit_ptr large_; ///< The turn of the message that is being read.
  uint64_t admitted_s_ = 0;
  size_t expected_bytes_ = 0;
};

} // namespace eventd::runtime::amqp
