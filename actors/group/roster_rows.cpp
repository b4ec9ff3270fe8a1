// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/roster_rows.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/text/named_fields.hpp"

namespace eventd::actors {

namespace {

struct roster_head {
  group_mark mark;
  std::vector<group_member> members; ///< The oldest first, if it has no slots.
  std::vector<last_will> wills;
  uint64_t kept = 0;
  uint64_t slots = 0;
};

void each_field(auto& f, roster_head& x) {
  f("mark", x.mark);
  f("member", x.members);
  f("will", x.wills);
  f("kept", x.kept);
  f("slots", x.slots);
}

std::string slot_key(size_t slot) {
  return '/' + std::to_string(slot);
}

} // namespace

std::vector<std::string> roster_rows::slots_of(std::string_view head) {
  roster_head x;
  std::vector<std::string> keys;
  if (from_fields(head, x) && x.slots <= limits::group_members_max)
    for (size_t slot = 0; slot < x.slots; ++slot)
      keys.push_back(slot_key(slot));
  return keys;
}

bool roster_rows::load(const group_rows& rows, roster& all) {
  auto row = [&](const std::string& key) {
    auto found = rows.find(key);
    return found == rows.end() ? std::string_view{} : found->second;
  };
  roster_head head;
  if (!from_fields(row(""), head) || head.slots > limits::group_members_max)
    return false;
  for (size_t slot = 0; slot < head.slots; ++slot) {
    group_member x;
    if (!from_fields(row(slot_key(slot)), x))
      return false;
    if (ids_.emplace_back(x.id).empty()) {
      free_.insert(slot);
      continue;
    }
    slots_[x.id] = slot;
    all.put(std::move(x));
  }
  for (auto& x : head.members)
    all.put(std::move(x));
  all.mark = std::move(head.mark);
  auto first = parse_number(row(first_mark_row)).value_or(0);
  all.mark.revision = std::max(all.mark.revision, first);
  all.mark.fence = std::max(all.mark.fence, first);
  all.wills = std::move(head.wills);
  all.kept = head.kept;
  return true;
}

/// Gives the member a slot, or frees it if the member is gone.
void roster_rows::place(const roster& all, const std::string& id) {
  auto found = slots_.find(id);
  if (found == slots_.end()) {
    if (!all.find(id))
      return;
    if (free_.empty()) {
      free_.insert(ids_.size());
      ids_.emplace_back();
    }
    found = slots_.emplace(id, free_.extract(free_.begin()).value()).first;
    ids_[found->second] = id;
  }
  changed_.insert(found->second);
  if (all.find(id))
    return;
  ids_[found->second].clear();
  free_.insert(found->second);
  slots_.erase(found);
}

group_rows roster_rows::changes_of(const roster& all, bool may_use_slots) {
  roster_head head{all.mark, {}, all.wills, all.kept};
  if (!ids_.empty()) {
    // Members that have left come first, so that others can reuse their slots.
    for (auto is_there : {false, true})
      for (const auto& id : all.touched)
        if ((all.find(id) != nullptr) == is_there)
          place(all, id);
  } else if (may_use_slots) {
    for (const auto& entry : all.members())
      place(all, entry.second.id);
  } else {
    head.members = all.list();
    for (auto& x : head.members)
      x.place = 0;
  }
  while (!ids_.empty() && free_.erase(ids_.size() - 1) > 0)
    ids_.pop_back();
  head.slots = ids_.size();
  group_rows rows{{"", to_fields(head)}};
  for (auto slot : changed_) {
    const auto* x = slot < ids_.size() ? all.find(ids_[slot]) : nullptr;
    rows[slot_key(slot)] = x ? to_fields(*x) : std::string{};
  }
  return rows;
}

} // namespace eventd::actors
