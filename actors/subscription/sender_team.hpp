// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/subscription/pace.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// Makes a Subscription and its replays one sender. They follow the same log,
/// so they run on the same node. They share the Subscription's rate limit, and
/// hear of the events that a replay has delivered (decision 51).
/// Threads: any. Blocking: only for a short lock.
class sender_team {
public:
  struct delivered_event {
    incarnation epoch;
    log_offset offset;
  };

  /// Identifies a SUBSCRIPTION in the team.
  using member_id = const void*;

  /// @param wake is called when `take_delivered` has something for the member
  void join(member_id member, std::function<void()> wake) {
    std::lock_guard lock{mutex_};
    members_[member].wake = std::move(wake);
  }

  void leave(member_id member) {
    std::lock_guard lock{mutex_};
    members_.erase(member);
  }

  // -- the rate limit ---------------------------------------------------------

  /// @param rate requests a second; 0: no limit
  void set_rate(uint32_t rate) {
    std::lock_guard lock{mutex_};
    if (rate_.exchange(rate) != rate)
      bucket_.configure(rate);
  }

  bool has_rate() const { return rate_ > 0; }

  /// Counts one request, or returns when to ask again. While a live event waits
  /// for its turn, replays get none.
  std::optional<int64_t> take_turn(int64_t now_ms, bool is_live) {
    std::lock_guard lock{mutex_};
    if (!is_live && now_ms < reserved_until_ms_)
      return reserved_until_ms_;
    if (!bucket_.ready(now_ms)) {
      auto ready_ms = bucket_.ready_at_ms(now_ms);
      if (is_live)
        reserved_until_ms_ = ready_ms + reservation_ms;
      return ready_ms;
    }
    if (is_live)
      reserved_until_ms_ = 0;
    bucket_.take();
    return {};
  }

  /// The request that `take_turn` has counted was not made.
  void give_back() {
    std::lock_guard lock{mutex_};
    bucket_.give_back();
  }

  // -- failed events ----------------------------------------------------------

  /// Tells all other members.
  void note_delivered(member_id by, delivered_event event) {
    std::vector<std::function<void()>> wakes;
    std::unique_lock lock{mutex_};
    for (auto& [id, member] : members_) {
      if (id == by || member.inbox.size() == inbox_events_max)
        continue;
      member.inbox.push_back(event);
      has_mail_ = true;
      if (member.inbox.size() == 1)
        wakes.push_back(member.wake);
    }
    lock.unlock(); // Waking a member may end it, and then it leaves.
    for (const auto& wake : wakes)
      wake();
  }

  std::vector<delivered_event> take_delivered(member_id member) {
    if (!has_mail_)
      return {};
    std::lock_guard lock{mutex_};
    auto taken = std::exchange(members_.at(member).inbox, {});
    has_mail_ = std::ranges::any_of(
      members_, [](const auto& each) { return !each.second.inbox.empty(); });
    return taken;
  }

private:
  /// How late a live event's timer may fire before a replay takes its turn.
  static constexpr int64_t reservation_ms = 50;

  /// Only a member that cannot start fills its inbox. Further events then stay
  /// in its list of failed events.
  static constexpr size_t inbox_events_max = 65'536;

  struct seat {
    std::function<void()> wake;
    std::vector<delivered_event> inbox;
  };

  std::atomic<uint32_t> rate_ = 0;
  std::atomic<bool> has_mail_ = false;
  std::mutex mutex_; ///< Guards all that follows.
  token_bucket bucket_;
  int64_t reserved_until_ms_ = 0;
  std::map<member_id, seat> members_;
};

/// The teams of a node. Threads: any.
class sender_teams : public std::enable_shared_from_this<sender_teams> {
public:
  /// Returns the team of this Subscription. It lives as long as it is in use.
  std::shared_ptr<sender_team> find(const std::string& key) {
    std::lock_guard lock{mutex_};
    auto& known = teams_[key];
    if (auto team = known.lock())
      return team;
    std::shared_ptr<sender_team> team{
      new sender_team,
      [all = shared_from_this(), key](const sender_team* ended) {
        delete ended;
        std::lock_guard guard{all->mutex_};
        if (auto found = all->teams_.find(key);
            found != all->teams_.end() && found->second.expired())
          all->teams_.erase(found);
      }};
    known = team;
    return team;
  }

private:
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<sender_team>> teams_;
};

} // namespace eventd::actors
