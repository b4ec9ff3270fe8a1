// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/delivery_table.hpp"

#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/text/utf8.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

result<delivery_outcome> outcome_of(job_update update, bool has_takers) {
  auto& x = update.outcome;
  if (update.what == job_update::kind::lost)
    return member_was_lost(update.member);
  if (update.what == job_update::kind::gone && !x.error.empty())
    return failure{ec::overloaded, x.error};
  if (update.member.empty() && !has_takers)
    return group_is_empty();
  if (update.what == job_update::kind::gone || update.member.empty())
    return failure{ec::no_responders, "no member of the group took the event"};
  x.body = start_and_end(x.body, limits::error_data_bytes_max);
  if (update.what == job_update::kind::timeout)
    x.error = "member " + update.member + " gave no answer within the timeout";
  return std::move(x);
}

delivery_outcome nobody_subscribed() {
  delivery_outcome x;
  x.status = 404;
  x.error = x.body = "no member has subscribed to the name of the event";
  x.hints.is_of_one_member = true;
  return x;
}

delivery_outcome member_is_busy(uint64_t member) {
  delivery_outcome x;
  x.hints.busy_member = member;
  return x;
}

/// Live events go before those of a replay, or each would wait behind a whole
/// window of them. The number is finite, so that the replay is not starved.
uint64_t handicap_of(const delivery_origin& from) {
  constexpr uint64_t overtaking_jobs_max = 10'000;
  auto is_replay = from.subscription.find('#') != std::string::npos;
  return is_replay ? overtaking_jobs_max : 0;
}

} // namespace

void delivery_table::deliver(delivery_request x,
                             answer_to_group<delivery_outcome> reply) {
  // A leader that was paused may still send events that its successor has
  // finished.
  auto* from
    = x.origin.subscription.empty() ? nullptr : &senders_[x.origin.shard];
  if (from && x.origin.term < from->term)
    return reply(failure{ec::not_leader, "another node leads the shard now"});
  if (from && std::exchange(from->term, x.origin.term) < x.origin.term)
    for (auto id : std::exchange(from->jobs, {}))
      jobs_.finish(id, {job_update::kind::gone});
  if (from && jobs_.pollers().awaits_claims())
    return reply(failure{
      ec::overloaded, "the group has just started, and waits for its members"});
  job_order order;
  order.bytes = x.event.records().size();
  if (auto ok = jobs_.check_room(1, order.bytes); !ok)
    return reply(ok.error());
  auto before = ranks_.extract({x.origin.subscription, x.origin.offset});
  auto turn = before ? before.mapped() : kept_rank{jobs_.next_id()};
  auto& demand = order.demand;
  if (jobs_.scheduler().has_names())
    demand.label = label_of(x.event[0]);
  // The event waits for a member with its name as long as for an answer.
  auto now = world_.now_ms();
  if (demand.label.name.empty()
      || jobs_.scheduler().takes(job_kind::event, demand.label.name))
    turn.unwanted_ms.reset();
  else if (!turn.unwanted_ms)
    turn.unwanted_ms = now;
  else if (now - *turn.unwanted_ms >= x.timeout_ms)
    return reply(nobody_subscribed());
  demand.rank = turn.rank + handicap_of(x.origin);
  demand.claimant = jobs_.pollers().take_claim(x);
  demand.mode = group_target_of(x.target).value_or(group_target{}).mode;
  demand.key = x.origin.key;
  demand.is_alone = x.flow.is_alone;
  demand.is_retry = x.origin.attempt > 1;
  demand.uses_share = x.flow.window == uint64_t{window_of_members};
  if (demand.mode == group_mode::by_key) {
    demand.sender = x.origin.subscription;
    demand.sender_max = (x.flow.window.value_or(0) + 1) / 2;
    if (x.flow.backlog && demand.claimant.empty())
      if (auto member = jobs_.scheduler().busy_member(demand, *x.flow.backlog))
        return reply(member_is_busy(*member));
  }
  order.timeout_ms = x.timeout_ms;
  order.event = std::make_unique<delivery_request>(std::move(x));
  add(std::move(order), from, turn, std::move(reply));
}

void delivery_table::add(job_order order, sender* from, kept_rank turn,
                         answer_to_group<delivery_outcome> reply) {
  auto id = jobs_.next_id();
  event_key key{order.event->origin.subscription, order.event->origin.offset};
  auto own = open_.try_emplace(key.first).first;
  ++own->second.all;
  ++own->second.waiting;
  order.tell
    = [this, from, id, key, turn, own, reply](job_update update) mutable {
        if (update.what == job_update::kind::started || update.member.empty())
          --own->second.waiting;
        if (update.what < job_update::kind::answered)
          return;
        EVENTD_ASSERT(own->second.all > 0);
        if (--own->second.all == 0)
          open_.erase(own);
        auto outcome = outcome_of(
          std::move(update), jobs_.scheduler().has_takers(job_kind::event));
        if (from)
          from->jobs.erase(id);
        turn.until_ms = world_.now_ms() + limits::event_wait_ms_max;
        if (from && !outcome && ranks_.size() < limits::group_jobs_max)
          ranks_[key] = turn;
        reply(std::move(outcome));
      };
  if (from)
    from->jobs.insert(id);
  auto added = jobs_.add(std::move(order));
  EVENTD_ASSERT(added == id);
}

void delivery_table::room(const group_verb::room& x, group_reply reply) {
  auto& waiting = rooms_[x.subscription];
  if (waiting.reply)
    waiting.reply(group_answer{});
  waiting = {x.has_own_window, x.is_throttled, world_.now_ms() + x.wait_ms,
             std::move(reply)};
  world_.wake_at(waiting.until_ms);
}

void delivery_table::flush() {
  if (rooms_.empty())
    return;
  // The other half stays for calls, and for other subscriptions.
  auto may_grow
    = jobs_.check_room(limits::group_jobs_max / 2, jobs_.bytes_max() / 2)
        .has_value();
  std::erase_if(rooms_, [&](const auto& entry) {
    const auto& x = entry.second;
    auto own
      = may_grow || x.is_throttled ? open_.find(entry.first) : open_.end();
    if (own == open_.end())
      return false;
    auto [all, waiting] = own->second;
    if (!(x.is_throttled && waiting == 0)
        && !jobs_.scheduler().wants_events(waiting > 0, x.has_own_window))
      return false;
    group_answer answer;
    answer.after = x.has_own_window ? waiting : all;
    x.reply(std::move(answer));
    return true;
  });
}

void delivery_table::tick() {
  auto now = world_.now_ms();
  std::erase_if(ranks_, [&](const auto& x) {
    return world_.is_due(x.second.until_ms, now);
  });
  std::erase_if(rooms_, [&](const auto& x) {
    if (!world_.is_due(x.second.until_ms, now))
      return false;
    x.second.reply(group_answer{});
    return true;
  });
}

void delivery_table::close(const failure& why) {
  for (const auto& [name, x] : std::exchange(rooms_, {}))
    x.reply(why);
}

} // namespace eventd::actors
