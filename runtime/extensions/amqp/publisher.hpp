// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "runtime/extensions/amqp/outlets.hpp"

namespace eventd::runtime::amqp {

/// The sending half of a channel: puts a message together from its frames,
/// checks it, and routes it. Threads: the I/O thread.
class publisher {
public:
  publisher(session& client, outlets& out, uint16_t channel);

  /// Takes basic.publish. Returns its exchange, or null for the default one.
  outcome<actors::target_ptr> begin(const method& x);

  bool awaits_content() const { return next_ != frame_type::method; }

  /// Takes a header or a part of a body.
  /// @param replies the reply queue of the channel, or null
  outcome<> take(const frame& x, const actors::route_target* replies);

  /// Checks the right for a message whose content has not all arrived.
  outcome<> check_unfinished() const;

  bool has_open() const { return !ledger_->entries.empty(); }

  ledger::mode mode() const { return ledger_->answers; }
  outcome<> select(ledger::mode wanted);

  /// Publishes the messages of the transaction, and waits until they are
  /// stored.
  task<outcome<>> commit();
  void rollback();

  /// It confirms nothing more.
  void end();

private:
  struct routed {
    std::vector<actors::target_ptr> targets;
    engine::message_events events;
    bool is_mandatory = false;
    actors::span_ptr span = {};
  };

  refusal report(refusal why) const;
  refusal too_large(uint64_t bytes) const;
  refusal lack_of_memory() const;
  outcome<> take_header(std::string_view payload);
  outcome<> check(actors::message_properties& x) const;
  outcome<> check_queues(std::string_view headers) const;
  outcome<> check_queue(std::string_view name) const;
  outcome<> check_uncommitted() const;
  outcome<> finish(std::string_view body, const actors::route_target* replies);
  void pass_on(const routed& x, const actors::target_ptr& exchange);
  void forget_message();

  session& client_;
  outlets& out_;
  std::shared_ptr<ledger> ledger_;
  frame_type next_ = frame_type::method;
  actors::target_ptr exchange_;
  std::string key_;
  std::string source_;
  bool is_mandatory_ = false;
  std::string properties_;
  std::string body_; ///< Only if it has several frames.
  uint64_t body_bytes_ = 0;
  charge message_charge_;
  charge partial_charge_{client_.node.partial_bytes};
  /// Each with its exchange, or null for the default one.
  std::vector<std::pair<routed, actors::target_ptr>> uncommitted_;
  charge uncommitted_charge_;
  size_t uncommitted_bytes_ = 0; ///< Without the copies for taps.
};

} // namespace eventd::runtime::amqp
