// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/group/call_table.hpp"
#include "actors/group/delivery_table.hpp"
#include "actors/group/group_batch.hpp"

namespace eventd::actors {

/// The logic of a GROUP, without the actor. It owns the parts of a group, and
/// passes each request to the right one.
class group_core {
public:
  group_core(group_world& world, std::string namespace_name);
  group_core(const group_core&) = delete;
  group_core& operator=(const group_core&) = delete;

  /// As `presence::load`. Call it first.
  bool load(const group_rows& rows);

  /// @param push if it is set, a `take` gets its jobs there, and stays open
  void ask(const shared_group_request& request, group_reply reply,
           group_reply push = {});

  void deliver(delivery_request x, answer_to_group<delivery_outcome> reply) {
    deliveries_.deliver(std::move(x), std::move(reply));
  }

  void tick();

  /// Call it after the above, and after each answer of the world. Once is
  /// enough for several requests.
  void flush();

  /// Fails all waiting requests, because the group moves to another node.
  void close();

private:
  void progress(group_verb::progress x, group_reply reply);
  void show_kept(const std::string& group, const group_reply& reply) const;
  void forget_kept(const group_reply& reply);

  const std::string life_; ///< A random id of this run of the actor.
  presence members_;
  job_dispatcher jobs_;
  kept_call_tracker kept_;
  call_table calls_;
  delivery_table deliveries_;
};

} // namespace eventd::actors
