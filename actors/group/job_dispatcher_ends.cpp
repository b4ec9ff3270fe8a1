// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What members say about their jobs, and how jobs end.

#include <algorithm>

#include "actors/group/job_dispatcher.hpp"
#include "actors/protocol/group_hints.hpp"

namespace eventd::actors {

namespace {

/// A member that keeps failing is tried this often.
constexpr int64_t member_pause_ms = 1'000;

/// Rancher's library locks a resource until the handler has returned, which is
/// after we have confirmed its reply. It drops an event that comes before that.
constexpr int64_t resource_pause_ms = 100;

} // namespace

result<job_id> job_dispatcher::find(const std::string& token,
                                    const member_ref& member) {
  if (auto found = tokens_.find(token); found != tokens_.end()) {
    const auto& open = jobs_.at(found->second);
    if ((member.id.empty() || member.id == open.member)
        && (member.lease.empty() || member.lease == open.lease)
        && world_.now_ms() < open.deadline_ms)
      return found->second;
  }
  return failure{ec::fenced,
                 "this event or call is not open: it was answered, it has "
                 "timed out, or it belongs to another member"};
}

bool job_dispatcher::answer(const group_verb::answer& x, group_reply reply) {
  auto id = find(x.token, x.member);
  if (!id) {
    reply(id.error());
    return false;
  }
  job_news news{job_news::kind::answered, {}, x.body.type};
  auto& outcome = news.outcome;
  outcome.status = x.status;
  outcome.body = x.body.bytes;
  outcome.reply = x.reply;
  if (x.retry_after_ms > 0)
    outcome.retry_after_ms = x.retry_after_ms;
  auto is_good = x.status / 100 == 2;
  if (!is_good)
    outcome.error = "status " + std::to_string(x.status);
  const auto& event = jobs_.at(*id).order.event;
  if (x.wants_receipt && is_good && event
      && !event->origin.subscription.empty()) {
    outcome.receipt = x.token;
    auto until_ms = world_.now_ms() + group_wait_ms_max;
    receipts_[x.token] = {until_ms, std::move(reply)};
    world_.wake_at(until_ms);
  } else {
    reply(group_answer{});
  }
  reserve_resource(jobs_.at(*id).order.wish.label.resource);
  finish(*id, std::move(news));
  return true;
}

void job_dispatcher::progress(group_verb::progress x, group_reply reply) {
  auto id = find(x.token, x.member);
  if (!id)
    return reply(id.error());
  auto& open = jobs_.at(*id);
  if (auto* box = pollers_.outbox_of(open.lease))
    box->tokens.erase(open.place); // So it has arrived.
  open.deadline_ms
    = std::min(world_.now_ms() + open.order.timeout_ms, open.cap_ms);
  job_news news{job_news::kind::progress, {}, x.body.type, open.member};
  news.outcome.body = std::move(x.body.bytes);
  open.order.tell(std::move(news));
  reply(group_answer{});
}

void job_dispatcher::receipt(const std::string& token) {
  if (auto found = receipts_.extract(token))
    found.mapped().reply(group_answer{});
}

void job_dispatcher::reserve_resource(const std::string& name) {
  if (name.empty())
    return;
  auto until_ms = world_.now_ms() + resource_pause_ms;
  scheduler_.reserve(name);
  reserved_.emplace(until_ms, name);
  world_.wake_at(until_ms);
}

// -- the end of a job ---------------------------------------------------------

std::optional<job_dispatcher::job> job_dispatcher::extract(job_id id,
                                                           bool cancels) {
  auto found = jobs_.extract(id);
  if (!found)
    return {};
  auto& x = found.mapped();
  bytes_ -= x.order.bytes;
  scheduler_.remove(id);
  tokens_.erase(x.token);
  cancels = cancels && x.order.call && !x.token.empty();
  if (auto* box = outbox_of(x.lease)) {
    box->tokens.erase(x.place);
    if (cancels && x.place <= box->sent)
      fill(x.lease, *box, x.token);
  } else if (cancels && x.place == 0) {
    poster_.stop(x.token);
  }
  return std::move(x);
}

/// Records whether the member has failed, before it gets its next event.
void job_dispatcher::judge(const job& x, job_news& news) {
  auto is_late = news.what == job_news::kind::timeout;
  if (!x.order.event || (!is_late && news.what != job_news::kind::answered))
    return;
  auto status = news.outcome.status;
  auto has_failed
    = status == 0 || status == 404 || status == 429 || status >= 500;
  auto has_others = scheduler_.judge(x.lease, has_failed);
  if (has_failed && pauses_end_ms_ == 0)
    world_.wake_at(pauses_end_ms_ = world_.now_ms() + member_pause_ms);
  if (status / 100 != 2 && (has_others || is_late)
      && x.order.wish.mode != group_mode::exclusive)
    news.outcome.hints.is_of_one_member = true;
}

void job_dispatcher::finish(job_id id, job_news news) {
  if (auto found = jobs_.find(id); found != jobs_.end())
    judge(found->second, news);
  if (auto x = extract(id, news.what != job_news::kind::answered)) {
    news.member = std::move(x->member);
    x->order.tell(std::move(news));
  }
}

void job_dispatcher::expire(job_id id) {
  const auto& x = jobs_.at(id);
  const auto* box = outbox_of(x.lease);
  if (!box)
    scheduler_.set_silent(x.lease, true);
  // An event that has not reached its session does not count as an attempt.
  job_news news{job_news::kind::timeout};
  if (x.order.event && box && box->is_unseen(x.place)) {
    if (pollers_.may_have_got(x.lease, x.place))
      news.outcome.hints.is_unconfirmed = true;
    else
      news.what = job_news::kind::gone;
  }
  finish(id, std::move(news));
}

void job_dispatcher::tick() {
  auto now = world_.now_ms();
  if (pauses_end_ms_ != 0 && world_.is_due(pauses_end_ms_, now)) {
    pauses_end_ms_ = 0;
    scheduler_.end_pauses();
  }
  std::vector<job_id> late;
  for (const auto& [id, x] : jobs_)
    if (world_.is_due(x.deadline_ms, now))
      late.push_back(id);
  for (auto id : late)
    expire(id);
  for (auto& [lease, box] : outboxes_) {
    if (!world_.is_due(box.until_ms, now))
      continue;
    scheduler_.set_silent(lease, !box.taker || box.is_avoided());
    hand_out(box);
  }
  pollers_.tick();
  while (!reserved_.empty() && world_.is_due(reserved_.begin()->first, now))
    scheduler_.release(reserved_.extract(reserved_.begin()).mapped());
  std::erase_if(receipts_, [&](const auto& x) {
    if (!world_.is_due(x.second.until_ms, now))
      return false;
    x.second.reply(failure{ec::outcome_unknown,
                           "the subscription did not confirm the ack in time"});
    return true;
  });
}

void job_dispatcher::close(const failure& why) {
  pollers_.close(why);
  for (const auto& [lease, box] : std::exchange(outboxes_, {}))
    if (box.taker)
      box.taker(why);
  for (const auto& [token, x] : std::exchange(receipts_, {}))
    x.reply(failure{ec::outcome_unknown, why.detail});
  while (!jobs_.empty())
    finish(jobs_.begin()->first, {job_news::kind::gone});
}

} // namespace eventd::actors
