// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/delivery_desk.hpp"

#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

result<delivery_outcome> outcome_of(job_news news) {
  auto& x = news.outcome;
  if (news.what == job_news::kind::gone && !x.error.empty())
    return failure{ec::overloaded, x.error};
  if (news.what == job_news::kind::gone || news.member.empty())
    return failure{ec::no_responders, "no member of the group took the event"};
  x.body.resize(std::min(x.body.size(), limits::error_data_bytes_max));
  if (news.what == job_news::kind::timeout)
    x.error = "member " + news.member + " gave no answer within the timeout";
  return std::move(x);
}

} // namespace

void delivery_desk::deliver(delivery_request x,
                            answer_to_group<delivery_outcome> reply) {
  // A leader that stood still goes on with events that the next has finished.
  auto* from
    = x.origin.subscription.empty() ? nullptr : &senders_[x.origin.shard];
  if (from && x.origin.term < from->term)
    return reply(failure{ec::not_leader, "another node leads the shard now"});
  if (from && std::exchange(from->term, x.origin.term) < x.origin.term)
    for (auto id : std::exchange(from->jobs, {}))
      jobs_.finish(id, {job_news::kind::gone});
  job_order order;
  order.bytes = x.event.records().size();
  if (auto ok = jobs_.check_room(1, order.bytes); !ok)
    return reply(ok.error());
  auto id = jobs_.next_id();
  event_key key{x.origin.subscription, x.origin.offset};
  auto before = ranks_.extract(key);
  auto rank = order.wish.rank = before ? before.mapped().rank : id;
  order.wish.mode = group_target_of(x.target).value_or(group_target{}).mode;
  order.wish.key = x.origin.key;
  order.timeout_ms = x.timeout_ms;
  order.event = std::make_unique<delivery_request>(std::move(x));
  order.tell = [this, from, id, key, rank, reply](job_news news) {
    if (news.what < job_news::kind::answered)
      return;
    auto outcome = outcome_of(std::move(news));
    if (from)
      from->jobs.erase(id);
    if (from && !outcome && ranks_.size() < limits::group_jobs_max)
      ranks_[key] = {rank, world_.now_ms() + limits::event_wait_ms_max};
    reply(std::move(outcome));
  };
  if (from)
    from->jobs.insert(id);
  jobs_.add(std::move(order));
}

void delivery_desk::tick() {
  std::erase_if(ranks_, [&, now = world_.now_ms()](const auto& x) {
    return world_.is_due(x.second.until_ms, now);
  });
}

} // namespace eventd::actors
