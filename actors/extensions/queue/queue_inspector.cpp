// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/queue_inspector.hpp"

#include <algorithm>

#include "actors/base/text/named_fields.hpp"

namespace eventd::actors {

void queue_inspector::introduce(const receiver_sync& sync) {
  auto own = core_.receivers_.find(sync.id);
  receiver_intro intro;
  if (own == core_.receivers_.end() || !from_fields(sync.intro, intro))
    return;
  intro.who.client.node = sync.node;
  own->second.who = std::move(intro.who);
  intro.held_ms.resize(sync.held.size());
  auto& held = own->second.held;
  for (size_t i = 0; i < sync.held.size(); ++i)
    if (auto open = held.find(sync.held[i]); open != held.end())
      open->second.taken_ms = static_cast<int64_t>(intro.held_ms[i]);
}

receiver_report queue_inspector::report_of(uint64_t id, uint64_t offset) const {
  const auto& own = core_.receivers_.at(id);
  auto open = own.held.find(offset);
  return {own.who.value_or(receiver_name{}),
          core_.consumers_.contains(core_.rank_of(id)),
          id == core_.exclusive_,
          !core_.rules_.has_single_consumer || id == core_.active_,
          own.priority,
          own.held.size(),
          offset,
          open == own.held.end() ? 0 : open->second.taken_ms};
}

std::vector<receiver_report> queue_inspector::holder_of(uint64_t offset) const {
  for (const auto& [id, each] : core_.receivers_)
    if (each.who && each.held.contains(offset))
      return {report_of(id, offset)};
  return {};
}

std::vector<receiver_report> queue_inspector::receivers(size_t most) const {
  std::vector<std::tuple<int64_t, uint64_t, uint64_t>> order;
  for (const auto& [id, each] : core_.receivers_) {
    auto oldest = std::ranges::min_element(
      each.held, {}, [](const auto& x) { return x.second.taken_ms; });
    if (each.who && oldest != each.held.end())
      order.emplace_back(oldest->second.taken_ms, oldest->first, id);
    else if (core_.consumers_.contains(core_.rank_of(id)))
      order.emplace_back(INT64_MAX, 0, id);
  }
  std::ranges::sort(order);
  order.resize(std::min(most, order.size()));
  std::vector<receiver_report> reports;
  reports.reserve(order.size());
  for (auto [taken_ms, offset, id] : order)
    reports.push_back(report_of(id, offset));
  return reports;
}

std::vector<uint64_t>
queue_inspector::ready_between(uint64_t from, uint64_t end, size_t most) const {
  std::vector<uint64_t> offsets;
  const auto& paused = core_.paused_.all();
  while (offsets.size() < most) {
    auto next = core_.line_.ready().first(from).value_or(end);
    if (auto other = paused.lower_bound(from); other != paused.end())
      next = std::min(next, other->first);
    if (next >= end)
      break;
    from = offsets.emplace_back(next) + 1;
  }
  return offsets;
}

std::vector<uint64_t>
queue_inspector::select(const peek_query& query,
                        std::optional<uint64_t>& unread) const {
  auto end = std::min(core_.line_.end(), query.before.value_or(UINT64_MAX));
  if (query.only)
    return *query.only < end ? std::vector{*query.only}
                             : std::vector<uint64_t>{};
  auto count = std::min<uint64_t>(query.count, limits::queue_batch_max);
  if (query.from) {
    auto listed_end = std::min(end, core_.line_.first_unlisted());
    auto offsets = ready_between(*query.from, listed_end, count);
    if (offsets.size() < count && listed_end < end)
      unread = listed_end;
    return offsets;
  }
  auto offsets = core_.upcoming(query.skip + count, &unread);
  auto skipped = std::min<uint64_t>(query.skip, offsets.size());
  return {offsets.begin() + static_cast<ptrdiff_t>(skipped), offsets.end()};
}

peeked_message queue_inspector::describe(const event_batch& event) const {
  auto offset = event.first_offset.value;
  auto returns
    = core_.returns_.contains(offset) ? core_.returns_.at(offset) : 0;
  return {{offset, event, returns,
           returns > 0 || core_.seen_earlier_.contains(offset)},
          static_cast<int64_t>(event.stored_at.value),
          core_.state_of(offset, priority_of(event[0]))};
}

void queue_inspector::claim(uint64_t id, const std::vector<uint64_t>& offsets) {
  // An attach counts a return for each message that it does not name.
  auto all = offsets;
  for (const auto& [offset, open] : core_.receivers_[id].held)
    all.push_back(offset);
  core_.attach(id, std::move(all));
}

void queue_inspector::release(uint64_t id, const std::vector<uint64_t>& done) {
  claim(id, done);
  auto counts = core_.counts_;
  auto& own = core_.receivers_.at(id);
  for (auto offset : done)
    core_.settle(own, offset, queue_core::outcome::acked);
  while (!own.held.empty())
    core_.settle(own, own.held.begin()->first, queue_core::outcome::unseen);
  core_.drop(id);
  core_.counts_ = std::move(counts);
}

size_t queue_inspector::room_for(const std::vector<event_batch>& events,
                                 uint64_t arriving, bool is_held) const {
  uint64_t bytes = 0;
  for (size_t i = 0; i < events.size(); ++i) {
    bytes += events[i][0].data().size();
    auto count = arriving + i + 1;
    if (is_held ? !core_.admits(count, bytes, true)
                : core_.is_too_long(count, bytes))
      return i;
  }
  return events.size();
}

} // namespace eventd::actors
