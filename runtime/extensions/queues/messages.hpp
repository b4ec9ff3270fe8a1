// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/queues.hpp"
#include "actors/extensions/queue/message.hpp"
#include "actors/extensions/queue/topology.hpp"
#include "runtime/gateway/bus/bus.hpp"

/// Reads and moves the messages that wait in a queue (decision 59).
namespace eventd::runtime {

/// @param name of the object
/// @errors `ec::not_found`; those of `bus::find_objects`
task<result<actors::target_ptr>> look_up_queue(bus& on, std::string space,
                                               std::string name);

/// Waits for a leader. Its errors name the queue.
/// @errors those of the QUEUE; `ec::conflict` for a purge or peek of an
///   exclusive queue; those of `member_versions::all_speak`;
///   `ec::not_found` if the queue lacks the message `peek.only`
task<result<actors::queue_answer>> call_queue(bus& on,
                                              actors::queue_request request);

/// The keys are those of RabbitMQ's management API, such as "content_type".
boost::json::object properties_to_json(actors::message_properties properties);

struct move_order {
  actors::target_ptr from;
  std::string to = {}; ///< Empty: the queue in which each message died last.
  actors::peek_query which = {}; ///< Only `before` and `only` count.
  /// Checks the right to publish to the Queue of this name.
  std::function<result<void>(const std::string&)> check = {};
};

struct move_outcome {
  struct target {
    uint64_t moved = 0;
    uint64_t stayed = 0;
    std::optional<failure> problem; ///< Why they stayed.
  };

  /// By the name in AMQP. It is empty for messages that have never died.
  std::map<std::string, target> targets;
  uint64_t moved = 0;
  uint64_t left = 0;              ///< The messages that are ready afterwards.
  std::optional<uint64_t> before; ///< Set if another call has to go on.
  std::optional<failure> problem; ///< Why it has ended early.
};

/// Works for a few seconds. It removes a message only when the copy is stored.
task<move_outcome> move_messages(bus& on, move_order order);

} // namespace eventd::runtime
