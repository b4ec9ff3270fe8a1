// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/roster.hpp"

#include <algorithm>
#include <tuple>

#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

size_t bytes_of(const group_member& x) {
  return x.id.size() + x.url.size() + x.meta.size()
         + x.will.event.records().size();
}

/// Whether there is room for `x`, in place of `old` if that is not null.
result<void> check_room(const roster& all, const group_member& x,
                        const group_member* old) {
  if (!old && all.members.size() >= limits::group_members_max)
    return failure{ec::overloaded, "the group has "
                                     + std::to_string(limits::group_members_max)
                                     + " members, which is as many as it may"};
  if (old && bytes_of(x) <= bytes_of(*old))
    return {};
  auto bytes = bytes_of(x);
  for (const auto& other : all.members)
    bytes += &other == old ? 0 : bytes_of(other);
  for (const auto& will : all.wills)
    bytes += will.event.records().size();
  if (bytes > limits::roster_bytes_max)
    return failure{ec::overloaded,
                   "the group's members would have more than "
                     + std::to_string(limits::roster_bytes_max >> 10)
                     + " KiB of ids, URLs, metadata and wills"};
  return {};
}

void record(roster& all, change_kind kind, group_member x,
            const std::string& reason = {}) {
  auto first = std::ranges::find_if(all.members, &group_member::credit);
  if (first == all.members.end())
    first = all.members.begin();
  auto holder = all.members.empty() ? std::string{} : first->id;
  if (holder != all.mark.holder && !holder.empty())
    ++all.mark.fence;
  all.mark.holder = std::move(holder);
  ++all.mark.revision;
  x.will = {};
  all.changes.push_back({kind, std::move(x), reason, all.mark});
}

auto settings_of(const group_member& x) {
  return std::tie(x.meta, x.lease_ms, x.credit, x.calls);
}

/// Each request to join fills in a new id, which is no reason to store it.
bool is_same_will(const last_will& x, const last_will& y) {
  if (x.channel != y.channel || x.channel.empty())
    return x.channel == y.channel;
  auto behind_id = [](const event_view& event) {
    return event.record().substr(event.id().end() - event.record().begin());
  };
  return behind_id(x.event[0]) == behind_id(y.event[0]);
}

} // namespace

const group_member* roster::find(std::string_view id) const {
  auto found = std::ranges::find(members, id, &group_member::id);
  return found == members.end() ? nullptr : &*found;
}

group_member* roster::find(std::string_view id) {
  return const_cast<group_member*>(std::as_const(*this).find(id));
}

result<bool> roster::join(group_member x, std::string_view previous_lease) {
  auto* old = find(x.id);
  // It was cut off when its successor came, and must not throw that one out.
  if (old && !previous_lease.empty() && old->replaced == previous_lease)
    return failure{ec::fenced, "another session has joined as " + x.id};
  if (auto ok = check_room(*this, x, old); !ok)
    return ok.error();
  auto is_same = old && old->is_session == x.is_session && old->url == x.url
                 && (!x.is_session || old->lease == previous_lease
                     || old->lease == x.lease);
  if (!is_same) {
    if (old) {
      x.replaced = old->lease;
      leave(x.id, leave_reason::replaced);
    }
    members.push_back(x);
    record(*this, change_kind::join, std::move(x));
    return true;
  }
  x.since_ms = old->since_ms;
  x.kept = old->kept;
  x.replaced = old->replaced;
  if (!x.is_session)
    x.lease = old->lease;
  auto is_news = settings_of(x) != settings_of(*old);
  if (!is_news && x.lease == old->lease && is_same_will(x.will, old->will))
    return false;
  *old = x;
  if (is_news)
    record(*this, change_kind::update, std::move(x));
  return true;
}

void roster::leave(std::string_view id, const std::string& reason) {
  auto found = std::ranges::find(members, id, &group_member::id);
  EVENTD_ASSERT(found != members.end());
  auto gone = std::move(*found);
  members.erase(found);
  auto is_lost
    = reason == leave_reason::expired || reason == leave_reason::disconnected;
  if (is_lost && !gone.will.channel.empty())
    wills.push_back(gone.will);
  record(*this, change_kind::leave, std::move(gone), reason);
}

} // namespace eventd::actors
