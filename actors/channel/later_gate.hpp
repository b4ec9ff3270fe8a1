// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/send.hpp>

#include "actors/channel/channel_host.hpp"
#include "actors/channel/counted_queue.hpp"
#include "actors/channel/pending_append.hpp"

namespace eventd::actors {

/// An event can be a duplicate of a delayed event. So while the channel has
/// delayed events, this gate lets the SCHEDULE check each append first.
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
                                       schedule_request request) {
    if (!host_.wiring().spawn_schedule)
      return to_caf(failure{ec::not_found, "the channel is in an engine"});
    if (request.verb == schedule_verb::publish) {
      if (host_.settings().is_read_only)
        return to_caf(host_.refusal_of_writes());
      may_have_waiting_ = true;
      ++passed_publishes_;
    }
    return host_.self()->delegate(schedule(), atom::schedule_v,
                                  std::move(events), std::move(request));
  }

  /// Lets the SCHEDULE finish its requests and end. No append may be parked.
  void stop(const std::function<void()>& then) {
    may_have_waiting_ = false;
    if (!schedule_)
      return then();
    auto ending = caf::actor_cast<caf::actor>(std::exchange(schedule_, {}));
    host_.ask(ending, atom::stop_v)
      .then([then](bool) { then(); },
            [this](const caf::error& why) { host_.stop(why); });
  }

  bool needs_check(const pending_append& pending) const {
    return may_have_waiting_ && !pending.is_checked && !pending.batch.empty();
  }

  /// Asks about the oldest parked appends that are not checked yet.
  void check_parked() {
    if (checking_ > 0)
      return;
    auto records = std::make_shared<std::string>();
    uint32_t count = 0;
    for (const auto& pending : parked_) {
      if (records->size() >= limits::entry_bytes_max)
        break;
      if (pending.is_checked)
        continue;
      ++checking_;
      records->append(pending.batch.records());
      count += static_cast<uint32_t>(pending.batch.size());
    }
    host_
      .ask(schedule(), atom::schedule_v,
           event_batch::reopen(records, /*position=*/0, count).value(),
           schedule_request{schedule_verb::check})
      .then(
        [this, passed = passed_publishes_](const schedule_answer& answer) {
          if (answer.total == 0 && passed == passed_publishes_)
            may_have_waiting_ = false;
          end_check(answer.waits);
        },
        [this](const caf::error& why) {
          // A damaged delayed event must not block all other events.
          if (is_retryable(from_caf(why)))
            return host_.stop(why);
          end_check(/*waits=*/{});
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
    for (auto& pending : parked_) {
      if (checking_ == 0)
        break;
      if (std::exchange(pending.is_checked, true))
        continue;
      --checking_;
      auto end
        = next + std::min<ptrdiff_t>(waits.end() - next, pending.batch.size());
      if (std::find(next, end, true) != end)
        pending.waits.assign(next, end);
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
  size_t checking_ = 0; ///< How many parked appends the open check covers.
};

} // namespace eventd::actors
