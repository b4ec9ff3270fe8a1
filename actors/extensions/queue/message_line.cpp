// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/message_line.hpp"

#include <utility>

#include "actors/extensions/queue/carried_message.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// A queue with a log keeps so much of its bodies, and one read more.
constexpr uint64_t cached_bodies_bytes = uint64_t{512} << 10;

uint64_t memory_of(const event_batch& x) {
  return x.empty() ? 0 : x.records().size() + message_overhead_bytes;
}

} // namespace

message_line::message_line(bool has_log, transient_bodies::account* account,
                           const queue_rules& rules, size_t ranges_max)
  : has_log_(has_log), account_(account) {
  if (rules.priority_max > 0 || rules.has_quorum_order)
    levels_.emplace(rules, has_log ? ranges_max : SIZE_MAX);
}

void message_line::restore(const cursor& at, uint64_t start, uint64_t end,
                           const std::map<uint64_t, event_batch>& spilled) {
  auto from = std::max(start, at.low.value);
  for (const auto& done : at.done) {
    unfinished_.add(from, std::min(done.first.value, end));
    from = std::max(from, done.end.value);
  }
  unfinished_.add(from, end);
  sort_until_ = end_ = end;
  for (const auto& [offset, event] : spilled)
    restore_spilled(at, offset);
  if (levels_)
    unfinished_ = levels_->restore(at.levels, unfinished_, start, end);
  ready_ = unfinished_;
}

void message_line::restore_spilled(const cursor& at, uint64_t offset) {
  auto done = std::ranges::upper_bound(
    at.done, offset, {}, [](const auto& x) { return x.end.value; });
  if (offset < at.low.value || offset >= end_ || unfinished_.contains(offset)
      || (done != at.done.end() && done->first.value <= offset))
    return;
  unfinished_.add(offset, offset + 1);
}

uint64_t message_line::finished_end() const {
  auto end = levels_ ? levels_->sorted_end() : end_;
  auto last = unfinished_.ranges().find(end);
  return last == unfinished_.ranges().end() ? end : last->first;
}

cursor message_line::position() const {
  cursor made;
  auto unlisted = first_unlisted();
  auto from = made.low = log_offset{oldest().value_or(end_)};
  for (auto [end, first] : unfinished_.ranges()) {
    if (first >= unlisted)
      break;
    if (from.value < first)
      made.done.push_back({from, log_offset{first}});
    from = log_offset{end};
  }
  if (from.value < unlisted)
    made.done.push_back({from, log_offset{unlisted}});
  if (levels_)
    made.levels = levels_->encode();
  return made;
}

std::optional<uint64_t> message_line::oldest() const {
  auto first = std::min(unfinished_.first().value_or(end_), first_unlisted());
  return first < end_ ? std::optional{first} : std::nullopt;
}

bool message_line::is_ready(uint64_t offset,
                            std::optional<uint8_t> priority) const {
  return ready_.contains(offset)
         || (levels_ && offset < end_ && !unfinished_.contains(offset)
             && levels_->is_unlisted(offset, priority));
}

std::optional<uint64_t> message_line::unlisted_head() const {
  auto next = levels_ ? levels_->head() : std::nullopt;
  return next && !next->is_listed ? std::optional{next->offset} : std::nullopt;
}

std::optional<uint64_t> message_line::listed_head() const {
  if (!levels_ || levels_->sorted_end() < sort_until_)
    return {};
  auto next = levels_->head();
  return next && next->is_listed ? std::optional{next->offset} : std::nullopt;
}

std::optional<uint64_t>
message_line::next_read(std::optional<uint64_t> other) const {
  if (!levels_)
    return other;

  auto unsorted = levels_->first_claim().value_or(levels_->sorted_end());
  return unsorted < end_ && (sorts_next_ || !other) ? unsorted : other;
}

const message_line::body* message_line::find(uint64_t offset) const {
  auto found = bodies_.find(offset);
  return found == bodies_.end() ? nullptr : &found->second;
}

bool message_line::has_event(uint64_t offset) const {
  const auto* x = find(offset);
  return x != nullptr && !x->event.empty();
}

void message_line::grow(uint64_t end) {
  if (!levels_) {
    ready_.add(end_, end);
    unfinished_.add(end_, end);
  }
  end_ = std::max(end_, end);
}

bool message_line::keeps_new() const {
  return !has_log_
         || (memory_ < cached_bodies_bytes
             && ready_.size() <= bodies_.size() + 1);
}

void message_line::measure(uint64_t offset, const event_view& event) {
  if (unmeasured() != offset)
    return;
  ready_bytes_ += event.data().size();
  measured_ = offset + 1;
}

