// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/subscription_filter.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "actors/channel/event_hasher.hpp"
#include "actors/channel/event_index.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// How many events one read may scan beyond what the window asks for. It is
/// limited because other actors wait for the thread.
constexpr uint32_t scan_events_max = 4'096;

/// Returns the first events of a read, up to the one that reaches `bytes_max`.
read_result first_bytes_of(read_result read, uint64_t bytes_max) {
  uint64_t bytes = 0;
  for (auto batch = read.batches.begin(); batch != read.batches.end(); ++batch)
    for (size_t i = 0; i < batch->size(); ++i) {
      bytes += (*batch)[i].record().size();
      if (bytes < bytes_max)
        continue;
      *batch = batch->slice(0, i + 1);
      read.next = batch->end_offset();
      read.batches.erase(batch + 1, read.batches.end());
      return read;
    }
  return read;
}

/// Also moves the window past the holes before, between and after the batches.
void take_every_event(log_offset from, const read_result& read,
                      delivery_window& window, event_buffer& buffer) {
  std::vector<uint64_t> keys;
  for (const auto& batch : read.batches) {
    window.pass(std::exchange(from, batch.end_offset()), batch.first_offset);
    keys.assign(batch.size(), 0);
    if (window.has_keys())
      for (size_t i = 0; i < batch.size(); ++i)
        keys[i] = window.key_of(batch[i]);
    if (window.offer(batch.first_offset, keys))
      buffer.add(batch, window.low(), window.frontier());
  }
  window.pass(from, read.next);
}

} // namespace

void subscription_filter::configure(
  const std::shared_ptr<const event_filter>& filter) {
  if (filter == filter_)
    return;
  auto before = std::exchange(filter_, filter);
  if (before && filter && *before == *filter)
    return;
  paced_ = paced_filter{filter_ ? *filter_ : event_filter{}};
  interest_ = filter_ ? interest_of(*filter_) : nullptr;
  lookup_ = filter_ ? lookup_of(*filter_, /*counts_errors=*/true) : nullptr;
  missed_ = 0;
  counted_end_ = {};
}

read_request
subscription_filter::request_for(const delivery_window::read_plan& plan,
                                 uint64_t portion) const {
  return {plan.from, plan.events_max + std::min(2 * missed_, scan_events_max),
          missed_ > 0 ? limits::entry_bytes_max : portion, interest_, lookup_};
}

void subscription_filter::add_figures(subscription_status& status) const {
  status.filter_passed = passed_;
  status.filter_rejected = rejected_;
  status.filter_errors = errors_;
  status.filter_error = last_error_;
  if (errors_ > 0)
    return;
  status.filter_error = paced_.names().problem();
  // A replay ends, so it is incomplete as a read would be.
  if (!counts_all_errors_ && !status.filter_error.empty())
    status.filter_errors = paced_.names().misses;
}

bool subscription_filter::seems_misspelt() const {
  const auto& names = paced_.names();
  return passed_ == 0 && names.misses >= live_misses_min
         && !names.absent().empty();
}

void subscription_filter::on_erased(const storage::erased_set& erased,
                                    cursor_history& history) {
  erased_ = erased;
  std::string_view text{last_error_}; // "offset N: why"
  take_word(text, ' ');
  if (auto offset = parse_number(take_word(text, ':'));
      offset && erased.contains(log_offset{*offset}))
    history.filter_error = last_error_
      = "offset " + std::to_string(*offset) + ": the event was erased since";
}

/// The index of the channel has rejected the events that it did not return.
void subscription_filter::count_unread(log_offset end) {
  if (end <= counted_end_)
    return;
  rejected_
    += has_holes ? 0 : end - counted_end_ - erased_.count({counted_end_, end});
  counted_end_ = end;
}

void subscription_filter::count(filter_verdict verdict, const event_view& event,
                                log_offset offset) {
  count_unread(offset);
  if (offset >= counted_end_) {
    counted_end_ = offset + 1;
    if (verdict == filter_verdict::error
        && (counts_all_errors_ || !filter_->rules_out(event))) {
      ++errors_;
      last_error_ = paced_.problem(event, offset);
    } else {
      ++(verdict == filter_verdict::match ? passed_ : rejected_);
    }
  }
}

std::optional<filter_job>
subscription_filter::take(const delivery_window::read_plan& plan,
                          const read_result& read, delivery_window& window,
                          event_buffer& buffer) {
  if (!filter_) {
    // Memory may have become short since the read began.
    if (buffer.saves_memory())
      take_every_event(plan.from, first_bytes_of(read, buffer.portion()),
                       window, buffer);
    else
      take_every_event(plan.from, read, window, buffer);
    return std::nullopt;
  }
  paced_.begin_turn();
  counted_end_ = std::max(counted_end_, plan.from);
  auto unwanted_from = plan.from;
  uint32_t taken = 0;
  uint64_t bytes = 0;
  missed_ = 0;
  for (const auto& batch : read.batches) {
    for (size_t i
         = std::max(plan.from, batch.first_offset) - batch.first_offset;
         i < batch.size(); ++i) {
      auto event = batch[i];
      auto offset = batch.first_offset + i;
      auto verdict = paced_.verdict(event, offset);
      if (!verdict) {
        count_unread(offset);
        window.pass(unwanted_from, offset);
        return paced_.job_for(read.batches, offset);
      }
      count(*verdict, event, offset);
      if (*verdict != filter_verdict::match) {
        ++missed_;
        continue;
      }
      if (window.offer_after(unwanted_from, offset, window.key_of(event)))
        buffer.add(without_entry(batch.slice(i, i + 1)), window.low());
      unwanted_from = offset + 1;
      bytes += event.record().size();
      if (++taken >= plan.events_max || bytes >= buffer.portion())
        return std::nullopt;
    }
  }
  count_unread(read.next);
  window.pass(unwanted_from, read.next);
  return std::nullopt;
}

} // namespace eventd::actors
