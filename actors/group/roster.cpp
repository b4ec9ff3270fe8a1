// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/roster.hpp"

#include <tuple>
#include <utility>

#include "storage/model/assert.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

size_t bytes_of(const group_member& x) {
  return x.id.size() + x.url.size() + x.meta.size() + x.names.size()
         + x.instance.size() + x.will.event.records().size();
}

auto settings_of(const group_member& x) {
  return std::tie(x.meta, x.lease_ms, x.credit, x.calls);
}

/// Returns what says how jobs reach the member.
auto route_of(const group_member& x) {
  return std::tie(x.is_session, x.polls, x.url, x.instance);
}

/// Ignores the event's id, because each join makes a new one.
bool is_same_will(const last_will& x, const last_will& y) {
  if (x.channel != y.channel || x.channel.empty())
    return x.channel == y.channel;
  auto behind_id = [](const event_view& event) {
    return event.record().substr(event.id().end() - event.record().begin());
  };
  return behind_id(x.event[0]) == behind_id(y.event[0]);
}

} // namespace

std::vector<group_member> roster::list() const {
  std::vector<group_member> all;
  all.reserve(members_.size());
  for (const auto& [place, x] : members_)
    all.push_back(x);
  return all;
}

const group_member* roster::find(std::string_view id) const {
  auto found = places_.find(id);
  return found == places_.end() ? nullptr : &members_.at(found->second);
}

void roster::put(group_member x) {
  erase(x.id);
  if (x.place == 0)
    x.place = members_.empty() ? 1 : members_.rbegin()->first + 1;
  auto place = places_[x.id] = x.place;
  if (x.credit > 0)
    takers_.insert(place);
  bytes_ += bytes_of(x);
  members_[place] = std::move(x);
}

void roster::erase(const std::string& id) {
  touched.insert(id);
  if (auto found = places_.extract(id)) {
    takers_.erase(found.mapped());
    bytes_ -= bytes_of(members_.extract(found.mapped()).mapped());
  }
}

/// Whether there is room for `x`, in place of `old` if that is not null.
result<void> roster::check_room(const group_member& x,
                                const group_member* old) const {
  if (!old && members_.size() >= limits::group_members_max)
    return failure{ec::overloaded, "the group has "
                                     + std::to_string(limits::group_members_max)
                                     + " members, which is the limit"};
  auto freed = old ? bytes_of(*old) : 0;
  if (bytes_of(x) <= freed)
    return {};
  auto bytes = bytes_ - freed + bytes_of(x);
  for (const auto& will : wills)
    bytes += will.event.records().size();
  if (bytes > limits::roster_bytes_max)
    return failure{ec::overloaded,
                   "the group's members would have more than "
                     + std::to_string(limits::roster_bytes_max >> 10)
                     + " KiB of ids, URLs, metadata and wills"};
  return {};
}

/// A holder that drains keeps the role, so that its exclusive events end before
/// those of the next holder begin. Any other that drains does not get it.
std::string roster::next_holder() const {
  auto may_hold = [this](const group_member& x) {
    return !x.is_draining || x.id == mark.holder;
  };
  for (auto place : takers_)
    if (const auto& x = members_.at(place); may_hold(x))
      return x.id;
  for (const auto& [place, x] : members_)
    if (may_hold(x))
      return x.id;
  return {};
}

void roster::record(change_kind kind, group_member x,
                    const std::string& reason) {
  auto holder = next_holder();
  if (holder != mark.holder && !holder.empty())
    ++mark.fence;
  mark.holder = std::move(holder);
  ++mark.revision;
  x.will = {};
  changes.push_back({kind, std::move(x), reason, mark});
}

result<bool> roster::join(group_member x, std::string_view previous_lease) {
  const auto* old = find(x.id);
  // This session was cut off and replaced. It must not replace its successor.
  if (old && !previous_lease.empty() && old->replaced == previous_lease)
    return failure{ec::fenced, "another session has joined as " + x.id};
  EVENTD_TRY(check_room(x, old));
  auto is_same = old && route_of(*old) == route_of(x)
                 && (!x.has_connection() || old->lease == previous_lease
                     || old->lease == x.lease);
  if (!is_same) {
    if (old) {
      x.replaced = old->lease;
      leave(x.id, leave_reason::replaced);
    }
    put(x);
    record(change_kind::join, std::move(x));
    return true;
  }
  x.since_ms = old->since_ms;
  x.place = old->place;
  x.kept = old->kept;
  x.replaced = old->replaced;
  x.is_draining = old->is_draining;
  if (!x.has_connection())
    x.lease = old->lease;
  auto has_changed = settings_of(x) != settings_of(*old);
  if (!has_changed && x.lease == old->lease && is_same_will(x.will, old->will))
    return false;
  put(x);
  if (has_changed)
    record(change_kind::update, std::move(x));
  return true;
}

void roster::drain(const std::string& id) {
  const auto* found = find(id);
  EVENTD_ASSERT(found != nullptr);
  auto x = *found;
  x.is_draining = true;
  put(x);
  record(change_kind::update, std::move(x));
}

void roster::leave(const std::string& id, const std::string& reason) {
  const auto* found = find(id);
  EVENTD_ASSERT(found != nullptr);
  auto gone = *found;
  erase(gone.id);
  auto is_lost
    = reason == leave_reason::expired || reason == leave_reason::disconnected;
  if (is_lost && !gone.will.channel.empty())
    wills.push_back(gone.will);
  record(change_kind::leave, std::move(gone), reason);
}

} // namespace eventd::actors