void message_line::load(event_batch event, bool is_new) {
  auto offset = event.first_offset.value;
  auto view = event[0];
  measure(offset, view);
  if ((is_new && !keeps_new()) || has_event(offset))
    return;
  memory_ += memory_of(event);
  body made{std::move(event), view.data().size()};
  made.expiration_ms
    = parse_number(stored_property(view, property::expiration));
  if (account_)
    account_->add(made.event);
  bodies_.insert_or_assign(bodies_.end(), offset, std::move(made));
}

void message_line::erase_bodies(uint64_t begin, uint64_t end) {
  for (auto i = bodies_.lower_bound(begin);
       i != bodies_.end() && i->first < end; i = bodies_.erase(i)) {
    memory_ -= memory_of(i->second.event);
    if (account_)
      account_->remove(i->second.event);
  }
}

void message_line::sort(const event_batch& events, size_t index,
                        std::optional<uint8_t> reader) {
  auto offset = events.first_offset.value + index;
  if (!levels_ || offset >= end_ || !levels_->sort(events, index, reader))
    return;
  unfinished_.add(offset, offset + 1);
  add_ready(offset, offset < measured_ ? events[index].data().size() : 0);
}

void message_line::load_ready(uint64_t from,
                              const std::vector<event_batch>& batches,
                              uint64_t next) {
  if (memory_ >= cached_bodies_bytes)
    evict_bodies();
  sorts_next_ = !sorts_next_;
  auto unlisted = first_unlisted();
  auto reader = levels_ ? levels_->reader_at(from) : uint8_t{0};
  auto hole = from;
  auto skip_hole = [&](uint64_t end) {
    if (levels_ && hole < std::min(end, end_))
      levels_->skip(hole, std::min(end, end_));
  };
  for (const auto& batch : batches) {
    skip_hole(batch.first_offset.value);
    hole = batch.end_offset().value;
    for (size_t i = 0; i < batch.size(); ++i) {
      auto offset = batch.first_offset.value + i;
      if (offset >= unlisted)
        sort(batch, i, reader);
      if (!ready_.contains(offset))
        continue;
      if (!levels_ || !levels_->is_mixed())
        load(batch.slice(i, i + 1), false);
      else if (offset == from || levels_->is_ready_in(reader, offset))
        load(own_copy(batch.slice(i, i + 1)), false);
      else
        measure(offset, batch[i]);
    }
  }
  skip_hole(next);
}

void message_line::evict_bodies() {
  if (!has_log_)
    return;
  std::erase_if(bodies_,
                [head = head(), oldest = unfinished_.first()](const auto& x) {
                  return x.first != head && x.first != oldest;
                });
  for (auto& [offset, x] : bodies_) {
    auto whole = std::exchange(x.event, {});
    x.event.first_offset = whole.first_offset;
    x.event.stored_at = whole.stored_at;
  }
  memory_ = 0;
}

void message_line::forget_body(uint64_t offset) {
  if (has_log_)
    erase_bodies(offset, offset + 1);
}

std::optional<uint64_t> message_line::take(uint64_t offset) {
  if (levels_ && !ready_.contains(offset)) {
    levels_->claim(offset);
    unfinished_.add(offset, offset + 1);
    return {};
  }
  if (levels_)
    levels_->take(offset);
  ready_.remove(offset, offset + 1);
  const auto* x = find(offset);
  if (offset < measured_ && x)
    ready_bytes_ -= x->bytes;
  else if (offset < measured_)
    measure_again();
  return x ? std::optional{x->bytes} : std::nullopt;
}

void message_line::put_back(uint64_t offset, std::optional<uint64_t> bytes) {
  if (!levels_ || levels_->put_back(offset))
    add_ready(offset, bytes);
  else
    unfinished_.remove(offset, offset + 1); // Its tail still has it.
}

void message_line::add_ready(uint64_t offset, std::optional<uint64_t> bytes) {
  ready_.add(offset, offset + 1);
  if (offset < measured_ && bytes)
    ready_bytes_ += *bytes;
  else if (offset < measured_)
    measure_again();
}

void message_line::finish(uint64_t offset) {
  if (levels_)
    levels_->finish(offset);
  unfinished_.remove(offset, offset + 1);
  erase_bodies(offset, offset + 1);
}

void message_line::purge() {
  for (auto [end, first] : ready_.ranges()) {
    unfinished_.remove(first, end);
    erase_bodies(first, end);
  }
  if (levels_)
    levels_->purge(end_);
  ready_ = {};
  ready_bytes_ = 0;
}

} // namespace eventd::actors
