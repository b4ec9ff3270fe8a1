// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/send.hpp>

#include "actors/channel/channel_host.hpp"
#include "actors/channel/counted_queue.hpp"
#include "actors/channel/pending_append.hpp"

namespace eventd::actors {

/// An event can be a duplicate of one that waits for later. So while any events
/// wait, this shows each append to the channel's SCHEDULE first.
class later_gate {
public:
  later_gate(const channel_host& host, counted_queue<pending_append>& parked,
             std::function<void()> after_check)
    : host_(host), parked_(parked), after_check_(std::move(after_check)) {}

  /// Starts the SCHEDULE if the shard has events for it.
  void start(const channel_place& place) {
    if (place.scheduled.count > 0 && host_.wiring().spawn_schedule) {
      may_have_waiting_ = true;
      schedule();
    }
  }

  void configure() {
    if (schedule_)
      caf::anon_send(caf::actor_cast<caf::actor>(schedule_), atom::configure_v,
                     host_.settings());
  }

  caf::result<schedule_answer> pass_on(event_batch events,
                                       schedule_request what) {
    if (!host_.wiring().spawn_schedule)
      return to_caf(failure{ec::not_found, "the channel is in an engine"});
    if (what.verb == schedule_verb::publish) {
      if (host_.settings().is_read_only)
        return to_caf(host_.refusal_of_writes());
      may_have_waiting_ = true;
      ++passed_publishes_;
    }
    return host_.self()->delegate(schedule(), atom::schedule_v,
                                  std::move(events), std::move(what));
  }

  bool needs_check(const pending_append& x) const {
    return may_have_waiting_ && !x.is_checked && !x.batch.empty();
  }

  /// Asks about the oldest parked appends that are not checked yet.
  void check_parked() {
    if (checking_ > 0)
      return;
    auto records = std::make_shared<std::string>();
    uint32_t count = 0;
    for (const auto& x : parked_) {
      if (records->size() >= limits::entry_bytes_max)
        break;
      if (x.is_checked)
        continue;
      ++checking_;
      records->append(x.batch.records());
      count += static_cast<uint32_t>(x.batch.size());
    }
    host_
      .ask(schedule(), atom::schedule_v,
           event_batch::reopen(records, 0, count).value(),
           schedule_request{schedule_verb::check})
      .then(
        [this, passed = passed_publishes_](const schedule_answer& x) {
          if (x.total == 0 && passed == passed_publishes_)
            may_have_waiting_ = false;
          end_check(x.waits);
        },
        [this](const caf::error& why) {
          // Damage among the waiting events must not stop all others.
          if (is_retryable(from_caf(why)))
            return host_.stop(why);
          end_check({});
        });
  }

private:
  const schedule_actor& schedule() {
    if (!schedule_) {
      schedule_ = host_.wiring().spawn_schedule(
        caf::actor_cast<caf::actor>(host_.self()), host_.info(),
        host_.wiring());
      configure();
    }
    return schedule_;
  }

  void end_check(const std::vector<bool>& waits) {
    auto next = waits.begin();
    for (auto& x : parked_) {
      if (checking_ == 0)
        break;
      if (std::exchange(x.is_checked, true))
        continue;
      --checking_;
      auto end = next + std::min<ptrdiff_t>(waits.end() - next, x.batch.size());
      if (std::find(next, end, true) != end)
        x.waits.assign(next, end);
      next = end;
    }
    checking_ = 0;
    after_check_();
  }

  const channel_host& host_;
  counted_queue<pending_append>& parked_;
  std::function<void()> after_check_;
  schedule_actor schedule_; ///< Null until it is needed.
  bool may_have_waiting_ = false;
  uint64_t passed_publishes_ = 0;
  size_t checking_ = 0; ///< The parked appends that the open check is about.
};

} // namespace eventd::actors
