// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/queue_core.hpp"

#include <algorithm>

#include "actors/extensions/queue/seal.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

void queue_core::configure(queue_rules rules) {
  retries_all_ |= rules.holds_dead_letters != rules_.holds_dead_letters
                  || rules.dead_letter_exchange != rules_.dead_letter_exchange
                  || rules.dead_letter_key != rules_.dead_letter_key;
  rules_ = std::move(rules);
  for (auto [priority, id] : consumers_)
    check_credit(id);
}

void queue_core::restore(const cursor& at, uint64_t start, uint64_t end,
                         const std::map<uint64_t, event_batch>& spilled) {
  line_.restore(at, start, end, spilled);
  restored_end_ = end;
  for (auto [offset, why] : held_.restore(at.letters, line_.ready()))
    kill(offset, why, line_.take(offset));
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
    all.add(std::min(line_.unfinished().first(first).value_or(end),
                     std::max(first, line_.first_unlisted())),
            end);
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
  auto held_bytes = rules_.holds_dead_letters ? dying_bytes_ : 0;
  return ready() + held_count() + more > rules_.length_max.value_or(UINT64_MAX)
         || line_.ready_bytes() + paused_.bytes() + held_bytes + more_bytes
              > rules_.bytes_max.value_or(UINT64_MAX);
}

bool queue_core::admits(uint64_t count, uint64_t bytes, bool is_held) const {
  if (rules_.overflow == queue_overflow::drop_head)
    return true;
  // What a consumer waits for takes no room. Its bytes are an estimate.
  auto ready = line_.ready_count();
  auto left = count - (std::max(credit_up_to(ready + count), ready) - ready);
  return (left == 0 && paused_.all().empty() && (is_held || held_count() == 0))
         || !is_too_long(left, bytes * left / count);
}

void queue_core::note_refusal(std::string why, int64_t now_ms) {
  ++counts_.refused;
  counts_.loss = std::move(why);
  counts_.lost_ms = now_ms;
}

void queue_core::grow(uint64_t end) {
  if (end <= line_.end())
    return;
  auto ready = line_.ready_count();
  if (ready == 0 || awaited_end_ == line_.end())
    if (auto credit = credit_up_to(ready + end - line_.end()); credit > ready)
      awaited_end_ = line_.end() + credit - ready;
  line_.grow(end);
}

void queue_core::add(event_batch event, bool is_surplus) {
  auto offset = event.first_offset.value;
  grow(offset + 1);
  line_.sort(event);
  // A read of the log may have been quicker.
  if (is_surplus && line_.is_ready(offset, priority_of(event[0]))) {
    line_.load(event, false);
    line_.take(offset);
    line_.sort(event); // This takes it out of its tail, if it is in one.
    kill(offset, death_reason::maxlen);
  } else if ((rules_.bytes_max || line_.keeps_new())
             && line_.ready().contains(offset)) {
    line_.load(std::move(event), true);
  }
}

std::optional<uint64_t> queue_core::missing(bool delivers,
                                            bool sends_dead) const {
  return line_.next_read(missing_body(delivers, sends_dead));
}

std::optional<uint64_t> queue_core::missing_body(bool delivers,
                                                 bool sends_dead) const {
  if (auto dead = sendable_.first();
      dead && sends_dead && has_dead() && !line_.has_event(*dead))
    return dead;
  if (auto head = line_.head();
      head && !line_.has_event(*head)
      && (!line_.find(*head)
          || (delivers && has_room() && next_receiver() != 0)))
    return head;
  if (auto tail = line_.unlisted_head())
    return tail;
  // The status needs the time of the oldest message.
  if (auto oldest = line_.unfinished().first();
      oldest
      && (undated_.contains(*oldest)
          || (line_.levels() && line_.ready().contains(*oldest)
              && !line_.find(*oldest))))
    return oldest;
  return rules_.bytes_max ? line_.unmeasured() : std::nullopt;
}

