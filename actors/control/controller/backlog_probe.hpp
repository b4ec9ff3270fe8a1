// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include "actors/control/runner/core.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

/// How long a probe waits for one answer.
inline constexpr std::chrono::milliseconds probe_answer_timeout{1'000};

/// The unfinished work of a Subscription in one log of its channel.
struct log_backlog {
  channel_info log;
  log_offset low; ///< All events below it are finished.
  log_offset end;
  uint64_t pending = 0;
  uint64_t failed = 0;
  uint32_t in_flight = 0;
  bool is_paused = false;
};

/// Asks the actors of logs and Subscriptions what they hold, on any node.
class backlog_probe {
public:
  explicit backlog_probe(const controller_core& core) : core_(core) {}

  /// Returns the open log of an object, or the one that it follows, or null.
  const log_part* log_of(const stored_object& object) const;
  std::vector<channel_info> partitions_of(const stored_object& object) const;

  template <class Answer>
  term_task<Answer> ask_log(channel_info log, auto... message) const {
    EVENTD_CO_ASSIGN(auto actor,
                     co_await core_.request<channel_actor>(
                       core_.wiring.directory, probe_answer_timeout,
                       atom::lookup_v, log.namespace_name + '/' + log.name));
    co_return co_await core_.request<Answer>(caf::actor_cast<caf::actor>(actor),
                                             probe_answer_timeout, message...);
  }

  /// Returns an entry for each log, and none if the channel does not exist.
  /// @errors those of an actor that does not answer
  term_task<std::vector<log_backlog>> backlog_of(object_ptr subscription) const;

protected:
  const controller_core& core_;
};

} // namespace eventd::actors
