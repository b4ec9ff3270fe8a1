// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/replica.hpp"

namespace eventd::actors {

/// Tells the actors that watch a shard who leads it, and what shard 0 stores.
class shard_watchers {
public:
  shard_watchers(shard_actor::pointer self, shard_id shard)
    : self_(self), shard_(shard) {}

  void add(const shard_watcher_actor& watcher,
           const storage::shard_state& state) {
    watchers_.push_back(watcher);
    // Resources go first, so a watcher knows them when it hears that it leads.
    tell_all_resources(state);
    self_->send(watcher, atom::lead_v, shard_, told_owner_.value_or(0));
  }

  void tell_owner(uint64_t owner, shard_map& map) {
    if (told_owner_ == owner)
      return;
    told_owner_ = owner;
    map.set(shard_, owner);
    for (const auto& x : watchers_)
      self_->send(x, atom::lead_v, shard_, owner);
  }

  void tell_all_resources(const storage::shard_state& state) {
    if (shard_ != shard_id{0})
      return;
    for (const auto& watcher : watchers_) {
      self_->send(watcher, atom::reload_v);
      for (const auto& [key, row] : state.resources())
        self_->send(watcher, atom::changed_v, key, shared_bytes{row.document},
                    row.index);
      // Removals may have followed the last change. So send the applied index
      // too, without a key.
      self_->send(watcher, atom::changed_v, std::string{}, shared_bytes{},
                  state.applied());
      self_->send(watcher, atom::reload_v);
    }
  }

  void tell_resource(const storage::command& command, raft_index index,
                     const storage::shard_state& state) {
    if (shard_ != shard_id{0})
      return;
    if (auto* put = std::get_if<storage::put_resource>(&command))
      for (const auto& x : watchers_)
        self_->send(x, atom::changed_v, put->key,
                    shared_bytes{state.resources().at(put->key).document},
                    index);
    else if (auto* gone = std::get_if<storage::remove_resource>(&command))
      for (const auto& x : watchers_)
        self_->send(x, atom::changed_v, gone->key, shared_bytes{}, index);
  }

  bool are_coming_to_rest() const { return resting_ != 0; }

  /// Asks all watchers to pause, and calls `then` once they have or time out.
  template <class F>
  void rest(F then) {
    resting_ = watchers_.size();
    auto rested = [this, then] {
      if (--resting_ == 0)
        then();
    };
    for (const auto& watcher : watchers_)
      self_
        ->request(caf::actor_cast<caf::actor>(watcher), rest_timeout,
                  atom::rest_v, shard_)
        .then(rested, [rested](const caf::error&) { rested(); });
    if (watchers_.empty())
      then();
  }

private:
  /// Longer than any subscription or group takes to pause. Short enough that
  /// they still pause when the next leader starts, even if a source is slow.
  static constexpr std::chrono::milliseconds rest_timeout{700};

  shard_actor::pointer self_;
  shard_id shard_;
  std::vector<shard_watcher_actor> watchers_; ///< A handful.
  std::optional<uint64_t> told_owner_;
  size_t resting_ = 0; ///< Watchers that have not answered `rest` yet.
};

} // namespace eventd::actors