void queue_core::load(uint64_t from, const read_result& read) {
  const auto& batches = read.batches;
  auto hole = from;
  for (const auto& batch : batches)
    erase(std::exchange(hole, batch.end_offset().value),
          batch.first_offset.value);
  erase(hole, read.next.value);
  // The cursor can store a claimed message only once its level is known.
  if (const auto* levels = line_.levels(); levels && levels->first_claim())
    has_changed_ = true;
  line_.load_ready(from, batches, read.next.value);
  if (dying_.empty() && undated_.empty())
    return;
  for (const auto& batch : batches)
    for (size_t i = 0; i < batch.size(); ++i)
      if (auto offset = batch.first_offset.value + i; dying_.contains(offset))
        line_.load(batch.slice(i, i + 1), false);
      else if (auto open = undated_.extract(offset))
        receivers_.at(open.mapped()).held.at(offset).stored_ms
          = static_cast<int64_t>(batch.stored_at.value);
}

std::vector<uint64_t>
queue_core::upcoming(size_t most, std::optional<uint64_t>* unread) const {
  std::vector<uint64_t> offsets;
  if (const auto* levels = line_.levels()) {
    for (auto next : levels->upcoming(most))
      if (next.is_listed)
        offsets.push_back(next.offset);
      else if (unread)
        *unread = next.offset;
  } else {
    for (auto next = line_.ready().first(); next && offsets.size() < most;
         next = line_.ready().first(*next + 1))
      offsets.push_back(*next);
  }
  for (auto i = paused_.all().begin();
       i != paused_.all().end() && offsets.size() < most; ++i)
    offsets.push_back(i->first);
  return offsets;
}

void queue_core::purge() {
  while (held_count() > 0)
    finish_dead(dying_.begin()->first);
  while (!paused_.all().empty())
    resume(paused_.all().begin()->first);
  std::erase_if(returns_,
                [&](const auto& x) { return line_.is_ready(x.first); });
  line_.purge();
  has_changed_ = true;
}

uint64_t queue_core::erase(uint64_t first, uint64_t end) {
  uint64_t open = 0;
  for (auto at = first < end ? line_.unfinished().first(first) : std::nullopt;
       at && *at < end; at = line_.unfinished().first(*at + 1)) {
    if (paused_.all().contains(*at))
      resume(*at);
    if (dying_.contains(*at)) {
      finish_dead(*at);
      continue;
    }
    if (line_.ready().contains(*at))
      line_.take(*at);
    else if (erase_open(*at))
      ++open;
    finish(*at);
  }
  return open;
}

/// A later ack of the message is ignored, as after a failover.
bool queue_core::erase_open(uint64_t offset) {
  for (auto& [id, each] : receivers_)
    if (each.held.erase(offset) > 0) {
      std::erase_if(each.outbox,
                    [offset](const auto& x) { return x.offset == offset; });
      undated_.erase(offset);
      check_credit(id);
      return true;
    }
  return false;
}

uint64_t queue_core::erase(const storage::erased_set& erased) {
  uint64_t open = 0;
  log_offset oldest{line_.oldest().value_or(line_.end())};
  for (auto [first, end] : erased.ranges({oldest, log_offset{line_.end()}})) {
    auto ready = line_.ready().ranges().upper_bound(first.value);
    auto is_all_ready = ready != line_.ready().ranges().end()
                        && ready->first <= first.value
                        && end.value <= ready->end;
    if (!is_all_ready
        || line_.unfinished().ranges().size() < limits::erased_gaps_max)
      open += erase(first.value, end.value);
  }
  line_.evict_bodies();
  return open;
}

void queue_core::finish(uint64_t offset) {
  line_.finish(offset);
  returns_.erase(offset);
  has_changed_ = true;
}

// -- receivers ----------------------------------------------------------------

result<void> queue_core::check(const receiver_sync& x) const {
  if (!receivers_.contains(x.id) && !x.attaches)
    return failure{ec::not_attached, "the queue has restarted"};
  if (!receivers_.contains(x.id)
      && receivers_.size() >= limits::queue_receivers_max)
    return failure{ec::too_many, "has too many consumers"};
  if (x.is_consumer && !consumers_.contains({~x.priority, x.id})
      && (exclusive_ != 0
          || (x.is_exclusive
              && (!consumers_.empty() || rules_.has_single_consumer))))
    return failure{ec::forbidden, "in exclusive use"};
  return {};
}

