// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/job_dispatcher.hpp"

#include <algorithm>

#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/text/token.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

job_update update_of(result<http_reply> reply) {
  job_update update{job_update::kind::answered};
  if (!reply) {
    update.outcome.error = reply.error().detail;
    return update;
  }
  update.outcome.status = reply->status;
  update.outcome.body = std::move(reply->body);
  for (const auto& [name, value] : reply->headers)
    if (name == "content-type")
      update.type = value;
  return update;
}

/// A member that keeps failing is tried this often.
constexpr int64_t member_pause_ms = 1'000;

/// Rancher's library locks a resource until the handler has returned, which is
/// after we have confirmed its reply. It drops an event that comes before that.
constexpr int64_t resource_pause_ms = 100;

} // namespace

uint64_t kept_number_of(std::string_view token) {
  auto dash = token.find('-');
  return dash == token.npos ? 0
                            : parse_number(token.substr(dash + 1)).value_or(0);
}

result<void> job_dispatcher::check_room(size_t jobs, size_t bytes) const {
  if (jobs_.size() + receipts_.size() + jobs > limits::group_jobs_max
      || (held_.bytes() > 0 && held_.bytes() + bytes > bytes_max()))
    return failure{ec::overloaded,
                   "too many events and calls are in flight in the group"};
  return {};
}

job_id job_dispatcher::add(job_order order) {
  auto now = world_.now_ms();
  EVENTD_ASSERT(!order.event != !order.call);
  auto& x = jobs_[++last_id_];
  x.deadline_ms
    = now + (order.event ? limits::event_wait_ms_max : order.timeout_ms);
  x.cap_ms = now + order.timeout_ms * job_extensions_max;
  order.demand.bytes
    = taken_job_bytes + (order.call ? order.call->bytes.size() : order.bytes);
  x.order = std::move(order);
  held_.set(held_.bytes() + x.order.bytes);
  world_.wake_at(x.deadline_ms);
  scheduler_.add(last_id_, x.order.demand);
  return last_id_;
}

void job_dispatcher::members_changed(const roster_update& update) {
  // By lease: the last place in the outbox that may have reached the member.
  std::unordered_map<std::string, uint64_t> lost;
  for (const auto& x : update.gone) {
    const auto* box = outbox_of(x.lease);
    if (box && box->taker)
      box->taker(members_.farewell(x.ref()));
    // If a session expires without a `miss`, it was its node that failed.
    auto reason = members_.end_of(x.lease);
    auto has_died = box && !x.polls
                      ? box->is_missed && reason != leave_reason::left
                      : reason == leave_reason::expired;
    // A supervisor may start a worker again before its death is noticed.
    if (has_died || (box && reason == leave_reason::replaced))
      lost[x.lease] = box ? box->sent : 0;
    outboxes_.erase(x.lease);
  }
  for (const auto* x : update.present)
    if (x->has_connection())
      outboxes_.try_emplace(x->lease);
  pollers_.members_changed(update);
  const auto& all = members_.stored();
  for (auto id : scheduler_.update(all, update)) {
    auto x = jobs_.find(id);
    if (x == jobs_.end())
      continue;
    auto sent = lost.find(x->second.lease);
    auto had_it = sent != lost.end() && x->second.place <= sent->second;
    finish(id, {had_it ? job_update::kind::lost : job_update::kind::gone});
  }
  if (std::exchange(fence_, all.mark.fence) != all.mark.fence)
    for (auto& [lease, box] : outboxes_)
      hand_out(box);
}

void job_dispatcher::heard_of(const group_member& x) {
  auto box = outboxes_.find(x.lease);
  if (box == outboxes_.end())
    scheduler_.set_silent(x.lease, false);
  else if (std::exchange(box->second.is_missed, false))
    scheduler_.set_silent(x.lease, box->second.is_stopping);
}

void job_dispatcher::miss(const member_ref& x) {
  if (auto box = outboxes_.find(x.lease); box != outboxes_.end()) {
    box->second.is_missed = true;
    scheduler_.set_silent(x.lease, true);
  }
}

// -- to the member ------------------------------------------------------------

/// Returns null for an endpoint.
job_outbox* job_dispatcher::outbox_of(const std::string& lease) {
  auto found = outboxes_.find(lease);
  return found == outboxes_.end() ? pollers_.outbox_of(lease) : &found->second;
}

