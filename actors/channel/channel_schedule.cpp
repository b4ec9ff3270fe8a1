// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// An event is a duplicate of one that waits, and the other way round. So while
// events wait, the CHANNEL shows each publish to its SCHEDULE, which in turn
// asks about the dedup window.

#include <algorithm>
#include <utility>

#include <caf/send.hpp>

#include "actors/channel/channel.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

const schedule_actor& channel_state::schedule() {
  if (!schedule_) {
    schedule_ = wiring_.spawn_schedule(caf::actor_cast<caf::actor>(self_),
                                       info_, wiring_);
    caf::anon_send(caf::actor_cast<caf::actor>(schedule_), atom::configure_v,
                   settings_);
  }
  return schedule_;
}

caf::result<schedule_answer> channel_state::pass_on(event_batch events,
                                                    schedule_request what) {
  if (!wiring_.spawn_schedule)
    return to_caf(failure{ec::not_found, "the channel is in an engine"});
  if (what.verb == schedule_verb::publish) {
    may_have_waiting_ = true;
    ++passed_publishes_;
  }
  return self_->delegate(schedule(), atom::schedule_v, std::move(events),
                         std::move(what));
}

/// The SCHEDULE sends one request at a time. It must pass the publishes that
/// wait for the SCHEDULE.
template <class Answer>
caf::result<Answer> channel_state::accept_first(request&& x) {
  x.is_checked = true;
  x.promise = self_->make_response_promise<Answer>();
  queue_bytes_ += x.batch.records().size();
  parked_requests_ += x.count();
  parked_.push_front(std::move(x));
  take_parked();
  return caf::delegated<Answer>{};
}

caf::result<std::vector<append_result>>
channel_state::find(event_batch events) {
  if (!window_.enabled() && begun_)
    return std::vector<append_result>{};
  request x;
  x.sizes.assign(events.size(), 1);
  x.batch = std::move(events);
  x.only_finds = true;
  return accept_first<std::vector<append_result>>(std::move(x));
}

caf::result<append_result> channel_state::release(event_batch events,
                                                  shared_bytes command) {
  // The shard would refuse the entry, and the CHANNEL would begin again.
  if (!memory_ && wiring_.reserve && wiring_.reserve->low())
    return to_caf(failure{ec::no_space, "the disk is nearly full"});
  request x;
  x.batch = std::move(events);
  x.command = std::move(command.data);
  return accept_first<append_result>(std::move(x));
}

/// Asks about the oldest parked requests that are not checked yet.
void channel_state::check_parked() {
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
  self_
    ->request(schedule(), caf::infinite, atom::schedule_v,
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
          return end(why);
        end_check({});
      });
}

void channel_state::end_check(const std::vector<bool>& waits) {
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
  take_parked();
}

} // namespace eventd::actors
