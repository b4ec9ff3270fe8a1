// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/months_user.hpp"

#include <ranges>

#include <fmt/format.h>

#include "actors/channel/event_hasher.hpp"
#include "actors/log/replica/held_rows.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::tests {

using namespace actors;

void months_user::begin() {
  auto duration = [](int64_t ms) { return fmt::format("PT{}S", ms / 1'000); };
  for (const auto& channel : channels) {
    json::object annotations;
    if (channel.rules != channel_model::limits{})
      annotations
        = {{"eventd.dev/retention-age", duration(channel.rules.age_ms)},
           {"eventd.dev/dedup-window", duration(channel.rules.window_ms)}};
    if (channel.rules.events != 0)
      annotations["eventd.dev/retention-events"]
        = std::to_string(channel.rules.events);
    apply(manifest("Channel", channel.name, annotations), [this] { ++steps_; });
  }
  await("creating the channels", [this] { return steps_ == channels.size(); });
  for (const auto& channel : channels)
    shards_.insert(status_of(channel).info.shard.value);
}

void months_user::fail(const channel_model& channel, const std::string& why) {
  cluster_.fail(fmt::format(
    "{} (retention {} ms or {} events, window {} ms): {}", channel.name,
    channel.rules.age_ms, channel.rules.events, channel.rules.window_ms, why));
}

// -- time ---------------------------------------------------------------------

months_user::leadership months_user::leadership_of(uint32_t shard) const {
  auto leader = cluster_.leader_of(shard);
  if (!leader)
    return {};
  return {cluster_.lead_term(*leader, shard),
          cluster_.node(*leader).log_of(shard).applied};
}

bool months_user::is_served() const {
  return std::ranges::all_of(
    std::views::iota(0U, full_shards),
    [this](auto shard) { return cluster_.leader_of(shard).has_value(); });
}

void months_user::pass(int64_t ms) {
  while (ms > 0) {
    auto step_ms = std::min<int64_t>(ms, 100);
    down_ms_ += is_served() ? 0 : step_ms;
    cluster_.run_for(step_ms);
    ms -= step_ms;
  }
}

void months_user::await(const std::string& what,
                        const std::function<bool()>& is_done, int64_t step_ms,
                        int64_t timeout_ms) {
  auto end_ms = cluster_.now_ms() + timeout_ms;
  while (cluster_.broken().empty() && !is_done()) {
    if (cluster_.now_ms() >= end_ms)
      cluster_.fail(fmt::format("{} takes over {} ms", what, timeout_ms));
    pass(step_ms);
  }
}

void months_user::leap(int64_t ms) {
  if (ms < 1'000)
    return pass(ms);
  if (!cluster_.broken().empty())
    return;
  // Else the rows of the last entries would reach the disk only after the leap.
  pass(held_rows::wait_ms + 10);
  ms -= held_rows::wait_ms + 10;
  std::array<leadership, full_shards> before;
  std::array<leadership, full_shards> after;
  auto look = [this](auto& shards) {
    for (uint32_t shard = 0; shard < full_shards; ++shard)
      shards[shard] = leadership_of(shard);
  };
  look(before);
  cluster_.leap(ms, [&] { look(after); });
  // The lead of a node with broken links ends only after some timeouts.
  pass(shunned ? 2'500 : 30);
  // A shard that has lost its leader before that could store the time has been
  // down, as far as anybody can tell.
  auto is_lost = [&](uint32_t shard) {
    auto term = before[shard].term;
    return term == 0 || after[shard].term != term
           || (after[shard].applied == before[shard].applied
               && leadership_of(shard).term != term);
  };
  auto is_downtime = std::ranges::any_of(shards_, is_lost);
  down_ms_ += is_downtime ? ms : 0;
  ++(is_downtime ? counts.leaps_as_downtime : counts.leaps);
}

void months_user::as_downtime(const std::function<void()>& what) {
  auto before_ms = uptime_ms();
  what();
  down_ms_ += uptime_ms() - before_ms;
}

// -- requests -----------------------------------------------------------------

channel_status months_user::status_of(const channel_model& channel) {
  return insist<channel_status>(
    "the status of " + channel.name,
    [&](size_t node, auto then) { cluster_.status(node, channel.name, then); });
}

std::vector<std::string> months_user::new_ids(size_t count) {
  std::vector<std::string> ids;
  while (ids.size() < count)
    ids.push_back("e" + std::to_string(ids_++));
  return ids;
}

void months_user::send(const channel_model& channel,
                       const std::vector<std::string>& ids, size_t data_bytes) {
  std::string records;
  for (const auto& id : ids)
    add_event(records, id, random_letters(data_bytes));
  auto events = open_events(records, static_cast<uint32_t>(ids.size()));
  insist<append_result>("a publish to " + channel.name,
                        [&](size_t node, auto then) {
                          cluster_.append(node, channel.name, events, then);
                        });
}

void months_user::publish(channel_model& channel,
                          const std::vector<std::string>& ids,
                          size_t data_bytes) {
  auto sent_ms = cluster_.now_ms();
  auto sent_uptime_ms = uptime_ms();
  send(channel, ids, data_bytes);
  // The answer to a retry may call the first attempt a duplicate.
  auto stored = status_of(channel).end.value - channel.end();
  cluster_.tell(fmt::format("{} stores {} of {} from {} at offset {}",
                            channel.name, stored, ids.size(), ids[0],
                            channel.end()));
  auto is_repeat = channel.batch_of(ids[0]) != nullptr;
  if (stored != ids.size() && !(is_repeat && stored == 0))
    return fail(channel, fmt::format("{} of {} new events are stored, from {}",
                                     stored, ids.size(), ids[0]));
  if (is_repeat)
    check_repeat(channel, ids[0], stored != 0, sent_uptime_ms);
  if (stored != 0)
    channel.add(ids, sent_ms, uptime_ms());
}

void months_user::check_repeat(const channel_model& channel,
                               const std::string& id, bool is_stored,
                               int64_t sent_uptime_ms) {
  const auto& original = *channel.batch_of(id);
  auto early_ms = channel.remembered_until_ms(original) - cluster_.now_ms();
  auto late_ms = sent_uptime_ms - channel.forgotten_by_uptime_ms(original);
  if (is_stored && early_ms > 0)
    fail(channel,
         fmt::format("a repeat of {} is stored {} ms too early", id, early_ms));
  if (!is_stored && late_ms > 0)
    fail(channel,
         fmt::format("a repeat of {} is dropped {} ms too late", id, late_ms));
  ++(is_stored ? counts.stored_repeats : counts.dropped_repeats);
  if (!is_stored && original.end <= starts_[channel.name])
    ++counts.dropped_beyond_retention;
}

channel_status months_user::inspect(const channel_model& channel) {
  auto timeout_end_ms = uptime_ms() + removal_timeout_ms;
  for (;; pass(200)) {
    auto asked_ms = uptime_ms();
    auto status = status_of(channel);
    check_status(channel, status);
    if (!cluster_.broken().empty() || status.earliest == status.end)
      return status;
    if (status.held.first() && channel.has_subscriber) {
      ++counts.holds;
      return status;
    }
    auto due_ms
      = channel.gone_by_uptime_ms(channel.batch_at(status.earliest.value));
    if (asked_ms < due_ms - removal_timeout_ms)
      return status;
    if (asked_ms > std::max(due_ms, timeout_end_ms))
      fail(channel, fmt::format("offset {} is still there {} ms too late",
                                status.earliest.value, asked_ms - due_ms));
  }
}

void months_user::check_status(const channel_model& channel,
                               const channel_status& status) {
  auto start = status.earliest.value;
  auto before = std::exchange(starts_[channel.name], start);
  if (status.end.value != channel.end() || start < before)
    return fail(channel, fmt::format("it has {} to {}, but had {} to {}", start,
                                     status.end.value, before, channel.end()));
  if (start > before) {
    ++counts.removals;
    cluster_.tell(fmt::format("{} begins at {}", channel.name, start));
  }
  if (start > before && !channel.may_be_gone(start - 1, cluster_.now_ms()))
    fail(channel,
         fmt::format("offset {} of {} is gone at an age of {} ms", start - 1,
                     channel.end(),
                     cluster_.now_ms() - channel.batch_at(start - 1).sent_ms));
  // No fault of these runs is a reason to give up a part of the window.
  if (auto lacks_ms
      = status.dedup.shortfall_ms(first_wall_ms + cluster_.now_ms()))
    fail(channel, fmt::format("its window lacks {} ms, because {}", lacks_ms,
                              status.dedup.explanation()));
}

void months_user::look_up(const channel_model& channel, size_t node,
                          uint64_t offset) {
  auto status = inspect(channel);
  if (offset < status.earliest.value || offset >= status.end.value)
    return;
  const auto& id = channel.id_at(offset);
  stored_read_request request{
    status.info, {status.earliest, 100'000, 1 << 24}, status.end, true};
  for (auto is_lookup : {false, true}) {
    if (is_lookup)
      request.what.lookup
        = lookup_of(event_filter::parse("id = '" + id + "'").value());
    auto page = std::make_shared<std::optional<result<read_result>>>();
    cluster_.read_copy(node, request, [page](auto answer) { *page = answer; });
    await("a read", [&] { return page->has_value(); }, 1);
    // The copy may lag, or retention may have moved on.
    if (!*page || !**page)
      return;
    check_page(channel, ***page, status.earliest.value,
               is_lookup ? std::optional{id} : std::nullopt);
    counts.lookups += is_lookup && (**page)->next.value > offset ? 1 : 0;
  }
}

/// A lookup may leave out events with other ids, and a scan none.
void months_user::check_page(const channel_model& channel,
                             const read_result& page, uint64_t from,
                             const std::optional<std::string>& wanted_id) {
  std::map<uint64_t, std::string> found;
  for (const auto& batch : page.batches)
    for (size_t i = 0; i < batch.size(); ++i)
      found[batch.first_offset.value + i] = batch[i].id();
  for (auto offset = from; offset < page.next.value; ++offset) {
    const auto& id = channel.id_at(offset);
    auto is_due = found.contains(offset) || wanted_id.value_or(id) == id;
    if (is_due && found[offset] != id)
      fail(channel, fmt::format("a {} misses {} at offset {}",
                                wanted_id ? "lookup" : "scan", id, offset));
  }
}

} // namespace eventd::tests
