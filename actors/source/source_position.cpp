// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source_position.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/source/event_text.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

/// Returns the string after the last mark. Older versions write none, and
/// ignore it as a name that lacks its value.
std::optional<std::string_view> trailer_of(std::string_view marks) {
  storage::byte_reader in{marks};
  while (in.ok() && !in.at_end()) {
    auto name = in.string();
    if (in.at_end())
      return name;
    in.string();
  }
  return {};
}

} // namespace

std::string parked_mark(uint64_t step, uint16_t index) {
  auto number = step << 16U | index;
  std::string name(1, '\0');
  for (auto shift = 56; shift >= 0; shift -= 8)
    name += static_cast<char>(number >> shift);
  return name;
}

std::string failed_mark(uint64_t offset) {
  // No batch has so many events that a parked one could get this index.
  return parked_mark(offset, UINT16_MAX);
}

bool is_failed_mark(std::string_view name) {
  return name.starts_with('\0') && name.ends_with("\xff\xff");
}

std::string changes_row(std::string_view uid) {
  return "changes/" + std::string{uid};
}

source_position::source_position(std::string_view whole)
  : whole_bytes_(whole.size()) {
  storage::byte_reader in{whole};
  sink_.channel = in.string();
  sink_.epoch = incarnation{in.varint()};
  sink_.at = log_offset{in.varint()};
  apply(marks_of(in.rest()));
  auto trailer = trailer_of(in.rest());
  needs_whole_ = !trailer;
  has_old_form_ = !trailer && !whole.empty();
  storage::byte_reader more{trailer.value_or("")};
  step_ = whole_step_ = more.varint();
  generation_ = more.varint();
  sink_.shard = shard_id{more.varint()};
  sink_.is_claimed = more.varint() != 0;
  storage::byte_reader events{more.string()};
  while (events.ok() && !events.at_end())
    delivered_.push_back(events.fixed<uint64_t>());
}

source_marks& source_position::marks_with(std::string_view name) {
  return name.starts_with('\0') ? parked_ : marks_;
}

void source_position::apply(const source_marks& update) {
  for (const auto& [name, value] : update) {
    if (is_failed_mark(name)) {
      auto old = mark_value(parked_, name);
      failed_ = failed_ + (value.empty() ? 0 : 1) - (old.empty() ? 0 : 1);
      failed_bytes_ = failed_bytes_ + value.size() - old.size();
    }
    if (value.empty())
      marks_with(name).erase(name);
    else
      marks_with(name).insert_or_assign(name, value);
  }
}

std::string source_position::whole() const {
  std::string events;
  for (auto x : delivered_)
    storage::put_fixed(events, x);
  std::string trailer;
  storage::put_varint(trailer, step_);
  storage::put_varint(trailer, generation_);
  storage::put_varint(trailer, sink_.shard.value);
  storage::put_varint(trailer, sink_.is_claimed ? 1 : 0);
  storage::put_string(trailer, events);
  std::string out;
  storage::put_string(out, sink_.channel);
  storage::put_varint(out, sink_.epoch.value);
  storage::put_varint(out, sink_.at.value);
  out += to_text(marks_);
  out += to_text(parked_);
  storage::put_string(out, trailer);
  return out;
}

void source_position::catch_up(std::string_view changes) {
  if (changes.empty())
    return;
  if (auto trailer = trailer_of(changes)) {
    storage::byte_reader in{*trailer};
    auto step = in.varint();
    auto since = in.varint();
    if (step <= step_)
      return;
    auto known = std::exchange(step_, step);
    if (has_old_form_)
      return; // The changes predate a downgrade, so only their step counts.
    last_batch_ = in.varint();
    has_gap_ = has_gap_ || since > known;
  }
  apply(marks_of(changes));
  needs_whole_ = true;
}

void source_position::move_to(sink_place sink, uint64_t generation) {
  needs_whole_ = needs_whole_ || generation != generation_
                 || sink.channel != sink_.channel || sink.epoch != sink_.epoch
                 || sink.is_claimed != sink_.is_claimed
                 || (!sink.is_claimed && sink.at != sink_.at);
  sink_ = std::move(sink);
  generation_ = generation;
}

std::string source_position::changes_with(const source_marks& update,
                                          uint64_t batch) {
  return changes(update, step_ + 1, batch);
}

std::string source_position::changes(source_marks all, uint64_t step,
                                     uint64_t batch) {
  for (const auto& entry : changed_) {
    const auto& marks = marks_with(entry.first);
    auto now = marks.find(entry.first);
    all.try_emplace(entry.first, now == marks.end() ? "" : now->second);
  }
  std::string trailer;
  storage::put_varint(trailer, step);
  storage::put_varint(trailer, whole_step_);
  storage::put_varint(trailer, batch);
  auto out = to_text(all);
  storage::put_string(out, trailer);
  changes_bytes_ += out.size();
  return out;
}

void source_position::advance(const source_marks& update) {
  ++step_;
  apply(update);
  for (const auto& entry : update)
    changed_.insert_or_assign(entry.first, step_);
}

void source_position::remember(const std::vector<uint64_t>& events) {
  forget(events);
  delivered_.insert(delivered_.end(), events.begin(), events.end());
  if (delivered_.size() > delivered_max)
    delivered_.erase(delivered_.begin(), delivered_.end() - delivered_max);
  is_whole_due_ = is_whole_due_ || !events.empty();
}

bool source_position::remembers(uint64_t event) const {
  return std::ranges::find(delivered_, event) != delivered_.end();
}

void source_position::forget(const std::vector<uint64_t>& events) {
  std::erase_if(delivered_, [&events](uint64_t x) {
    return std::ranges::find(events, x) != events.end();
  });
}

bool source_position::forget_one(uint64_t event) {
  auto found = std::ranges::find(delivered_, event);
  if (found == delivered_.end())
    return false;
  delivered_.erase(found);
  is_whole_due_ = true;
  return true;
}

void source_position::forget_all() {
  is_whole_due_ = is_whole_due_ || remembers_any();
  delivered_.clear();
}

source_position::write source_position::next_write(bool allows_changes) {
  if (std::exchange(is_whole_due_, false))
    needs_whole_ = true;
  if (allows_changes && !needs_whole_ && is_large()
      && changes_bytes_ < whole_bytes_)
    return {false, step_, changes(/*all=*/{}, step_, /*batch=*/0)};
  write next{true, step_, whole()};
  whole_bytes_ = next.text.size();
  return next;
}

void source_position::stored(uint64_t step) {
  needs_whole_ = false;
  whole_step_ = step;
  changes_bytes_ = 0;
  std::erase_if(changed_, [step](const auto& x) { return x.second <= step; });
}

} // namespace eventd::actors
