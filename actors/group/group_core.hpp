// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/group/call_desk.hpp"
#include "actors/group/delivery_desk.hpp"

namespace eventd::actors {

/// All that a GROUP decides, without the actor: its parts, and which of
/// them answers which request.
class group_core {
public:
  group_core(group_world& world, std::string namespace_name);
  group_core(const group_core&) = delete;
  group_core& operator=(const group_core&) = delete;

  /// As `presence::load`. Call it first.
  bool load(const group_rows& rows) { return members_.load(rows); }

  void ask(group_request x, group_reply reply);

  void deliver(delivery_request x, answer_to_group<delivery_outcome> reply) {
    deliveries_.deliver(std::move(x), std::move(reply));
  }

  void tick();

  /// Call it after each of the above, and after each answer of the world.
  void flush() {
    jobs_.flush();
    deliveries_.flush();
  }

  /// Answers all that wait: the group goes on elsewhere.
  void close();

private:
  void progress(group_request x, group_reply reply);
  void show_kept(const group_request& x, const group_reply& reply) const;

  const std::string life_; ///< Random: tells this run from others.
  presence members_;
  job_desk jobs_;
  kept_desk kept_;
  call_desk calls_;
  delivery_desk deliveries_;
};

} // namespace eventd::actors