void job_dispatcher::flush() {
  do
    start_jobs();
  while (pollers_.flush());
}

void job_dispatcher::start_jobs() {
  for (auto ids = scheduler_.take_started(); !ids.empty();
       ids = scheduler_.take_started())
    for (auto id : ids)
      start(id);
  for (const auto& lease : std::exchange(filled_, {}))
    if (auto* box = outbox_of(lease)) {
      box->is_filled = false;
      hand_out(*box);
      pollers_.wake(lease);
    }
}

/// Adds a token to an outbox, and returns its place.
uint64_t job_dispatcher::fill(const std::string& lease, job_outbox& box,
                              std::string token) {
  box.tokens.emplace_hint(box.tokens.end(), ++last_place_, std::move(token));
  if (!std::exchange(box.is_filled, true))
    filled_.push_back(lease);
  return last_place_;
}

void job_dispatcher::start(job_id id) {
  auto& x = jobs_.at(id);
  auto now = world_.now_ms();
  if (x.deadline_ms <= now)
    return finish(id, {job_update::kind::timeout});
  const auto& member = scheduler_.member_of(id);
  EVENTD_ASSERT(x.token.empty()); // A job starts only once.
  x.token = new_token();
  if (x.order.kept != 0)
    x.token.append("-").append(std::to_string(x.order.kept));
  x.member = member.id;
  x.lease = member.lease;
  tokens_[x.token] = id;
  if (x.order.event) {
    world_.wake_at(x.deadline_ms = now + x.order.timeout_ms);
    x.cap_ms = now + x.order.timeout_ms * job_extensions_max;
  }
  if (x.order.demand.mode == group_mode::exclusive)
    x.fence = members_.stored().mark.fence;
  if (x.fence != 0 && x.order.event)
    x.order.event->origin.fence = x.fence;
  if (member.is_session)
    x.place = fill(x.lease, *outbox_of(x.lease), x.token);
  else
    post(id, x, member.url);
  x.order.tell({job_update::kind::started});
}

void job_dispatcher::post(job_id id, const job& x, const std::string& url) {
  if (x.order.event) {
    auto request = *x.order.event;
    request.target = url;
    request.flow = {};
    world_.post_event(std::move(request), [this, id](auto outcome) {
      if (outcome)
        return posted(id, {job_update::kind::answered, std::move(*outcome)});
      job_update not_made{job_update::kind::gone};
      not_made.outcome.error = outcome.error().detail;
      finish(id, std::move(not_made));
    });
    return;
  }
  poster_.post(
    {x.token, url, x.order.call, x.order.is_kept, x.deadline_ms, x.cap_ms,
     [this, id](auto reply) { posted(id, update_of(std::move(reply))); },
     x.order.kept, x.fence});
}

void job_dispatcher::posted(job_id id, job_update update) {
  if (auto x = jobs_.find(id); x != jobs_.end() && update.outcome.status == 0) {
    scheduler_.set_silent(x->second.lease, true);
    // An endpoint that hangs was not killed. The request has a timer of its
    // own, which may fire a little before ours.
    auto left_ms = x->second.deadline_ms - world_.now_ms();
    if (left_ms > x->second.order.timeout_ms / 16)
      update.outcome.hints.is_broken = true;
  }
  finish(id, std::move(update));
}

void job_dispatcher::take(const group_verb::take& x, group_reply reply,
                          group_reply push) {
  auto found = outboxes_.find(x.member.lease);
  if (found == outboxes_.end())
    return reply(members_.farewell(x.member));
  auto& box = found->second;
  if (x.life == life_)
    box.tokens.erase(box.tokens.begin(), box.tokens.upper_bound(x.after));
  box.open(x, std::move(reply), std::move(push), world_.now_ms());
  world_.wake_at(box.until_ms);
  scheduler_.set_silent(x.member.lease, box.is_avoided());
  if (!box.tokens.empty() || x.fence != members_.stored().mark.fence
      || x.wait_ms == 0)
    hand_out(box);
}

