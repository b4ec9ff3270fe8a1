// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/presence.hpp"

#include <algorithm>

#include "actors/base/text/named_fields.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// If a lease ended this long ago without a tick, this node was paused. The
/// renewal may still wait in a socket, so the member gets a new lease.
constexpr int64_t stall_ms = 500;

/// After a failover, a member that ends with its node has this long to show
/// that its node is still there.
constexpr int64_t doubted_lease_ms = 3'000;

/// Changes in one answer to a watcher, which then asks for more.
constexpr uint64_t answered_changes_max = 32;

failure too_many_waiters() {
  return {ec::overloaded, "too many requests are waiting for the group"};
}

} // namespace

bool presence::load(const group_rows& rows) {
  if (!rows_.load(rows, wanted_))
    return false;
  if (auto row = rows.find(kept_row);
      row != rows.end() && !row->second.empty()) {
    call_body body;
    if (!from_fields(std::string_view{row->second}.substr(1), body))
      return false;
    kept_ = wanted_kept_ = std::make_shared<call_body>(std::move(body));
  }
  for (const auto& [place, x] : wanted_.members()) {
    extend(x);
    if (x.run.empty())
      continue;
    doubted_.insert(x.id);
    end_lease_at(x.id, world_.now_ms() + doubted_lease_ms);
  }
  take_over(take_touched());
  remove_earlier_runs(world_.node(), this_run());
  write();
  return true;
}

// -- members ------------------------------------------------------------------

const group_member* presence::find(const member_ref& x) const {
  const auto* found = wanted_.find(x.id);
  return found && (x.lease.empty() || x.lease == found->lease) ? found
                                                               : nullptr;
}

const roster_change* presence::leave_of(std::string_view lease) const {
  for (const auto& x : history_)
    if (x.kind == change_kind::leave && x.member.lease == lease)
      return &x;
  return nullptr;
}

std::string_view presence::end_of(std::string_view lease) const {
  const auto* found = leave_of(lease);
  return found ? found->reason : std::string_view{};
}

void presence::is_connected(const member_ref& x) {
  if (const auto* member = doubted_.erase(x.id) > 0 ? find(x) : nullptr)
    extend(*member);
}

void presence::leave_in(const member_ref& x, int64_t grace_ms) {
  if (const auto* member = find(x)) {
    end_lease_at(x.id,
                 std::min(lease_ends_.at(x.id), world_.now_ms() + grace_ms));
    cut_off_.insert(member->lease);
  }
}

void presence::remove_earlier_runs(uint64_t node, const std::string& run) {
  std::vector<std::string> ids;
  for (const auto& [place, x] : wanted_.members())
    if (!x.run.empty() && x.node == node && x.run != run)
      ids.push_back(x.id);
  for (const auto& id : ids)
    remove(id, leave_reason::disconnected);
}

void presence::extend(const group_member& x) {
  if (!cut_off_.contains(x.lease))
    end_lease_at(x.id, world_.now_ms() + x.lease_ms);
}

void presence::end_lease_at(const std::string& id, int64_t at_ms) {
  lease_ends_.set(id, at_ms);
  world_.wake_at(at_ms);
}

void presence::remove(std::string id, const std::string& reason) {
  wanted_.leave(id, reason);
  lease_ends_.erase(id);
  is_dirty_ = true;
}

void presence::join(const group_verb::join& x, group_reply reply) {
  if (wanted_.changes.size() >= limits::group_waiters_max)
    return reply(too_many_waiters());
  // The roster knows only the last lease that was replaced.
  if (wanted_.find(x.member.id)
      && end_of(x.previous_lease) == leave_reason::replaced)
    return reply(
      failure{ec::fenced, "another session has joined as " + x.member.id});
  // A session that was away while it was drained has not learnt of that.
  if (const auto* end = leave_of(x.previous_lease);
      end && end->member.is_draining)
    // Released JavaScript clients compare this text.
    return reply(
      failure{ec::fenced, x.member.id + " was drained", because{"Drained"}});
  if (!x.member.run.empty())
    remove_earlier_runs(x.member.node, x.member.run);
  auto member = x.member;
  member.since_ms = world_.wall_ms();
  auto changed = wanted_.join(std::move(member), x.previous_lease);
  if (!changed)
    return reply(changed.error());
  is_dirty_ = is_dirty_ || *changed;
  cut_off_.erase(x.member.lease);
  extend(x.member);
  answer_member(wanted_.find(x.member.id)->ref(), std::move(reply));
}

void presence::renew(const group_verb::renew& x, group_reply reply) {
  const auto* member = find(x.member);
  if (member)
    extend(*member);
  answer_member(member ? member->ref() : x.member, std::move(reply));
}

void presence::leave(const group_verb::leave& x, group_reply reply) {
  if (find(x.member))
    remove(x.member.id, x.reason);
  answer_member(x.member, std::move(reply));
}

