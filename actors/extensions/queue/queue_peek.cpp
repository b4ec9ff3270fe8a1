// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/queue_peek.hpp"

namespace eventd::actors {

namespace {

/// The reads that look for the next messages of a queue with priorities. After
/// them, the answer is shorter.
constexpr uint64_t peek_searches_max = 64;

/// A claim ends by itself after this long, because its node may have failed.
constexpr int64_t peek_claim_ms = 30'000;

} // namespace

void queue_peek::start() {
  // The answer to an earlier try may have been lost.
  if (request_.sync.id != 0)
    inspector_.release(request_.sync.id);
  // Any message may be large, so a namespace has two peeks at a time.
  queue_.acquire(queue_.hub().queue_reads,
                 {queue_.hub().in_transit_bytes_max / 2,
                  "peek " + queue_.target_->namespace_name},
                 [self = shared_from_this()](permit_ptr permit) {
                   self->permit_ = std::move(permit);
                   self->select();
                 });
}

void queue_peek::read(uint64_t from, uint32_t count,
                      void (queue_peek::*then)()) {
  ++reads_;
  queue_.ask<read_result>(
    queue_.log_,
    [self = shared_from_this(), from, then](result<read_result> x) {
      self->last_from_ = from;
      self->last_read_ = std::move(x);
      std::invoke(then, *self);
    },
    atom::read_v,
    read_request{log_offset{from}, count, limits::read_ahead_bytes_max});
}

void queue_peek::select() {
  if (!last_read_)
    return queue_.answer(ticket_, last_read_.error());
  if (reads_ > 0)
    core_.load(last_from_, *last_read_);
  std::optional<uint64_t> unread;
  wanted_ = inspector_.select(request_.peek, unread);
  if (unread && reads_ < peek_searches_max)
    return read(*unread, limits::read_ahead_events_max, &queue_peek::select);
  may_have_more_ = unread || !wanted_.empty();
  reads_ = 0;
  collect();
}

std::optional<event_batch> queue_peek::find(uint64_t offset) const {
  if (core_.line().has_event(offset))
    return core_.line().find(offset)->event;
  if (auto own = spilled_.all().find(offset); own != spilled_.all().end())
    return own->second;
  if (!last_read_)
    return {};
  for (const auto& batch : last_read_->batches)
    if (auto i = offset - batch.first_offset.value; i < batch.size()) {
      auto event = batch.slice(i, i + 1);
      if (2 * event.records().size() >= batch.buffer()->size())
        return event;
      return own_copy(event);
    }
  return {};
}

void queue_peek::collect() {
  for (; next_ < wanted_.size() && bytes_ < limits::peek_bytes;
       ++next_, reads_ = 0) {
    auto offset = wanted_[next_];
    if (core_.state_of(offset) == message_state::done
        || (last_read_
            && last_read_->erased.offsets.contains(log_offset{offset})))
      continue;
    if (auto event = find(offset)) {
      bytes_ += event->records().size();
      found_.push_back(std::move(*event));
    } else if (reads_ < 2 && queue_.has_log()) {
      // The first read may have failed for damage behind this message.
      auto count = reads_ == 0 ? wanted_.size() - next_ : 1;
      return read(offset, static_cast<uint32_t>(count), &queue_peek::collect);
    } else if (!last_read_ && found_.empty()) {
      return queue_.answer(ticket_, last_read_.error());
    } else {
      break;
    }
  }
  finish();
}

void queue_peek::finish() {
  queue_answer answer{.count = core_.ready(),
                      .end = core_.line().end(),
                      .may_have_more = may_have_more_};
  std::vector<uint64_t> ready;
  for (const auto& event : found_) {
    auto message = inspector_.describe(event);
    if (message.state == message_state::ready)
      ready.push_back(message.delivery.offset);
    if (message.state != message_state::done)
      answer.messages.push_back(std::move(message));
  }
  if (auto id = request_.sync.id; id != 0 && !ready.empty()) {
    for (const auto& event : found_)
      inspector_.note_size(event);
    inspector_.claim(id, ready);
    queue_.after(peek_claim_ms,
                 [own = inspector_, id]() mutable { own.release(id); });
  }
  if (request_.peek.only)
    answer.reports.emplace_back().receivers
      = inspector_.holder_of(*request_.peek.only);
  queue_.answer(ticket_, std::move(answer));
}

} // namespace eventd::actors
