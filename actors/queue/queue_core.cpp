// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/queue/queue_core.hpp"

#include <algorithm>

#include "actors/queue/seal.hpp"

namespace eventd::actors {

void queue_core::configure(queue_rules rules) {
  rules_ = std::move(rules);
  for (auto id : consumers_)
    check_credit(id);
}

void queue_core::restore(const cursor& at, uint64_t start, uint64_t end) {
  line_.restore(at, start, end);
  restored_end_ = end;
  if (auto sealed = decode_seal(at.history, at.epoch))
    seen_earlier_ = std::move(*sealed);
  else
    seen_earlier_.add(0, end);
}

void queue_core::recall() {
  for (auto& [id, each] : receivers_) {
    empty_outbox(each);
    check_credit(id);
  }
}

offset_set queue_core::seen() const {
  offset_set all;
  for (auto [end, first] : seen_earlier_.ranges())
    all.add(line_.unfinished().first(first).value_or(end), end);
  auto add_keys = [&all](const auto& by_offset) {
    for (const auto& entry : by_offset)
      if (!all.contains(entry.first))
        all.add(entry.first, entry.first + 1);
  };
  add_keys(returns_);
  add_keys(dying_);
  for (const auto& [id, each] : receivers_)
    add_keys(each.held);
  return all;
}

// -- messages -----------------------------------------------------------------

bool queue_core::is_too_long(uint64_t more, uint64_t more_bytes) const {
  return line_.ready().size() + more > rules_.length_max.value_or(UINT64_MAX)
         || line_.ready_bytes() + more_bytes
              > rules_.bytes_max.value_or(UINT64_MAX);
}

bool queue_core::admits(uint64_t count, uint64_t bytes) const {
  if (rules_.overflow == queue_overflow::drop_head)
    return true;
  // What a consumer waits for takes no room. Its bytes are an estimate.
  auto ready = line_.ready().size();
  auto left = count - (std::max(credit_up_to(ready + count), ready) - ready);
  return left == 0 || !is_too_long(left, bytes * left / count);
}

void queue_core::note_refusal(std::string why, int64_t now_ms) {
  ++counts_.refused;
  counts_.loss = std::move(why);
  counts_.lost_ms = now_ms;
}

void queue_core::grow(uint64_t end) {
  if (end <= line_.end())
    return;
  auto ready = line_.ready().size();
  if (ready == 0 || awaited_end_ == line_.end())
    if (auto credit = credit_up_to(ready + end - line_.end()); credit > ready)
      awaited_end_ = line_.end() + credit - ready;
  line_.grow(end);
}

void queue_core::add(event_batch event, bool is_surplus) {
  auto offset = event.first_offset.value;
  grow(offset + 1);
  if (!line_.ready().contains(offset))
    return; // A read of the log was quicker.
  if (is_surplus || rules_.bytes_max || line_.keeps_new())
    line_.load(std::move(event), !is_surplus);
  if (is_surplus) {
    line_.take(offset);
    kill(offset, death_reason::maxlen);
  }
}

std::optional<uint64_t> queue_core::missing(bool delivers,
                                            bool sends_dead) const {
  if (sends_dead && has_dead() && !line_.has_event(dying_.begin()->first))
    return dying_.begin()->first;
  if (auto head = line_.ready().first();
      head && !line_.has_event(*head)
      && (!line_.find(*head) || (delivers && can_hand_out())))
    return head;
  if (!undated_.empty()
      && undated_.begin()->first == line_.unfinished().first())
    return undated_.begin()->first;
  return rules_.bytes_max ? line_.unmeasured() : std::nullopt;
}

void queue_core::load(const std::vector<event_batch>& batches) {
  line_.make_room();
  for (const auto& batch : batches)
    for (size_t i = 0; i < batch.size(); ++i)
      if (auto offset = batch.first_offset.value + i;
          line_.ready().contains(offset) || dying_.contains(offset))
        line_.load(batch.slice(i, i + 1), false);
      else if (auto open = undated_.extract(offset))
        receivers_.at(open.mapped()).held.at(offset).stored_ms
          = static_cast<int64_t>(batch.stored_at.value);
}

std::vector<uint64_t> queue_core::upcoming(size_t most) const {
  std::vector<uint64_t> offsets;
  for (auto next = line_.ready().first(); next && offsets.size() < most;
       next = line_.ready().first(*next + 1))
    offsets.push_back(*next);
  return offsets;
}

void queue_core::purge() {
  std::erase_if(returns_,
                [&](const auto& x) { return line_.ready().contains(x.first); });
  line_.purge();
  has_changed_ = true;
}

void queue_core::finish(uint64_t offset) {
  line_.finish(offset);
  returns_.erase(offset);
  has_changed_ = true;
}

// -- receivers ----------------------------------------------------------------

result<void> queue_core::check(const receiver_sync& x) const {
  if (!receivers_.contains(x.id) && !x.attaches)
    return failure{ec::not_attached, "the queue has started again"};
  if (!receivers_.contains(x.id)
      && receivers_.size() >= limits::queue_receivers_max)
    return failure{ec::too_many, "has too many consumers"};
  if (x.is_consumer && !consumers_.contains(x.id)
      && (exclusive_ != 0
          || (x.is_exclusive
              && (!consumers_.empty() || rules_.has_single_consumer))))
    return failure{ec::forbidden, "in exclusive use"};
  return {};
}

result<void> queue_core::sync(const receiver_sync& x) {
  if (auto ok = check(x); !ok)
    return ok;
  auto& own = receivers_[x.id];
  // What comes back must not be overtaken by what waits in the outbox.
  if (x.attaches || x.wish != receiver_wish::messages || x.limit < own.limit
      || !x.unseen.empty() || !x.requeued.empty())
    empty_outbox(own);
  if (x.attaches)
    attach(x.id, x.held);
  for (auto [offsets, how] : {std::pair{&x.acked, outcome::acked},
                              {&x.rejected, outcome::rejected},
                              {&x.requeued, outcome::requeued},
                              {&x.unseen, outcome::unseen}})
    for (auto offset : *offsets)
      settle(own, offset, how);
  own.wish = x.wish;
  own.limit = x.limit;
  if (x.is_consumer && x.is_exclusive)
    exclusive_ = x.id;
  if (!own.outbox.empty())
    due_.insert(x.id);
  set_consumer(x.id, x.is_consumer);
  if (x.wish == receiver_wish::leave)
    drop(x.id);
  return {};
}

void queue_core::attach(uint64_t id, std::vector<uint64_t> held) {
  auto& x = receivers_.at(id);
  std::sort(held.begin(), held.end());
  for (auto i = x.held.begin(); i != x.held.end();)
    if (auto offset = i++->first; !std::ranges::binary_search(held, offset))
      settle(x, offset, outcome::requeued);
  for (auto offset : held)
    if (line_.ready().contains(offset)) {
      if (!line_.find(offset))
        undated_.emplace(offset, id);
      hold(x, offset);
    }
}

void queue_core::hold(receiver& x, uint64_t offset) {
  const auto* body = line_.find(offset);
  auto stored_ms = body ? static_cast<int64_t>(body->event.stored_at.value) : 0;
  x.held.emplace_hint(x.held.end(), offset,
                      open_message{line_.take(offset), stored_ms});
  line_.forget_body(offset);
}

void queue_core::settle(receiver& x, uint64_t offset, outcome how) {
  auto open = x.held.extract(offset);
  if (!open)
    return; // It was settled before a failover, or another receiver has it now.
  if (open.mapped().stored_ms == 0)
    undated_.erase(offset);
  if (how == outcome::acked) {
    ++counts_.acked;
    return finish(offset);
  }
  if (how == outcome::rejected)
    return kill(offset, death_reason::rejected);
  if (how == outcome::unseen) {
    counts_.delivered -= std::min<uint64_t>(counts_.delivered, 1);
  } else {
    ++counts_.requeued;
    if (++returns_[offset] > rules_.delivery_limit.value_or(UINT64_MAX))
      return kill(offset, death_reason::delivery_limit);
  }
  line_.put_back(offset, open.mapped().bytes);
}

void queue_core::empty_outbox(receiver& x) {
  for (const auto& each : std::exchange(x.outbox, {}))
    settle(x, each.offset, outcome::unseen);
  x.outbox_bytes = 0;
}

void queue_core::drop(uint64_t id) {
  auto found = receivers_.find(id);
  if (found == receivers_.end())
    return;
  empty_outbox(found->second);
  attach(id, {});
  found->second.wish = receiver_wish::leave;
  set_consumer(id, false);
  receivers_.erase(found);
}

void queue_core::set_consumer(uint64_t id, bool is_consumer) {
  if (is_consumer)
    consumers_.insert(id);
  else if (consumers_.erase(id) > 0)
    exclusive_ = 0;
  check_credit(id);
}

void queue_core::check_credit(uint64_t id) {
  const auto& x = receivers_.at(id);
  if (x.wish == receiver_wish::messages && x.held.size() < x.limit
      && (!rules_.has_single_consumer || id == active_))
    with_credit_.insert(id);
  else
    with_credit_.erase(id);
  if (x.wish == receiver_wish::one)
    getters_.insert(id);
  else
    getters_.erase(id);
}

uint64_t queue_core::credit_up_to(uint64_t enough) const {
  uint64_t sum = 0;
  for (auto i = with_credit_.begin(); i != with_credit_.end() && sum < enough;
       ++i)
    sum += receivers_.at(*i).limit - receivers_.at(*i).held.size();
  return std::min(sum, enough);
}

std::vector<queue_delivery> queue_core::take(uint64_t id) {
  auto found = receivers_.find(id);
  if (found == receivers_.end())
    return {};
  auto& x = found->second;
  if (getters_.erase(id) > 0)
    x.wish = receiver_wish::nothing;
  x.outbox_bytes = 0;
  return std::exchange(x.outbox, {});
}

// -- steps --------------------------------------------------------------------

bool queue_core::has_room() const {
  return line_.unfinished().size() - line_.ready().size()
         < limits::queue_open_max;
}

bool queue_core::can_hand_out() const {
  auto is_full = [this](auto id) { return receivers_.at(id).is_outbox_full(); };
  return has_room()
         && !std::ranges::all_of(getters_.empty() ? with_credit_ : getters_,
                                 is_full);
}

/// Consumers take turns. @returns false if nobody can take it now
bool queue_core::hand_out(const message_line::body& x) {
  const auto& all = getters_.empty() ? with_credit_ : getters_;
  auto next = all.upper_bound(served_);
  for (auto left = all.size(); left > 0; --left, ++next) {
    if (next == all.end())
      next = all.begin();
    auto& to = receivers_.at(*next);
    if (to.is_outbox_full())
      continue;
    auto offset = x.event.first_offset.value;
    auto returns = returns_.contains(offset) ? returns_[offset] : 0;
    auto was_seen
      = returns > 0
        || (offset < restored_end_ && seen_earlier_.contains(offset));
    to.outbox.push_back({offset, x.event, returns, was_seen});
    to.outbox_bytes += x.event.records().size();
    hold(to, offset);
    if (to.wish == receiver_wish::one)
      to.wish = receiver_wish::nothing;
    ++counts_.delivered;
    served_ = *next;
    due_.insert(served_);
    check_credit(served_);
    return true;
  }
  return false;
}

std::optional<int64_t>
queue_core::expiry_of(const message_line::body& x) const {
  auto offset = x.event.first_offset.value;
  auto ttl_ms = std::min(rules_.ttl_ms.value_or(UINT64_MAX),
                         x.expiration_ms.value_or(UINT64_MAX));
  if (ttl_ms == UINT64_MAX
      || (offset < awaited_end_ && offset >= restored_end_
          && !returns_.contains(offset)))
    return {};
  return x.event.stored_at.value + ttl_ms;
}

std::optional<int64_t> queue_core::step(int64_t now_ms) {
  if (!consumers_.empty() && !consumers_.contains(active_))
    check_credit(active_ = *consumers_.begin());
  std::optional<int64_t> next_ms;
  for (auto head = line_.ready().first(); head && has_room();
       head = line_.ready().first()) {
    if (with_credit_.empty())
      awaited_end_ = 0;
    const auto* x = line_.find(*head);
    if (!x)
      break;
    auto expiry_ms = expiry_of(*x);
    auto has_expired = expiry_ms && *expiry_ms <= now_ms;
    if (has_expired
        || (rules_.overflow == queue_overflow::drop_head && with_credit_.empty()
            && is_too_long(0, 0))) {
      line_.take(*head);
      kill(*head, has_expired ? death_reason::expired : death_reason::maxlen);
    } else if (x->event.empty() || !hand_out(*x)) {
      next_ms = expiry_ms;
      break;
    }
  }
  if (line_.ready().empty())
    due_.insert(getters_.begin(), getters_.end());
  if (std::exchange(has_lost_, false))
    counts_.lost_ms = now_ms;
  return next_ms;
}

// -- dead letters -------------------------------------------------------------

void queue_core::kill(uint64_t offset, death_reason why) {
  if (rules_.dead_letter_exchange) {
    dying_.emplace(offset, why);
    return;
  }
  finish(offset);
  ++counts_.dropped;
  counts_.loss = "a message has died (" + std::string{word_of(why)}
                 + "), and the queue has no dead letter exchange";
  has_lost_ = true;
}

std::vector<dead_message> queue_core::take_dead() {
  std::vector<dead_message> made;
  if (!burying_.empty())
    return made;
  size_t bytes = 0;
  for (auto [offset, why] : dying_) {
    const auto* x = line_.find(offset);
    if (!x || x->event.empty() || made.size() >= limits::queue_batch_max
        || bytes >= limits::queue_batch_bytes)
      break;
    bytes += x->event.records().size();
    made.push_back({x->event, why});
    burying_.push_back(offset);
  }
  return made;
}

void queue_core::buried(uint64_t unrouted) {
  unrouted = std::min<uint64_t>(unrouted, burying_.size());
  counts_.dead_lettered += burying_.size() - unrouted;
  counts_.dropped += unrouted;
  if (unrouted > 0) {
    counts_.loss
      = "a dead letter has found no queue with room, or went round in a cycle";
    has_lost_ = true;
  }
  for (auto offset : std::exchange(burying_, {})) {
    dying_.erase(offset);
    finish(offset);
  }
}

} // namespace eventd::actors
