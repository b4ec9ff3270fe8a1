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

/// Proposals that wait for room in flight. It admits the entries of a channel
/// only without a gap, so that none passes one that was refused. It admits a
/// change of waiting events only from a proposer who has seen the last one.
class proposal_queue {
public:
  using answer = caf::typed_response_promise<proposed>;

  bool empty() const { return queue_.empty(); }
  size_t size() const { return queue_.size(); }
  size_t bytes() const { return bytes_; }

  /// The channel's next entry must begin here.
  void expect(channel_id id, log_offset first) { expected_[id] = first; }
  /// Nothing of the channel passes until the next `expect`.
  void block(channel_id id) { expected_.erase(id); }

  /// One change of the channel's waiting events may pass, from this version on.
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

  void push(shared_bytes x, const answer& promise) {
    bytes_ += x.data->size();
    queue_.emplace_back(std::move(x), promise);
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
  void refuse(entry_window::entry& x, const failure& why) {
    if (storage::holds_events(*x.record.payload))
      if (auto header = storage::decode_events_header(*x.record.payload))
        block(header->channel);
    if (x.promise)
      x.promise->deliver(to_caf(why));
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
