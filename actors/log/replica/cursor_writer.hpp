// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "actors/log/replica/replica.hpp"

namespace eventd::actors {

inline std::vector<std::string>
committed_cursors(std::vector<std::string> uids,
                  const storage::shard_state& state) {
  for (auto& uid : uids)
    uid = state.cursor_of(uid);
  return uids;
}

/// Collects the cursors of a shard's subscriptions, and proposes them together
/// once an interval. It proposes nothing until the leader `is_ready`.
class cursor_writer {
public:
  using promise = caf::typed_response_promise<caf::unit_t>;

  explicit cursor_writer(shard_actor::pointer self) : self_(self) {}

  /// Returns the newest cursor, even if it is not applied yet.
  std::string find(const std::string& uid,
                   const storage::shard_state& state) const {
    if (auto waiting = cursors_.find(uid); waiting != cursors_.end())
      return waiting->second.cursor;
    for (const auto& entry : under_way_)
      for (const auto& row : entry->rows)
        if (row.subscription_uid == uid)
          return row.cursor;
    return state.cursor_of(uid);
  }

  promise commit(cursor_commit update, bool is_ready) {
    auto stored = self_->make_response_promise<caf::unit_t>();
    promises_.push_back(stored);
    auto uid = update.subscription_uid;
    cursors_[uid] = {std::move(update.subscription_uid), update.channel,
                     std::move(update.cursor)};
    if (update.urgent)
      flush(is_ready);
    arm_timer();
    return stored;
  }

  void end_interval(bool is_ready) {
    has_timer_ = false;
    flush(is_ready);
    arm_timer();
  }

  void flush(bool is_ready) {
    if (cursors_.empty() || !is_ready)
      return;
    auto waiting = std::make_shared<size_t>(0);
    auto promises
      = std::make_shared<std::vector<promise>>(std::exchange(promises_, {}));
    storage::put_cursors command;
    size_t bytes = 0;
    auto send = [&] {
      ++*waiting;
      auto entry
        = std::make_shared<storage::put_cursors>(std::exchange(command, {}));
      under_way_.push_front(entry);
      self_
        ->request(shard_actor{self_}, caf::infinite, atom::propose_v,
                  shared_bytes{std::make_shared<const std::string>(
                    storage::encode(*entry))})
        .then(
          [this, entry, waiting, promises](const proposed&) {
            std::erase(under_way_, entry);
            if (--*waiting == 0)
              for (auto& x : *promises)
                x.deliver(caf::unit);
          },
          [this, entry, promises](const caf::error& why) {
            std::erase(under_way_, entry);
            for (auto& x : *promises)
              x.deliver(why);
            promises->clear();
          });
      bytes = 0;
    };
    for (auto& [uid, row] : std::exchange(cursors_, {})) {
      bytes += row.cursor.size();
      command.rows.push_back(std::move(row));
      if (bytes >= limits::cursor_entry_bytes_max / 2)
        send();
    }
    if (!command.rows.empty())
      send();
  }

  void refuse_all(const caf::error& why) {
    cursors_.clear();
    under_way_.clear();
    for (auto& x : std::exchange(promises_, {}))
      x.deliver(why);
  }

private:
  void arm_timer() {
    if (!cursors_.empty() && !std::exchange(has_timer_, true))
      self_->delayed_send(self_,
                          std::chrono::milliseconds(limits::cursor_interval_ms),
                          atom::flush_v);
  }

  shard_actor::pointer self_;
  std::map<std::string, storage::put_cursors::row> cursors_; ///< Not proposed.
  std::vector<promise> promises_;                            ///< For those.
  /// Proposed and not applied yet, the newest first.
  std::deque<std::shared_ptr<storage::put_cursors>> under_way_;
  bool has_timer_ = false;
};

} // namespace eventd::actors
