// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/held_letters.hpp"

#include "actors/extensions/queue/topology.hpp"
#include "storage/model/backoff.hpp"

namespace eventd::actors {

held_letters::targets held_letters::route(uint64_t offset, death_reason why,
                                          targets all, bool is_routed) {
  has_changed_ |= by_reason_.at(static_cast<size_t>(why)).insert(offset);
  is_routed ? unrouted_.erase(offset) : unrouted_.insert(offset);
  std::set<std::string_view> uids;
  targets chosen;
  for (auto& to : all) {
    uids.insert(to->uid);
    auto& own = backlogs_[to->uid];
    if (own.taken.contains(offset))
      continue;
    if (own.waiting.empty())
      own.credit = window_max;
    own.waiting.insert(offset);
    // A new letter does not overtake those that wait.
    if (own.credit > 0 && own.waiting.first(own.sent_end) == offset) {
      --own.credit;
      own.sent_end = offset + 1;
      chosen.push_back(std::move(to));
    }
  }
  // If a target has lost its binding, the next letters need new routes too.
  for (auto& [uid, own] : backlogs_)
    if (!uids.contains(uid) && own.waiting.erase(offset)) {
      own.window = window_max;
      own.due_ms = 0;
    }
  return chosen;
}

void held_letters::note_answer(const queue_request& sent,
                               const result<queue_answer>& answer,
                               int64_t now_ms) {
  auto& own = backlogs_[sent.to->uid];
  uint64_t taken = 0;
  for (size_t i = 0; i < sent.events.size(); ++i) {
    auto offset = sent.events[i].first_offset.value;
    auto is_taken = answer && !std::ranges::binary_search(answer->refused, i);
    if ((is_taken || sent.to->is_tap()) && own.waiting.erase(offset)) {
      own.taken.insert(offset);
      has_changed_ = true;
      ++taken;
    }
  }
  // A refused offer says how many letters would fit.
  auto fitting = taken == 0 && answer ? answer->count : 2 * taken;
  own.window = std::clamp<uint64_t>(fitting, 1, window_max);
  own.credit = own.sent_end = 0;
  own.due_ms = now_ms;
  if (fitting > 0)
    own.failures = 0;
  else
    own.due_ms += backoff<int64_t>(5, pause_ms_max, own.failures++);
  if (own.waiting.empty())
    own.problem.clear();
  else if (taken < sent.events.size())
    own.problem = sent.to->log_key
                  + (answer ? " is full"
                            : " takes no messages: " + answer.error().detail);
}

std::optional<int64_t>
held_letters::retry(int64_t now_ms, uint64_t routes_version, offset_set& due) {
  auto add_first = [&due](const offset_set& from, uint64_t count) {
    for (auto next = from.first(); next && count > 0;
         next = from.first(*next + 1), --count)
      due.insert(*next);
  };
  std::erase_if(backlogs_, [](const auto& x) {
    return x.second.taken.empty() && x.second.waiting.empty();
  });
  std::optional<int64_t> next_ms;
  if (!unrouted_.empty()) {
    next_ms = now_ms + pause_ms_max;
    // One pass over them ends before the next begins, or later letters starve.
    if (due.contains(unrouted_.ranges().rbegin()->end - 1))
      unrouted_due_ms_ = std::max(unrouted_due_ms_, *next_ms);
  }
  if (now_ms >= unrouted_due_ms_
      && std::exchange(routes_version_, routes_version) != routes_version) {
    add_first(unrouted_, UINT64_MAX);
    // Routes may change all the time, so it reads 2 000 letters a second at
    // most.
    unrouted_due_ms_ = now_ms + static_cast<int64_t>(unrouted_.size() / 2);
  }
  for (auto& [uid, own] : backlogs_) {
    if (own.waiting.empty())
      continue;
    if (own.due_ms <= now_ms) {
      add_first(own.waiting, own.window);
      own.credit = own.window;
      own.sent_end = 0;
      own.due_ms = now_ms + pause_ms_max;
    }
    next_ms = std::min(own.due_ms, next_ms.value_or(INT64_MAX));
  }
  return next_ms;
}

bool held_letters::waits(uint64_t offset) const {
  return unrouted_.contains(offset)
         || std::ranges::any_of(backlogs_, [offset](const auto& x) {
              return x.second.waiting.contains(offset);
            });
}

bool held_letters::has_reached(uint64_t offset, const route_target& to) const {
  auto own = backlogs_.find(to.uid);
  return own != backlogs_.end() && own->second.taken.contains(offset);
}

void held_letters::forget(uint64_t offset) {
  unrouted_.erase(offset);
  for (auto& letters : by_reason_)
    letters.erase(offset);
  for (auto& [uid, own] : backlogs_) {
    own.taken.erase(offset);
    own.waiting.erase(offset);
  }
}

std::string held_letters::problem() const {
  for (const auto& [uid, own] : backlogs_)
    if (!own.waiting.empty() && !own.problem.empty())
      return own.problem;
  return unrouted_.empty() ? ""
                           : "they reach no queue, because the exchange, a "
                             "binding or the queue is missing, or the route is "
                             "a cycle";
}

std::string held_letters::encode() const {
  std::string out;
  if (std::ranges::all_of(by_reason_, &offset_set::empty))
    return out;
  for (const auto& letters : by_reason_)
    put_offsets(out, letters);
  for (const auto& [uid, own] : backlogs_)
    if (!own.taken.empty() && out.size() < stored_bytes_max) {
      storage::put_string(out, uid);
      put_offsets(out, own.taken);
    }
  return out;
}

std::map<uint64_t, death_reason>
held_letters::restore(std::string_view stored, const offset_set& within) {
  storage::byte_reader in{stored};
  std::map<uint64_t, death_reason> letters;
  for (size_t i = 0; i < by_reason_.size(); ++i) {
    by_reason_.at(i) = take_offsets(in, within);
    for (auto [end, first] : by_reason_.at(i).ranges())
      for (auto offset = first; offset < end; ++offset)
        letters.emplace(offset, static_cast<death_reason>(i));
  }
  while (in.ok() && !in.at_end()) {
    auto& own = backlogs_[std::string{in.string()}];
    own.taken = take_offsets(in, within);
  }
  return letters;
}

} // namespace eventd::actors
