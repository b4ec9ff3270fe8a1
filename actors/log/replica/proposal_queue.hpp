// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/log/replica/entry_window.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

/// Proposals that wait because too much is in flight. A channel's entries must
/// have no gap, so that none overtakes one that was refused. The queue admits a
/// change of delayed events only if its proposer has seen the last one.
class proposal_queue {
public:
  using answer = caf::typed_response_promise<proposed>;

  bool empty() const { return queue_.empty(); }
  size_t size() const { return queue_.size(); }
  size_t bytes() const { return bytes_; }

  /// The channel's next entry must begin here.
  void expect(channel_id id, log_offset first) { expected_[id] = first; }
  /// Refuses the channel's entries until the next `expect`.
  void block(channel_id id) { expected_.erase(id); }

  /// Admits one change of the channel's delayed events, based on this version.
  void expect_schedule(channel_id id, raft_index version) {
    schedules_[id] = version;
  }
  void block_schedule(channel_id id) { schedules_.erase(id); }

  /// Call `push` if it succeeds.
  result<void> admit(std::string_view payload) {
    if (bytes_ + payload.size() > limits::shard_queue_bytes_max)
      return failure{ec::overloaded,
                     "too many writes are waiting for the disk"};
    if (!storage::holds_events(payload))
      return admit_change(payload);
    auto header = EVENTD_TRY(storage::decode_events_header(payload));
    auto known = expected_.find(header.channel);
    if (known == expected_.end() || known->second != header.first)
      return failure{ec::conflict,
                     "an earlier entry of the channel was refused"};
    if (header.command_bytes > 0)
      EVENTD_TRY(admit_change(payload.substr(storage::events_header_bytes)));
    known->second = header.first + header.count;
    return {};
  }

  void push(shared_bytes payload, const answer& promise) {
    bytes_ += payload.data->size();
    queue_.emplace_back(std::move(payload), promise);
  }

  /// Takes out as many as the log has room for.
  std::vector<entry_window::entry> take(const entry_window& log,
                                        size_t entries_max) {
    std::vector<entry_window::entry> next;
    auto bytes = log.inflight_bytes();
    for (auto n = log.last() - log.below();
         !empty() && n < entries_max
         && (n == 0 || bytes < limits::shard_inflight_bytes_max);
         ++n) {
      auto& [payload, promise] = queue_.front();
      bytes += payload.data->size();
      next.push_back(
        {{storage::entry_type::command, {}, std::move(payload.data)},
         std::move(promise)});
      queue_.pop_front();
    }
    bytes_ -= bytes - log.inflight_bytes();
    return next;
  }

  /// For an entry that was taken out, and that Raft has refused.
  void refuse(entry_window::entry& entry, const failure& why) {
    if (storage::holds_events(*entry.record.payload))
      if (auto header = storage::decode_events_header(*entry.record.payload))
        block(header->channel);
    if (entry.promise)
      entry.promise->deliver(to_caf(why));
  }

  void refuse_all(const caf::error& why) {
    for (auto& [payload, promise] : queue_)
      promise.deliver(why);
    *this = {};
  }

private:
  result<void> admit_change(std::string_view command) {
    auto seen = storage::version_in(command);
    if (!seen)
      return {};
    auto known = schedules_.extract(seen->id);
    if (!known || known.mapped() != seen->version)
      return failure{ec::not_leader, "the channel has moved in the meantime"};
    return {};
  }

  std::deque<std::pair<shared_bytes, answer>> queue_;
  size_t bytes_ = 0;
  std::unordered_map<channel_id, log_offset> expected_;
  std::unordered_map<channel_id, raft_index> schedules_;
};

} // namespace eventd::actors