void presence::drain(const group_verb::drain& x, group_reply reply) {
  const auto* member = find(x.member);
  auto who = member ? member->ref() : x.member;
  if (member && !member->is_draining) {
    wanted_.drain(who.id);
    is_dirty_ = true;
  }
  answer_member(std::move(who), std::move(reply));
}

void presence::release(const member_ref& x) {
  if (!find(x))
    return;
  remove(x.id, leave_reason::left);
  write();
}

void presence::hear(const member_ref& x) {
  if (const auto* member = find(x); member && !cut_off_.contains(x.lease)) {
    extend(*member);
    on_heard(*member);
  }
}

void presence::answer_member(member_ref x, group_reply reply) {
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
    hear(x);
  });
}

group_answer presence::farewell(const member_ref& x) const {
  group_answer answer;
  answer.mark = stored_.mark;
  answer.reason = has_ended_           ? leave_reason::deleted
                  : stored_.find(x.id) ? leave_reason::replaced
                                       : leave_reason::expired;
  if (auto known = end_of(x.lease); !known.empty())
    answer.reason = known;
  if (x.lease.empty() && !has_ended_)
    for (const auto& change : history_)
      if (change.kind == change_kind::leave && change.member.id == x.id)
        answer.reason = change.reason;
  return answer;
}

void presence::end(group_reply reply) {
  has_ended_ = is_dirty_ = true;
  // If the name is used again, no revision and no fence may come twice.
  wanted_.mark = {wanted_.mark.revision + 1, {}, wanted_.mark.fence};
  for (const auto& x : wanted_.list())
    wanted_.erase(x.id);
  wanted_.wills.clear();
  wanted_.changes.clear();
  for (const auto& x : std::exchange(watchers_, {}))
    x.reply(failure{ec::not_ready, "the group is being deleted"});
  wanted_kept_ = nullptr;
  lease_ends_ = {};
  answer_member({}, std::move(reply));
}

// -- watches ------------------------------------------------------------------

void presence::members(const group_verb::members& x, group_reply reply) {
  if (x.counts) {
    group_answer answer;
    answer.after = stored_.members().size();
    return reply(std::move(answer));
  }
  if (!x.has_after)
    return reply(updates_after({}));
  if (x.after != stored_.mark.revision || x.wait_ms == 0)
    return reply(updates_after(x.after));
  if (watchers_.size() >= limits::group_waiters_max)
    return reply(too_many_waiters());
  watchers_.push_back({x.after, world_.now_ms() + x.wait_ms, std::move(reply)});
  world_.wake_at(watchers_.back().until_ms);
}

group_answer presence::updates_after(std::optional<uint64_t> revision) const {
  group_answer answer;
  answer.mark = stored_.mark;

  auto newest = stored_.mark.revision;
  answer.is_snapshot
    = !revision || *revision > newest || newest - *revision > history_.size();
  if (answer.is_snapshot) {
    answer.members = stored_.list();
    answer.kept_number = kept_ ? stored_.kept : 0;
    for (auto& x : answer.members)
      if (auto why = kept_errors_.find(x.id);
          kept_ && why != kept_errors_.end())
        x.kept_error = why->second;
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
                        "a kept call may have at most "
                          + std::to_string(limits::kept_call_bytes_max >> 10)
                          + " KiB"});
  wanted_kept_ = std::move(x);
  kept_errors_.clear();
  is_dirty_ = true;
  // This callback must run first. Otherwise a member that renews during the
  // same write would get the call twice.
  wait_for_next_.insert(wait_for_next_.begin() + keeps_waiting_++,
                        [number = ++wanted_.kept, then](result<void> done) {
                          then(done ? result<uint64_t>{number} : done.error());
                        });
  write();
}

uint64_t presence::kept_by(const std::string& id) const {
  const auto* member = wanted_.find(id);
  return member ? member->kept : 0;
}

void presence::set_kept(const member_ref& x, uint64_t number) {
  const auto* member = find(x);
  if (!member || member->kept == number)
    return;
  if (number == wanted_.kept)
    kept_errors_.erase(x.id);
  auto changed = *member;
  changed.kept = number;
  wanted_.put(std::move(changed));
  is_dirty_ = true;
  write();
}

void presence::set_kept_error(const member_ref& x, std::string text) {
  if (find(x))
    kept_errors_[x.id] = std::move(text);
}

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

// -- time ---------------------------------------------------------------------

void presence::tick() {
  auto now = world_.now_ms();
  for (const auto& id : lease_ends_.due(now)) {
    const auto* member = wanted_.find(id);
    EVENTD_ASSERT(member != nullptr); // Only members have leases.
    if (cut_off_.contains(member->lease))
      remove(id, leave_reason::disconnected);
    else if (lease_ends_.at(id) + stall_ms < now || unanswered_.contains(id)
             || is_waiting(*member))
      extend(*member);
    else
      remove(id, leave_reason::expired);
  }
  if (!lease_ends_.empty())
    world_.wake_at(lease_ends_.first_ms());
  std::erase_if(watchers_, [&](const watcher& x) {
    if (!world_.is_due(x.until_ms, now))
      return false;
    x.reply(updates_after(x.after));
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
