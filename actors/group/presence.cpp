// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/presence.hpp"

#include <algorithm>

#include "actors/kind/destination.hpp"
#include "actors/protocol/named_fields.hpp"

namespace eventd::actors {

namespace {

/// After a write or a will has failed.
constexpr int64_t presence_pause_ms = 500;

/// A lease that has been over for so long was not watched: this node stood
/// still, and the renewal may wait in a socket.
constexpr int64_t stall_ms = 500;

/// In one answer to a watcher, which then asks for more.
constexpr uint64_t answered_changes_max = 32;

failure too_many_waiters() {
  return {ec::overloaded, "too many requests wait for the group"};
}

/// Why a lease has ended; empty: that is not known.
std::string_view end_of(const std::deque<roster_change>& history,
                        std::string_view lease) {
  for (const auto& x : history)
    if (x.kind == change_kind::leave && x.member.lease == lease)
      return x.reason;
  return {};
}

/// Never empty, although the body may be.
std::string kept_text(const call_body& x) {
  return 'k' + to_fields(x);
}

} // namespace

bool presence::load(std::string_view roster_text, std::string_view kept_text) {
  call_body body;
  if (!from_fields(roster_text, wanted_)
      || (!kept_text.empty() && !from_fields(kept_text.substr(1), body)))
    return false;
  if (!kept_text.empty())
    kept_ = wanted_kept_ = std::make_shared<call_body>(std::move(body));
  for (const auto& x : wanted_.members)
    extend(x);
  take_over(wanted_);
  return true;
}

// -- members ------------------------------------------------------------------

/// Without a lease, the id is enough.
group_member* presence::find(const group_member& x) {
  auto* found = wanted_.find(x.id);
  return found && (x.lease.empty() || x.lease == found->lease) ? found
                                                               : nullptr;
}

void presence::extend(const group_member& x) {
  world_.wake_at(lease_ends_[x.id] = world_.now_ms() + x.lease_ms);
}

void presence::remove(std::string id, const std::string& reason) {
  wanted_.leave(id, reason);
  lease_ends_.erase(id);
  is_dirty_ = true;
}

void presence::join(const group_request& x, group_reply reply) {
  if (wanted_.changes.size() >= limits::group_waiters_max)
    return reply(too_many_waiters());
  // The roster knows only the last lease that was replaced.
  if (wanted_.find(x.member.id)
      && end_of(history_, x.token) == leave_reason::replaced)
    return reply(
      failure{ec::fenced, "another session has joined as " + x.member.id});
  auto member = x.member;
  member.since_ms = world_.wall_ms();
  auto changed = wanted_.join(std::move(member), x.token);
  if (!changed)
    return reply(changed.error());
  is_dirty_ = is_dirty_ || *changed;
  extend(x.member);
  answer_member(*wanted_.find(x.member.id), std::move(reply));
}

void presence::renew(const group_request& x, group_reply reply) {
  const auto* member = find(x.member);
  if (member)
    extend(*member);
  answer_member(member ? *member : x.member, std::move(reply));
}

void presence::leave(const group_request& x, group_reply reply) {
  if (find(x.member))
    remove(x.member.id, x.reason);
  answer_member(x.member, std::move(reply));
}

void presence::answer_member(group_member x, group_reply reply) {
  auto waits = unanswered_.insert(x.id);
  when_stored([this, waits, x = std::move(x), reply](result<void> done) {
    unanswered_.erase(waits);
    if (!done)
      return reply(done.error());
    const auto* member = stored_.find(x.id);
    if (!member || member->lease != x.lease)
      return reply(farewell(x));
    group_answer answer;
    answer.mark = stored_.mark;
    answer.members = {*member};
    reply(std::move(answer));
    if (const auto* newest = find(x)) {
      extend(*newest);
      on_heard(*newest);
    }
  });
}

group_answer presence::farewell(const group_member& x) const {
  group_answer answer;
  answer.mark = stored_.mark;
  answer.reason = has_ended_           ? leave_reason::deleted
                  : stored_.find(x.id) ? leave_reason::replaced
                                       : leave_reason::expired;
  if (auto known = end_of(history_, x.lease); !known.empty())
    answer.reason = known;
  return answer;
}

void presence::end(group_reply reply) {
  has_ended_ = is_dirty_ = true;
  // If the name is used again, no revision and no fence may come twice.
  group_mark last{wanted_.mark.revision + 1, {}, wanted_.mark.fence};
  wanted_ = {};
  wanted_.mark = last;
  for (const auto& x : std::exchange(watchers_, {}))
    x.reply(failure{ec::not_leader, "the group is being deleted"});
  wanted_kept_ = nullptr;
  lease_ends_.clear();
  answer_member({}, std::move(reply));
}

// -- watches ------------------------------------------------------------------

void presence::members(const group_request& x, group_reply reply) {
  if (!x.has_after)
    return reply(news_after({}));
  if (x.after != stored_.mark.revision || x.wait_ms == 0)
    return reply(news_after(x.after));
  if (watchers_.size() >= limits::group_waiters_max)
    return reply(too_many_waiters());
  watchers_.push_back({x.after, world_.now_ms() + x.wait_ms, std::move(reply)});
  world_.wake_at(watchers_.back().until_ms);
}

group_answer presence::news_after(std::optional<uint64_t> revision) const {
  group_answer answer;
  answer.mark = stored_.mark;

  auto newest = stored_.mark.revision;
  answer.is_snapshot
    = !revision || *revision > newest || newest - *revision > history_.size();
  if (answer.is_snapshot) {
    answer.members = stored_.members;
    return answer;
  }
  auto first = history_.end() - (newest - *revision);
  answer.changes.assign(
    first, first + std::min(newest - *revision, answered_changes_max));
  if (!answer.changes.empty())
    answer.mark = answer.changes.back().mark;
  return answer;
}

// -- the kept call ------------------------------------------------------------

void presence::keep(std::shared_ptr<const call_body> x,
                    answer_to_group<uint64_t> then) {
  if (x && x->bytes.size() > limits::kept_call_bytes_max)
    return then(failure{ec::payload_too_large,
                        "a call that is kept has at most "
                          + std::to_string(limits::kept_call_bytes_max >> 10)
                          + " KiB"});
  wanted_kept_ = std::move(x);
  is_dirty_ = true;
  // It goes first: a renewal in the same write would get the call twice.
  wait_for_next_.insert(wait_for_next_.begin() + keeps_waiting_++,
                        [number = ++wanted_.kept, then](result<void> done) {
                          then(done ? result<uint64_t>{number} : done.error());
                        });
  write();
}

void presence::has_answered(const group_member& x, uint64_t number) {
  if (auto* member = find(x)) {
    member->kept = number;
    is_dirty_ = true;
    write();
  }
}

// -- the log ------------------------------------------------------------------

void presence::when_stored(answer_to_group<void> then) {
  auto& waiting = is_dirty_ ? wait_for_next_ : wait_for_this_;
  if (!is_dirty_ && !is_writing_)
    then({});
  else if (waiting.size() >= limits::group_waiters_max)
    then(too_many_waiters());
  else
    waiting.push_back(std::move(then));
  write();
}

void presence::write() {
  if (!is_dirty_ || is_writing_
      || !world_.is_due(write_after_ms_, world_.now_ms()))
    return;
  is_dirty_ = false;
  is_writing_ = true;
  wait_for_this_ = std::exchange(wait_for_next_, {});
  keeps_waiting_ = 0;
  std::optional<std::string> kept;
  if (wanted_.kept != stored_.kept || has_ended_)
    kept = wanted_kept_ ? kept_text(*wanted_kept_) : std::string{};
  auto written = std::make_shared<roster>(wanted_);
  auto then = [this, written, body = wanted_kept_](result<void> done) {
    auto waiting = std::exchange(wait_for_this_, {});
    if (done) {
      kept_ = body;
      take_over(std::move(*written));
    } else {
      is_dirty_ = true;
      write_after_ms_ = world_.now_ms() + presence_pause_ms;
    }
    is_writing_ = false;
    for (const auto& tell : waiting)
      tell(done);
    write();
  };
  world_.store(to_fields(wanted_), std::move(kept), std::move(then));
}

void presence::take_over(roster written) {
  stored_ = std::move(written);
  std::erase_if(wanted_.changes, [&](const roster_change& x) {
    return x.mark.revision <= stored_.mark.revision;
  });
  for (auto& x : std::exchange(stored_.changes, {}))
    history_.push_back(std::move(x));
  while (history_.size() > limits::member_changes_max)
    history_.pop_front();
  on_stored();
  std::erase_if(watchers_, [&](const watcher& x) {
    if (x.after != stored_.mark.revision)
      x.reply(news_after(x.after));
    return x.after != stored_.mark.revision;
  });
  publish_will();
}

/// One at a time. If it is published twice, the channel knows it by its id.
void presence::publish_will() {
  if (wanted_.wills.empty() || is_publishing_
      || !world_.is_due(will_after_ms_, world_.now_ms()))
    return;
  const auto& will = wanted_.wills.front();
  auto is_it = [&](const last_will& x) {
    return x.event.records() == will.event.records();
  };
  if (std::ranges::none_of(stored_.wills, is_it))
    return; // The member's end is not stored yet.
  is_publishing_ = true;
  delivery_request request;
  request.namespace_name = namespace_name_;
  request.target = channel_url(namespace_name_, will.channel);
  request.event = will.event;
  world_.post_event(std::move(request), [this](result<delivery_outcome> x) {
    is_publishing_ = false;
    if (!x || x->status == 429 || x->status >= 500) {
      world_.wake_at(will_after_ms_ = world_.now_ms() + presence_pause_ms);
      return;
    }
    if (x->status / 100 != 2)
      world_.warn("a last will was not published: " + x->error);
    if (has_ended_)
      return;
    wanted_.wills.erase(wanted_.wills.begin());
    is_dirty_ = true;
    write();
    publish_will();
  });
}

// -- time ---------------------------------------------------------------------

void presence::tick() {
  auto now = world_.now_ms();
  std::vector<std::string> expired;
  for (const auto& x : wanted_.members) {
    auto end_ms = lease_ends_.at(x.id);
    if (end_ms + stall_ms < now
        || (end_ms <= now && unanswered_.contains(x.id)))
      extend(x);
    else if (world_.is_due(end_ms, now))
      expired.push_back(x.id);
  }
  for (auto& id : expired)
    remove(std::move(id), leave_reason::expired);
  std::erase_if(watchers_, [&](const watcher& x) {
    if (!world_.is_due(x.until_ms, now))
      return false;
    x.reply(news_after(x.after));
    return true;
  });
  write();
  publish_will();
}

void presence::close(const failure& why) {
  for (const auto& x : std::exchange(watchers_, {}))
    x.reply(why);
  for (auto* waiting : {&wait_for_this_, &wait_for_next_})
    for (const auto& tell : std::exchange(*waiting, {}))
      tell(why);
}

} // namespace eventd::actors