group_job job_dispatcher::shown(const std::string& token, int64_t now) const {
  group_job made;
  made.kind = job_kind::cancel;
  made.token = token;
  auto found = tokens_.find(token);
  if (found == tokens_.end())
    return made;
  const auto& x = jobs_.at(found->second);
  made.kind = x.order.demand.kind;
  made.timeout_ms = std::max<int64_t>(x.deadline_ms - now, 0);
  made.is_kept = x.order.is_kept;
  made.kept = x.order.kept;
  if (const auto* request = x.order.event.get()) {
    made.event = request->event;
    made.origin = request->origin;
    made.error = request->error.value_or(error_extensions{});
  } else {
    made.call = x.order.call;
    made.origin.fence = x.fence;
  }
  return made;
}

void job_dispatcher::hand_out(job_outbox& box) {
  if (!box.taker)
    return;
  group_answer answer;
  answer.mark = members_.stored().mark;
  answer.life = life_;
  auto now = world_.now_ms();
  box.hand_out(std::move(answer), now,
               [this, now](const auto& token) { return shown(token, now); });
  world_.wake_at(box.until_ms);
}

// -- how jobs end -------------------------------------------------------------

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
                 "this event or call is not in flight: it was answered, it has "
                 "timed out, or it belongs to another member"};
}

bool job_dispatcher::answer(const group_verb::answer& x, group_reply reply) {
  auto id = find(x.token, x.member);
  if (!id) {
    reply(id.error());
    return false;
  }
  job_update update{job_update::kind::answered, {}, x.body.type};
  auto& outcome = update.outcome;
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
  reserve_resource(jobs_.at(*id).order.demand.label.resource);
  finish(*id, std::move(update));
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
  job_update update{job_update::kind::progress, {}, x.body.type, open.member};
  update.outcome.body = std::move(x.body.bytes);
  open.order.tell(std::move(update));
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
  EVENTD_ASSERT(held_.bytes() >= x.order.bytes);
  held_.set(held_.bytes() - x.order.bytes);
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
void job_dispatcher::judge(const job& x, job_update& update) {
  auto is_late = update.what == job_update::kind::timeout;
  if (!x.order.event || (!is_late && update.what != job_update::kind::answered))
    return;
  auto status = update.outcome.status;
  auto postpones = update.outcome.retry_after_ms && !asks_for_pause(status);
  auto has_failed
    = (status == 0 || status == 404 || status == 429 || status >= 500)
      && !postpones;
  auto has_others = scheduler_.judge(x.lease, has_failed);
  if (has_failed && pauses_end_ms_ == 0)
    world_.wake_at(pauses_end_ms_ = world_.now_ms() + member_pause_ms);
  if (status / 100 != 2 && (has_others || is_late)
      && x.order.demand.mode != group_mode::exclusive)
    update.outcome.hints.is_of_one_member = true;
}

void job_dispatcher::finish(job_id id, job_update update) {
  EVENTD_ASSERT(update.what >= job_update::kind::answered);
  if (auto found = jobs_.find(id); found != jobs_.end())
    judge(found->second, update);
  if (auto x = extract(id, update.what != job_update::kind::answered)) {
    update.member = std::move(x->member);
    x->order.tell(std::move(update));
  }
}

void job_dispatcher::withdraw(const std::string& subscription) {
  std::vector<job_id> unsent;
  for (const auto& [id, open] : jobs_) {
    const auto* box = outbox_of(open.lease);
    if (open.order.event
        && open.order.event->origin.subscription == subscription
        && (open.token.empty() || (box && open.place > box->sent)))
      unsent.push_back(id);
  }
  for (auto id : unsent)
    finish(id, {job_update::kind::gone});
}

void job_dispatcher::expire(job_id id) {
  const auto& x = jobs_.at(id);
  const auto* box = outbox_of(x.lease);
  if (!box)
    scheduler_.set_silent(x.lease, true);
  // An event that has not reached its session does not count as an attempt.
  job_update update{job_update::kind::timeout};
  if (x.order.event && box && box->is_unseen(x.place)) {
    if (pollers_.may_have_got(x.lease, x.place))
      update.outcome.hints.is_unconfirmed = true;
    else
      update.what = job_update::kind::gone;
  }
  finish(id, std::move(update));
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
    finish(jobs_.begin()->first, {job_update::kind::gone});
}

} // namespace eventd::actors
