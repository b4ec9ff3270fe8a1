// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/poller_table.hpp"

#include <algorithm>
#include <bit>

#include "storage/model/assert.hpp"

namespace eventd::actors {

/// Polls may end up to a twentieth late, so that many end at the same tick.
/// With idle pollers, waking the threads costs more than answering.
int64_t poller_table::open_poll::end_ms() const {
  auto step = static_cast<int64_t>(std::bit_floor(
    static_cast<uint64_t>(std::max<int64_t>(asked.wait_ms / 20, 1))));
  return (began_ms + asked.wait_ms + step - 1) / step * step;
}

void poller_table::members_changed(const roster_update& update) {
  for (const auto& x : update.gone)
    if (auto gone = pollers_.extract(x.lease)) {
      ends_.erase(x.lease);
      set_busy(gone.mapped(), {});
      for (const auto& open : gone.mapped().polls)
        open.reply(members_.farewell(x.ref()));
    }
  for (const auto* x : update.present)
    if (x->polls && !pollers_.contains(x->lease)) {
      auto& made = pollers_[x->lease];
      made.member = x->ref();
      made.role = role_of(made);
    }
  auto fence = members_.stored().mark.fence;
  if (std::exchange(fence_, fence) != fence)
    for (const auto& [lease, x] : pollers_)
      if (x.role != role_of(x))
        wake(lease);
}

poller_table::poller* poller_table::find(const member_ref& x) {
  const auto* member = members_.stored().find(x.id);
  if (!member || (!x.lease.empty() && x.lease != member->lease))
    return nullptr;
  auto found = pollers_.find(member->lease);
  return found == pollers_.end() ? nullptr : &found->second;
}

uint64_t poller_table::role_of(const poller& x) const {
  const auto& mark = members_.stored().mark;
  return mark.holder == x.member.id ? mark.fence : 0;
}

bool poller_table::is_waiting(const std::string& lease) const {
  auto found = pollers_.find(lease);
  return found != pollers_.end()
         && std::ranges::any_of(found->second.polls, &open_poll::keeps_lease);
}

bool poller_table::may_have_got(const std::string& lease,
                                uint64_t place) const {
  auto x = pollers_.find(lease);
  return x != pollers_.end() && place <= x->second.box.sent
         && !x->second.returned.contains(place);
}

job_outbox* poller_table::outbox_of(const std::string& lease) {
  auto found = pollers_.find(lease);
  return found == pollers_.end() ? nullptr : &found->second.box;
}

// -- claims -------------------------------------------------------------------

void poller_table::expect_claims() {
  claims_end_ms_ = world_.now_ms() + limits::claims_wait_ms;
  for (const auto& [lease, x] : pollers_)
    unheard_.insert(lease);
}

void poller_table::set_busy(poller& x, std::vector<std::string> jobs) {
  unheard_.erase(x.member.lease);
  for (const auto& job : std::exchange(x.busy, std::move(jobs)))
    if (auto claim = claims_.find(job);
        claim != claims_.end() && claim->second == x.member.lease)
      claims_.erase(claim);
  for (const auto& job : x.busy)
    claims_.try_emplace(job, x.member.lease);
}

bool poller_table::may_have_claims(const std::string& lease) {
  auto found = pollers_.find(lease);
  return found != pollers_.end()
         && (unheard_.contains(lease) || !found->second.busy.empty())
         && !world_.is_due(claims_end_ms_ + limits::claims_wait_ms,
                           world_.now_ms());
}

std::string poller_table::take_claim(const delivery_request& x) {
  if (claims_.empty())
    return {};
  auto claim = claims_.extract(job_name(x.origin, x.event[0]));
  return claim ? std::move(claim.mapped()) : std::string{};
}

// -- requests -----------------------------------------------------------------

void poller_table::poll(const group_verb::poll& x, group_reply reply) {
  const auto* member = members_.stored().find(x.member.id);
  auto* own = find(x.member);
  if (!own && member
      && (x.member.lease.empty() || x.member.lease == member->lease))
    return reply(
      failure{ec::invalid_request,
              "member " + member->id + " did not join with \"poll\": true"});
  if (!own)
    return reply(members_.farewell(x.member));
  take_back(*own, x.id);
  set_busy(*own, x.busy);
  if (x.has_cursor) {
    while (!own->polls.empty())
      end_poll(*own, 0, {});
    auto& box = own->box;
    // A client cannot confirm what it was never sent.
    auto after = x.life == life_ ? std::min(x.after, box.sent) : 0;
    box.tokens.erase(box.tokens.begin(), box.tokens.upper_bound(after));
    if (!x.life.empty())
      own->role = x.role;
    own->answers.clear();
    own->returned.clear();
    for (const auto& [place, token] : box.tokens)
      if (place <= box.sent)
        own->returned.insert(place);
  } else if (own->polls.size() == limits::member_polls_max) {
    end_poll(*own, 0, {});
  }
  // A short poll is a heartbeat. If it renewed the lease at its end as well, a
  // frozen member would be noticed later.
  auto keeps_lease = x.whole_wait_ms > member->lease_ms * 2 / 3;
  EVENTD_ASSERT(own->polls.size() < limits::member_polls_max);
  own->polls.push_back({x, world_.now_ms(), keeps_lease, std::move(reply)});
  reset(*own);
  if (keeps_lease || !x.is_continued)
    members_.hear(own->member);
}

void poller_table::hang_up(const group_verb::hang_up& x) {
  if (auto* own = find(x.member))
    take_back(*own, x.id);
}

/// Ends the poll with this id, or else counts its answer as lost.
void poller_table::take_back(poller& x, const std::string& id) {
  for (size_t i = 0; i < x.polls.size(); ++i)
    if (x.polls[i].asked.id == id)
      return end_poll(x, i, {});
  auto lost = std::ranges::find(x.answers, id, &sent_answer::id);
  if (lost == x.answers.end())
    return;
  x.returned.insert(lost->places.begin(), lost->places.end());
  x.answers.erase(lost);
  wake(x.member.lease);
}

// -- answers ------------------------------------------------------------------

/// Call it when the polls have changed.
void poller_table::reset(poller& x) {
  if (std::exchange(x.has_asked, false))
    scheduler_.set_wanted(x.member.lease, {});
  if (x.polls.empty())
    return ends_.erase(x.member.lease);
  auto end_ms = INT64_MAX;
  for (const auto& open : x.polls)
    end_ms = std::min(end_ms, open.end_ms());
  ends_.set(x.member.lease, end_ms);
  world_.wake_at(end_ms);
  wake(x.member.lease);
}

/// Returns the first places that wait for a poll.
std::vector<uint64_t> poller_table::unsent(poller& x, size_t count_max) {
  const auto& box = x.box;
  std::erase_if(x.returned,
                [&](uint64_t place) { return !box.tokens.contains(place); });
  std::vector<uint64_t> places{x.returned.begin(), x.returned.end()};
  for (auto at = box.tokens.upper_bound(box.sent); at != box.tokens.end(); ++at)
    places.push_back(at->first);
  places.resize(std::min(places.size(), count_max));
  return places;
}

bool poller_table::flush() {
  if (due_.empty())
    return false;
  std::ranges::sort(due_);
  due_.erase(std::unique(due_.begin(), due_.end()), due_.end());
  for (const auto& lease : std::exchange(due_, {}))
    if (auto x = pollers_.find(lease); x != pollers_.end())
      serve(x->second);
  return true;
}

void poller_table::serve(poller& x) {
  if (x.polls.empty())
    return;
  const auto& open = x.polls.back();
  auto max = open.asked.max;
  auto places = unsent(x, max);
  if (!std::exchange(x.has_asked, true)) {
    // The jobs that wait here may be of either kind.
    auto left = static_cast<uint32_t>(max - places.size());
    scheduler_.set_wanted(x.member.lease,
                          {left, left - std::min(left, open.asked.fewer_events),
                           left - std::min(left, open.asked.fewer_calls)},
                          max);
    wake(x.member.lease);
  } else if (!places.empty() || open.asked.wait_ms == 0
             || x.role != role_of(x)) {
    x.role = role_of(x);
    end_poll(x, x.polls.size() - 1, places);
  }
}

/// Answers a poll with the jobs at these places, or with as many as fit.
void poller_table::end_poll(poller& x, size_t index,
                            const std::vector<uint64_t>& places) {
  EVENTD_ASSERT(index < x.polls.size());
  auto open = std::move(x.polls[index]);
  x.polls.erase(x.polls.begin() + static_cast<ptrdiff_t>(index));
  reset(x);
  auto& box = x.box;
  const auto& asked = open.asked;
  group_answer answer;
  answer.mark = members_.stored().mark;
  answer.life = life_;
  answer.after = !asked.has_cursor     ? box.sent
                 : asked.life == life_ ? std::min(asked.after, box.sent)
                                       : 0;
  answer.held_ms = world_.now_ms() - open.began_ms;
  sent_answer sent{asked.id, {}};
  size_t bytes = 0;
  for (auto at = places.begin(); at != places.end() && bytes < taken_bytes_max;
       ++at) {
    auto job = show_(box.tokens.at(*at));
    auto is_cancel = job.kind == job_kind::cancel;
    bytes += taken_bytes_of(job);
    answer.after = std::max(answer.after, *at);
    box.sent = std::max(box.sent, *at);
    x.returned.erase(*at);
    sent.places.push_back(*at);
    // Without a cursor, nothing would ever confirm it.
    if (is_cancel && !asked.has_cursor)
      box.tokens.erase(*at);
    if (is_cancel || job.timeout_ms > 0)
      answer.jobs.push_back(std::move(job));
  }
  if (!places.empty())
    x.answers.push_back(std::move(sent));
  if (x.answers.size() > limits::member_polls_max)
    x.answers.pop_front();
  open.reply(std::move(answer));
  if (open.keeps_lease || !places.empty())
    members_.hear(x.member);
}

void poller_table::tick() {
  auto now = world_.now_ms();
  for (const auto& lease : ends_.due(now)) {
    auto& x = pollers_.at(lease);
    for (auto i = x.polls.size(); i-- > 0;)
      if (x.polls[i].end_ms() <= now)
        end_poll(x, i, {});
  }
  if (!ends_.empty())
    world_.wake_at(ends_.first_ms());
}

void poller_table::close(const failure& why) {
  ends_ = {};
  for (const auto& [lease, x] : std::exchange(pollers_, {}))
    for (const auto& open : x.polls)
      open.reply(why);
}

} // namespace eventd::actors
