// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>

#include "actors/base/protocol/partition.hpp"
#include "actors/channel/committed_log.hpp"
#include "actors/channel/event_index.hpp"

namespace eventd::actors {

/// Serves the readers that follow the log. A waiter wakes at any new event. A
/// sleeper has a filter in the index, and wakes only if an event may match.
class log_followers {
public:
  log_followers(channel_host& host, committed_log& log)
    : host_(host), log_(log) {}

  /// Skips unwanted events first, since retention may have removed them.
  void read(const read_request& request, promise_of<read_result>& promise) {
    auto is_indexed = keep_indexed(request.wanted.get());
    auto skip = [&](log_offset at) {
      return is_indexed ? index_.first(*request.wanted, at) : at;
    };
    auto from = skip(request.from);
    auto count = is_indexed
                   ? index_.span(*request.wanted, from, request.events_max)
                   : request.events_max;
    log_.read({from, count, request.bytes_max,
               is_indexed ? request.wanted : nullptr, request.lookup,
               request.lookup_end},
              promise, skip);
  }

  void await(const await_request& request, promise_of<log_offset>& promise) {
    if (log_.is_sealed() && !request.knows_seal && request.seen >= log_.end()) {
      promise.deliver(to_caf(end_of_sealed_log(log_.end())));
      return;
    }
    auto is_indexed = keep_indexed(request.wanted.get());
    auto next
      = is_indexed ? index_.first(*request.wanted, request.seen) : request.seen;
    if (log_.end() > next || request.wait_ms <= 0 || is_lost(request.needed)) {
      promise.deliver(log_.end());
      return;
    }
    if (waiters_.size() + sleepers_.size() >= limits::channel_waiters_max) {
      promise.deliver(
        to_caf(failure{ec::overloaded, "too many readers are waiting"}));
      return;
    }
    auto wait = std::min(request.wait_ms, limits::wait_ms_max);
    waiter reader{request.seen, host_.now_ms() + wait, promise, request.wanted,
                  request.needed};
    if (is_indexed) {
      for (auto key : request.wanted->keys)
        sleepers_by_key_.emplace(key, next_sleeper_);
      sleepers_.emplace(next_sleeper_++, std::move(reader));
      return;
    }
    waiters_.push_back(std::move(reader));
    host_.tick_in(wait);
  }

  /// Call it after each change of the log's end.
  void wake_for_events() {
    index_new_events();
    wake_waiters([this](const waiter& x) { return x.seen < log_.end(); });
  }

  /// Lets subscriptions count their lost events as soon as they are gone.
  void wake_for_retention() {
    auto has_lost = [this](const waiter& x) { return is_lost(x.needed); };
    wake_waiters(has_lost);
    wake_sleepers(has_lost);
  }

  /// Each reader either gets the last events, or hears that none will follow.
  void wake_for_seal() {
    auto tell = [this](waiter& reader) {
      if (reader.seen < log_.end())
        reader.promise.deliver(log_.end());
      else
        reader.promise.deliver(to_caf(end_of_sealed_log(log_.end())));
    };
    std::ranges::for_each(waiters_, tell);
    waiters_.clear();
    for (auto& [id, sleeper] : std::exchange(sleepers_, {}))
      tell(sleeper);
    sleepers_by_key_.clear();
  }

  void wake_for_deadline(int64_t now_ms) {
    wake_waiters([now_ms](const waiter& x) { return x.deadline_ms <= now_ms; });
  }

  /// Returns the first deadline of a waiter, but at most `latest_ms`.
  int64_t next_deadline_ms(int64_t latest_ms) const {
    for (const auto& x : waiters_)
      latest_ms = std::min(latest_ms, x.deadline_ms);
    return latest_ms;
  }

  /// Lets cursors follow the end even if nothing matches. After a restart there
  /// is no index, and each subscription has to read all events beyond its
  /// cursor.
  void do_housekeeping(int64_t now_ms) {
    constexpr uint64_t far_behind_events = 1'024;
    // One event a second must not move thousands of cursors.
    constexpr size_t wakes_max = 64;
    auto before = sleepers_.size();
    wake_sleepers([&](const waiter& sleeper) {
      return sleeper.deadline_ms <= now_ms || sleeper.seen < log_.start()
             || sleeper.seen + far_behind_events < log_.end()
             || (sleeper.seen < log_.end()
                 && before - sleepers_.size() < wakes_max);
    });
    // All remaining sleepers have asked since then.
    index_.expire(now_ms - 2 * limits::wait_ms_max);
    if (waiters_.empty())
      waiters_.shrink_to_fit();
  }

  void refuse_all(const caf::error& why) {
    for (auto& x : std::exchange(waiters_, {}))
      x.promise.deliver(why);
    for (auto& [id, x] : std::exchange(sleepers_, {}))
      x.promise.deliver(why);
    sleepers_by_key_.clear();
  }

private:
  struct waiter {
    log_offset seen;
    int64_t deadline_ms;
    promise_of<log_offset> promise;
    std::shared_ptr<const event_interest> wanted;
    std::optional<log_offset> needed;
  };

  bool is_lost(std::optional<log_offset> needed) const {
    return needed && *needed < log_.start();
  }

  /// Returns false if the reader has to check every event itself.
  bool keep_indexed(const event_interest* wanted) {
    EVENTD_ASSERT(index_.end() == log_.end());
    return wanted && index_.keep(*wanted, host_.now_ms());
  }

  void index_new_events() {
    std::vector<uint64_t> hits;
    while (!index_.empty() && index_.end() < log_.end()) {
      auto count = static_cast<uint32_t>(log_.end() - index_.end());
      auto batches
        = log_.read_memory({index_.end(), count, limits::read_bytes_max});
      if (batches.empty())
        break;
      for (const auto& batch : batches)
        index_.add(batch, hits);
    }
    if (index_.end() != log_.end()) {
      // The events have left memory already, so every reader must check them.
      index_.reset(log_.end());
      while (!sleepers_.empty())
        wake_sleeper(sleepers_.begin()->first);
    }
    for (auto key : hits)
      for (auto i = sleepers_by_key_.lower_bound({key, 0});
           i != sleepers_by_key_.end() && i->first == key;
           i = sleepers_by_key_.lower_bound({key, 0}))
        wake_sleeper(i->second);
  }

  void wake_sleeper(uint64_t id) {
    auto sleeper = sleepers_.extract(id);
    for (auto key : sleeper.mapped().wanted->keys)
      sleepers_by_key_.erase({key, id});
    EVENTD_ASSERT(!sleepers_.empty() || sleepers_by_key_.empty());
    sleeper.mapped().promise.deliver(log_.end());
  }

  template <class F>
  void wake_sleepers(F is_due) {
    for (auto next = sleepers_.begin(); next != sleepers_.end();)
      if (auto x = next++; is_due(x->second))
        wake_sleeper(x->first);
  }

  template <class F>
  void wake_waiters(F is_due) {
    std::erase_if(waiters_, [&](waiter& reader) {
      if (!is_due(reader))
        return false;
      reader.promise.deliver(log_.end());
      return true;
    });
  }

  channel_host& host_;
  committed_log& log_;
  event_index index_;
  std::vector<waiter> waiters_;
  std::map<uint64_t, waiter> sleepers_; ///< By id, so the oldest first.
  std::set<std::pair<uint64_t, uint64_t>> sleepers_by_key_; ///< Key and id.
  uint64_t next_sleeper_ = 0;
};

} // namespace eventd::actors
