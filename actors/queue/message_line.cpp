// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/queue/message_line.hpp"

#include <utility>

#include "actors/queue/carried_message.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// A queue with a log keeps so much of its bodies, and one read more.
constexpr uint64_t cached_bodies_bytes = uint64_t{512} << 10;

uint64_t memory_of(const event_batch& x) {
  return x.empty() ? 0 : x.records().size() + message_overhead_bytes;
}

} // namespace

void message_line::restore(const cursor& at, uint64_t start, uint64_t end) {
  auto skip_to = [&](log_offset x) {
    end_ = std::clamp(x.value, std::max(end_, start), end);
  };
  skip_to(at.low);
  for (const auto& done : at.done) {
    grow(std::min(done.first.value, end));
    skip_to(done.end);
  }
  grow(end);
}

void message_line::restore_aside(const cursor& at, uint64_t offset) {
  auto done = std::ranges::upper_bound(
    at.done, offset, {}, [](const auto& x) { return x.end.value; });
  if (offset < at.low.value || offset >= end_ || unfinished_.contains(offset)
      || (done != at.done.end() && done->first.value <= offset))
    return;
  ready_.add(offset, offset + 1);
  unfinished_.add(offset, offset + 1);
}

uint64_t message_line::finished_end() const {
  auto last = unfinished_.ranges().find(end_);
  return last == unfinished_.ranges().end() ? end_ : last->second;
}

cursor message_line::position() const {
  cursor made;
  auto from = made.low = log_offset{unfinished_.first().value_or(end_)};
  for (auto [end, first] : unfinished_.ranges()) {
    if (from.value < first)
      made.done.push_back({from, log_offset{first}});
    from = log_offset{end};
  }
  if (from.value < end_)
    made.done.push_back({from, log_offset{end_}});
  return made;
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
  ready_.add(end_, end);
  unfinished_.add(end_, end);
  end_ = std::max(end_, end);
}

bool message_line::keeps_new() const {
  return !has_log_
         || (memory_ < cached_bodies_bytes
             && ready_.size() <= bodies_.size() + 1);
}

void message_line::load(event_batch event, bool is_new) {
  auto offset = event.first_offset.value;
  auto view = event[0];
  if (unmeasured() == offset) {
    ready_bytes_ += view.data().size();
    measured_ = offset + 1;
  }
  if ((is_new && !keeps_new()) || has_event(offset))
    return;
  memory_ += memory_of(event);
  body made{std::move(event), view.data().size()};
  auto x = envelope::of(view);
  if (!x)
    x = carried_envelope(view);
  if (x)
    made.expiration_ms = parse_number(x->parsed().get(property::expiration));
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

void message_line::make_room() {
  if (memory_ >= cached_bodies_bytes)
    shed();
}

void message_line::shed() {
  if (!has_log_)
    return;
  std::erase_if(bodies_, [head = ready_.first(),
                          oldest = unfinished_.first()](const auto& x) {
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
  ready_.remove(offset, offset + 1);
  const auto* x = find(offset);
  if (offset < measured_ && x)
    ready_bytes_ -= x->bytes;
  else if (offset < measured_)
    measure_again();
  return x ? std::optional{x->bytes} : std::nullopt;
}

void message_line::put_back(uint64_t offset, std::optional<uint64_t> bytes) {
  ready_.add(offset, offset + 1);
  if (offset < measured_ && bytes)
    ready_bytes_ += *bytes;
  else if (offset < measured_)
    measure_again();
}

void message_line::finish(uint64_t offset) {
  unfinished_.remove(offset, offset + 1);
  erase_bodies(offset, offset + 1);
}

void message_line::purge() {
  for (auto [end, first] : ready_.ranges()) {
    unfinished_.remove(first, end);
    erase_bodies(first, end);
  }
  ready_ = {};
  ready_bytes_ = 0;
}

} // namespace eventd::actors
