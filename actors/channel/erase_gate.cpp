// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/erase_gate.hpp"

#include <algorithm>

#include "storage/state/command.hpp"

namespace eventd::actors {

namespace {

/// Each node keeps the runs of erased offsets in memory, four bytes each.
constexpr uint64_t erased_runs_max = 4'194'304;

/// An expiry goes through all keys.
constexpr int64_t key_expiry_interval_ms = 10'000;

} // namespace

result<void> erase_gate::check(const erase_request& request) const {
  const auto& offsets = request.offsets;
  if (request.epoch != host_.info().epoch)
    return failure{ec::epoch_mismatch, "the channel was replaced meanwhile",
                   "epoch"};
  if (offsets.size() > erased_offsets_max || !std::ranges::is_sorted(offsets)
      || std::ranges::adjacent_find(offsets) != offsets.end()
      || (!offsets.empty() && offsets.back() >= log_.end().value))
    return failure{ec::invalid_request, "the offsets do not fit the channel"};
  if (log_.erased().runs() >= erased_runs_max)
    return failure{ec::too_many,
                   "the channel has " + std::to_string(erased_runs_max)
                     + " gaps from erased events, which is the limit; wait "
                       "until retention has passed some"};
  return {};
}

void erase_gate::erase(const erase_request& request,
                       promise_of<erase_answer> promise) {
  if (auto ok = check(request); !ok) {
    promise.deliver(to_caf(ok.error()));
    return;
  }
  auto ranges = storage::ranges_of_offsets(request.offsets);
  if (log_.in_memory()) {
    // Its dedup window is never loaded again, so it needs no keys.
    log_.erase_in_memory(ranges);
    hide(ranges, ++version_in_memory_);
    promise.deliver(erase_answer{});
    return;
  }
  auto is_needed = remember(request.keys);
  erase_answer answer{{}, keys_.limit()};
  if (!is_needed)
    return commit(ranges, answer, promise);
  store_keys([this, ranges, answer, promise](const caf::error& why) mutable {
    if (why)
      promise.deliver(why);
    else
      commit(ranges, answer, promise);
  });
}

bool erase_gate::remember(const std::vector<erased_key>& keys) {
  auto now = host_.time();
  auto is_needed = false;
  for (const auto& [key, offset, stored_ms, logged_ms] : keys) {
    storage::channel_time stored{log_time{logged_ms}, log_time{stored_ms}};
    if (auto wall_age_ms = now.wall.value - std::min(now.wall.value, stored_ms);
        logged_ms == 0)
      stored.log.value = now.log.value - std::min(now.log.value, wall_age_ms);
    // Only the leader knows the age, because an outage does not count.
    if (!host_.settings().may_be_stale
        && std::cmp_greater_equal(age_ms(stored, now),
                                  host_.settings().longest_window_ms()))
      continue;
    keys_.add(key, log_offset{offset}, stored);
    is_needed = true;
  }
  return is_needed;
}

void erase_gate::store_keys(
  const std::function<void(const caf::error&)>& then) {
  auto has_pages = host_.wiring().members.all_speak(feature::v0_15).has_value();
  shared_bytes command{std::make_shared<const std::string>(
    storage::encode(keys_.take_changes(host_.info().id, has_pages)))};
  host_.ask(host_.shard(), atom::propose_v, std::move(command))
    .then([then](const proposed&) { then({}); },
          [this, then](const caf::error& why) {
            keys_.touch_all();
            then(why);
          });
}

void erase_gate::commit(const std::vector<storage::offset_range>& ranges,
                        erase_answer answer, promise_of<erase_answer> promise) {
  shared_bytes command{std::make_shared<const std::string>(
    storage::encode(storage::erase_events{host_.info().id, ranges}))};
  host_.ask(host_.shard(), atom::propose_v, std::move(command))
    .then(
      [this, ranges, answer, promise](const proposed& entry) mutable {
        answer.version = entry.index;
        meter_.add(ranges, entry.index,
                   [answer, promise]() mutable { promise.deliver(answer); });
        hide(ranges, entry.index);
      },
      [this, promise](const caf::error& why) mutable {
        if (from_caf(why) != ec::timeout) {
          promise.deliver(why);
          return;
        }
        // It may yet be committed. The next CHANNEL learns that from its shard.
        auto moving = to_caf(
          failure{ec::not_leader, "the channel is moving to another node"});
        promise.deliver(moving);
        host_.stop(moving); // With this reason, it does not count as a crash.
      });
}

/// It leaves out what retention has removed meanwhile, as the shard does.
void erase_gate::hide(const std::vector<storage::offset_range>& ranges,
                      raft_index version) {
  auto retained = ranges;
  for (auto& range : retained)
    range.first = std::max(range.first, log_.start());
  auto erased = log_.erased();
  erased.add(retained, version);
  log_.set_erased(std::move(erased));
  on_erased_();
  log_.report();
}

kept_events erase_gate::last_kept(const kept_events& among) const {
  auto end = std::min(among.end, log_.end());
  auto first = std::min(std::max(among.first, log_.start()), end);
  first = log_.erased().last_kept({first, end}, among.count);
  return {first, among.end, end - first - log_.erased().count({first, end})};
}

void erase_gate::mark_retries(pending_append& pending) const {
  const auto& settings = host_.settings();
  auto window_ms = pending.looks_far_back ? settings.longest_window_ms()
                                          : settings.dedup_window_ms;
  auto now = host_.time();
  for (size_t i = 0; i < pending.batch.size(); ++i)
    if (auto at = keys_.find(pending.batch[i], now, window_ms)) {
      pending.older_copies.resize(pending.batch.size());
      // A salvage may have made the log shorter.
      pending.older_copies[i] = *at < log_.end() ? *at : storage::no_offset;
    }
}

void erase_gate::expire(int64_t now_ms) {
  if (keys_.empty() || now_ms < expiry_due_ms_ || host_.settings().may_be_stale)
    return;
  expiry_due_ms_ = now_ms + key_expiry_interval_ms;
  // If that fails, the next CHANNEL loads the keys, and tries again.
  if (keys_.expire(host_.time(), host_.settings().longest_window_ms()))
    store_keys([](const caf::error&) {});
}

} // namespace eventd::actors
