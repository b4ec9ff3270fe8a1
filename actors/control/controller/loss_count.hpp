// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/control/controller/log_guard.hpp"
#include "actors/control/runner/core.hpp"
#include "actors/control/runner/queue_runner.hpp"

namespace eventd::actors {

/// Describes the events that one object loses through a change.
struct loss_notice {
  object_ptr object;
  std::string text;    ///< One sentence, which names the object.
  bool is_bad = true;  ///< False if no event is lost.
  bool stays = false;  ///< It is a Subscription that outlives its channel.
  uint64_t events = 0; ///< Those that leave a log.
};

/// Asks the actors how many events a change will drop. It waits a second for
/// each answer, and never fails: a notice says if a number is not known.
term_task<std::vector<loss_notice>> count_losses(const controller_core& core,
                                                 const queue_runner& queues,
                                                 log_effects effects);

/// Returns how many events leave their logs.
uint64_t events_in(const std::vector<loss_notice>& losses);

/// Returns what the answer says. If several logs lose events, it begins with
/// their sum.
std::vector<std::string> warnings_about(const std::vector<loss_notice>& losses);

} // namespace eventd::actors
