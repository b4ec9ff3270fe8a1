// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>

#include <caf/actor.hpp>
#include <caf/mailbox_element.hpp>

#include "actors/base/protocol/messages.hpp"
#include "actors/cluster/local_actors.hpp"
#include "actors/cluster/shard_map.hpp"

/// A FORWARDER passes each message to an actor on the leader of a shard, which
/// may be this node. The answer goes straight to the sender. If the actor
/// cannot be reached, the answer is `ec::not_leader`, and the sender may try
/// again. Cast a FORWARDER to the interface of the actors that it stands for.
///
/// It has no mailbox: it works on the sender's thread, and so keeps the order
/// of one sender's messages. It never blocks, and ends with its last handle.
namespace eventd::actors {

/// All FORWARDERs of a node share these.
struct forwarder_wiring {
  std::shared_ptr<const shard_map> map;
  std::shared_ptr<local_actors> locals;
  caf::actor link; ///< Null on a node that is alone.
};

/// A message on its way through a FORWARDER.
struct routed_message {
  const forwarder_wiring& wiring;
  caf::abstract_actor& forwarder;
  caf::mailbox_element_ptr mail;
  caf::execution_unit* thread;

  /// Passes the message to `to.node`, or with 0 to the leader of `to.shard`.
  void forward(call_address to);

  /// The same if the actor runs on this node. Otherwise it returns false, and
  /// keeps the message.
  bool forward_here(const call_address& to);

  /// Answers in place of the actor, if the sender has asked for an answer.
  void answer(caf::message what) const;
};

/// Makes a FORWARDER for one actor.
caf::actor make_forwarder(caf::actor_system& system, forwarder_wiring wiring,
                          call_address to);

/// Makes a FORWARDER for messages that name their actor. `address` reads that
/// name, and forwards or answers the message. Any thread may call it.
caf::actor make_forwarder(caf::actor_system& system, forwarder_wiring wiring,
                          std::function<void(routed_message&)> address);

} // namespace eventd::actors