result<void> queue_core::sync(const receiver_sync& x) {
  EVENTD_TRY(check(x));
  auto [found, is_new] = receivers_.try_emplace(x.id);
  auto& own = found->second;
  if (is_new)
    own.priority = x.priority;
  // What comes back must not be overtaken by what waits in the outbox.
  if (x.attaches || x.demand != receiver_demand::messages || x.limit < own.limit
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
  own.demand = x.demand;
  own.limit = x.limit;
  if (x.is_consumer && x.is_exclusive)
    exclusive_ = x.id;
  if (!own.outbox.empty())
    due_.insert(x.id);
  set_consumer(x.id, x.is_consumer);
  if (x.demand == receiver_demand::leave)
    drop(x.id);
  return {};
}

void queue_core::attach(uint64_t id, std::vector<uint64_t> held) {
  auto& x = receivers_.at(id);
  std::sort(held.begin(), held.end());
  for (auto i = x.held.begin(); i != x.held.end();)
    if (auto offset = i++->first; !std::ranges::binary_search(held, offset))
      settle(x, offset, outcome::requeued);
  for (auto offset : held) {
    if (paused_.all().contains(offset))
      resume(offset);
    if (!line_.is_ready(offset))
      continue;
    if (!line_.find(offset))
      undated_.emplace(offset, id);
    hold(x, offset);
  }
}

void queue_core::hold(receiver& x, uint64_t offset) {
  const auto* body = line_.find(offset);
  auto stored_ms = body ? static_cast<int64_t>(body->event.stored_at.value) : 0;
  x.held.emplace_hint(x.held.end(), offset,
                      open_message{line_.take(offset), stored_ms, step_ms_});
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
    return kill(offset, death_reason::rejected, open.mapped().bytes);
  if (how == outcome::unseen) {
    counts_.delivered -= std::min<uint64_t>(counts_.delivered, 1);
  } else {
    ++counts_.requeued;
    auto returns = ++returns_[offset];
    if (returns > rules_.delivery_limit.value_or(UINT64_MAX))
      return kill(offset, death_reason::delivery_limit, open.mapped().bytes);
    if (rules_.slows_returns && returns > limits::quorum_returns_max)
      return paused_.add(offset, {open.mapped().bytes, open.mapped().stored_ms},
                         returns - limits::quorum_returns_max - 1);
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
  found->second.demand = receiver_demand::leave;
  set_consumer(id, false);
  if (auto last = served_.find(~found->second.priority);
      last != served_.end() && last->second == id && served_.size() > 1)
    served_.erase(last);
  receivers_.erase(found);
}

void queue_core::set_consumer(uint64_t id, bool is_consumer) {
  if (is_consumer)
    consumers_.insert(rank_of(id));
  else if (consumers_.erase(rank_of(id)) > 0)
    exclusive_ = 0;
  if (!is_consumer && id == active_)
    active_ = 0;
  check_credit(id);
}

void queue_core::check_credit(uint64_t id) {
  const auto& x = receivers_.at(id);
  rank own{~x.priority, id};
  if (x.demand == receiver_demand::messages && x.held.size() < x.limit
      && (!rules_.has_single_consumer || (id == active_ && !is_yielding_)))
    with_credit_.insert(own);
  else
    with_credit_.erase(own);
  if (x.demand == receiver_demand::one)
    getters_.insert(own);
  else
    getters_.erase(own);
}

uint64_t queue_core::credit_up_to(uint64_t enough) const {
  uint64_t sum = 0;
  for (auto i = with_credit_.begin(); i != with_credit_.end() && sum < enough;
       ++i)
    sum
      += receivers_.at(i->second).limit - receivers_.at(i->second).held.size();
  return std::min(sum, enough);
}

std::vector<queue_delivery> queue_core::take(uint64_t id) {
  auto found = receivers_.find(id);
  if (found == receivers_.end())
    return {};
  auto& x = found->second;
  if (getters_.erase({~x.priority, id}) > 0)
    x.demand = receiver_demand::nothing;
  x.outbox_bytes = 0;
  return std::exchange(x.outbox, {});
}

// -- steps --------------------------------------------------------------------

bool queue_core::has_room() const {
  return line_.unfinished().size() - line_.ready().size()
         < limits::queue_open_max;
}

/// The receivers of the highest priority that has credit take turns.
/// @returns 0 if none of them can take a message now
uint64_t queue_core::next_receiver() const {
  const auto& all = getters_.empty() ? with_credit_ : getters_;
  if (all.empty())
    return 0;
  auto [best, id] = *all.begin();
  if (all.size() == 1)
    return receivers_.at(id).is_outbox_full() ? 0 : id;
  auto last = served_.find(best);
  auto next = all.upper_bound({best, last == served_.end() ? 0 : last->second});
  for (auto left = all.size(); left > 0; --left, ++next) {
    if (next == all.end() || next->first != best)
      next = all.begin();
    if (!receivers_.at(next->second).is_outbox_full())
      return next->second;
  }
  return 0;
}

bool queue_core::hand_out(const message_line::body& x) {
  auto id = next_receiver();
  if (id == 0)
    return false;
  auto& to = receivers_.at(id);
  auto offset = x.event.first_offset.value;
  auto returns = returns_.contains(offset) ? returns_[offset] : 0;
  auto was_seen
    = returns > 0 || (offset < restored_end_ && seen_earlier_.contains(offset));
  to.outbox.push_back({offset, x.event, returns, was_seen});
  to.outbox_bytes += x.event.records().size();
  hold(to, offset);
  if (to.demand == receiver_demand::one)
    to.demand = receiver_demand::nothing;
  ++counts_.delivered;
  line_.end_turn();
  may_resume_ = returns <= limits::quorum_returns_max;
  served_[~to.priority] = id;
  due_.insert(id);
  if (to.demand != receiver_demand::messages || to.held.size() >= to.limit)
    check_credit(id);
  return true;
}

std::optional<int64_t>
queue_core::expiry_of(const message_line::body& x) const {
  auto offset = x.event.first_offset.value;
  auto ttl_ms = std::min(rules_.ttl_at(x.event.stored_at.value),
                         x.expiration_ms.value_or(UINT64_MAX));
  if (ttl_ms == UINT64_MAX
      || (offset < awaited_end_ && offset >= restored_end_
          && !returns_.contains(offset)))
    return {};
  return x.event.stored_at.value + ttl_ms;
}

/// In a classic queue, the oldest consumer becomes active, and stays so.
void queue_core::choose_active() {
  if (!rules_.has_single_consumer || consumers_.empty())
    return;
  auto best = *consumers_.begin();
  auto before = active_;
  if (active_ == 0 && !rules_.has_quorum_order)
    best = std::ranges::min(consumers_, {}, &rank::second);
  is_yielding_ = active_ != 0 && rules_.has_quorum_order
                 && best.first < rank_of(active_).first;
  if (active_ == 0 || (is_yielding_ && receivers_.at(active_).held.empty())) {
    active_ = best.second;
    is_yielding_ = false;
  }
  if (before != 0)
    check_credit(before);
  check_credit(active_);
}

/// A message that a consumer is about to take does not overflow.
bool queue_core::must_drop() const {
  return (rules_.length_max || rules_.bytes_max)
         && rules_.overflow == queue_overflow::drop_head
         && (with_credit_.empty() || line_.ready_count() == 0)
         && is_too_long(0, 0);
}

/// Paused messages are the oldest, so they overflow first.
void queue_core::drop_paused() {
  while (!paused_.all().empty() && must_drop()) {
    auto offset = paused_.all().begin()->first;
    paused_.remove(offset);
    kill(offset, death_reason::maxlen);
  }
}

void queue_core::resume(uint64_t offset) {
  line_.put_back(offset, paused_.remove(offset).bytes);
}

/// A client that polls sets its own pace, so it need not wait.
/// @returns when the next pause ends
std::optional<int64_t> queue_core::end_pauses(int64_t now_ms) {
  drop_paused();
  paused_.set_time(now_ms);
  while (!paused_.all().empty()) {
    auto [due_ms, offset] = *paused_.by_time().begin();
    auto is_idle = line_.ready_count() == 0 || !has_room();
    if (due_ms > now_ms && (!is_idle || getters_.empty()))
      return due_ms;
    if (!std::exchange(may_resume_, false) && !is_idle)
      break;
    resume(offset);
    hand_out_all(now_ms);
  }
  return {};
}

/// @returns when the next message expires
std::optional<int64_t> queue_core::hand_out_all(int64_t now_ms) {
  for (auto head = line_.head(); head && has_room(); head = line_.head()) {
    if (with_credit_.empty())
      awaited_end_ = 0;
    const auto* x = line_.find(*head);
    if (!x)
      break;
    auto expiry_ms = expiry_of(*x);
    if (expiry_ms && holds_expiry_)
      expiry_ms = now_ms + 1'000; // Looks again then.
    auto has_expired = expiry_ms && *expiry_ms <= now_ms;
    drop_paused();
    if (has_expired || must_drop()) {
      auto bytes = line_.take(*head);
      line_.end_turn();
      kill(*head, has_expired ? death_reason::expired : death_reason::maxlen,
           bytes);
    } else if (x->event.empty() || !hand_out(*x)) {
      return expiry_ms;
    }
  }
  return {};
}

std::optional<int64_t> queue_core::step(int64_t now_ms) {
  step_ms_ = now_ms;
  choose_active();
  auto next_ms = hand_out_all(now_ms);
  if (!paused_.all().empty()) {
    auto pause_ms = end_pauses(now_ms);
    next_ms = hand_out_all(now_ms);
    if (pause_ms)
      next_ms = std::min(*pause_ms, next_ms.value_or(INT64_MAX));
  }
  if (!getters_.empty() && line_.ready_count() == 0)
    for (auto [priority, id] : getters_)
      due_.insert(id);
  if (std::exchange(has_lost_, false))
    counts_.lost_ms = now_ms;
  return next_ms;
}

// -- dead letters -------------------------------------------------------------

void queue_core::kill(uint64_t offset, death_reason why,
                      std::optional<uint64_t> bytes) {
  if (rules_.dead_letter_exchange) {
    dying_.emplace(offset, death{why, bytes.value_or(0)});
    dying_bytes_ += bytes.value_or(0);
    sendable_.insert(offset);
    return;
  }
  held_.forget(offset);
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
  for (auto next = sendable_.first(); next; next = sendable_.first(*next + 1)) {
    auto offset = *next;
    const auto* x = line_.find(offset);
    if (!x || x->event.empty() || made.size() >= limits::queue_batch_max
        || bytes >= limits::queue_batch_bytes)
      break;
    bytes += x->event.records().size();
    auto& own = dying_.at(offset);
    dying_bytes_ += x->bytes - std::exchange(own.bytes, x->bytes);
    made.push_back({x->event, own.why});
    burying_.push_back(offset);
  }
  return made;
}

void queue_core::on_dead_lettered(uint64_t unrouted) {
  // Some may have been erased meanwhile.
  std::erase_if(burying_, [this](auto at) { return !dying_.contains(at); });
  unrouted = std::min<uint64_t>(unrouted, burying_.size());
  counts_.dead_lettered += burying_.size() - unrouted;
  counts_.dropped += unrouted;
  if (unrouted > 0) {
    counts_.loss = "a dead letter found no queue with free capacity, or was "
                   "routed in a cycle";
    has_lost_ = true;
  }
  for (auto offset : std::exchange(burying_, {}))
    finish_dead(offset);
}

void queue_core::finish_dead(uint64_t offset) {
  auto own = dying_.extract(offset);
  if (!own)
    return; // It was purged on its way.
  dying_bytes_ -= own.mapped().bytes;
  sendable_.erase(offset);
  held_.forget(offset);
  finish(offset);
}

void queue_core::hold_or_finish_dead() {
  for (auto offset : burying_)
    sendable_.erase(offset);
  std::erase_if(burying_, [this](uint64_t offset) {
    return held_.waits(offset) || !dying_.contains(offset);
  });
  has_changed_ |= held_.take_change();
  on_dead_lettered(0);
}

std::optional<int64_t> queue_core::retry_held(int64_t steady_ms,
                                              uint64_t routes_version) {
  if (!burying_.empty() || dying_.empty())
    return {};
  if (std::exchange(retries_all_, false))
    for (const auto& entry : dying_)
      sendable_.insert(entry.first);
  return held_.retry(steady_ms, routes_version, sendable_);
}

} // namespace eventd::actors
