// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/held_messages.hpp"

#include <algorithm>
#include <utility>

namespace eventd::actors {

namespace {

bool has_dead_letter_topic(const pulled_message& x) {
  return x.attempt > 0 && x.attempt <= held_messages::attempts_max;
}

} // namespace

void held_messages::set_deadline(uint64_t seconds) {
  if (seconds > 0)
    deadline_ms_
      = static_cast<int64_t>(std::min<uint64_t>(seconds, 600)) * 1'000;
}

void held_messages::take(std::vector<pulled_message> all, size_t bytes) {
  count_ = all.size();
  bytes_ = bytes;
  given_back_ = 0;
  pulled_ms_.reset();
  is_late_ = false;
  for (auto& message : all) {
    if (!message.problem.empty())
      refuse(message);
    else if (sent_.comes_again(message))
      to_acknowledge_.push_back(std::move(message.ack_id));
    else
      waiting_.push_back(std::move(message));
  }
}

void held_messages::refuse(pulled_message& message) {
  if (message.ack_id.empty())
    return;
  auto goes_back = has_dead_letter_topic(message);
  given_back_ += goes_back ? 1U : 0U;
  (goes_back ? to_give_back_ : to_acknowledge_)
    .push_back(std::exchange(message.ack_id, {}));
}

/// SOURCE gets the marks before the sink answers. If they named a refused
/// message, a restarted reader would acknowledge it and never dead-letter it.
bool held_messages::is_marked_later(const pulled_message& message) const {
  return !sink_is_log_ && has_dead_letter_topic(message);
}

bool held_messages::settle(uint64_t ticket, bool has_arrived) {
  auto& message = emitted_.at(ticket);
  if (has_arrived && is_marked_later(message)) {
    sent_.add(message);
    must_mark_ = true;
    unmarked_.push_back({{.digest = message.event.digest}, true});
  }
  if (has_arrived || !has_dead_letter_topic(message))
    return true;
  refuse(message);
  sent_.remove(message.event.id);
  must_mark_ = must_mark_ || sink_is_log_;
  return false;
}

source_marks held_messages::leave(uint64_t ticket) {
  auto& message = emitted_.at(ticket);
  message.ack_id.clear();
  ++given_back_;
  sent_.remove(message.event.id);
  return sent_.marks();
}

std::optional<pull_receipt> held_messages::receipt(int64_t now_ms) {
  if (!pulled_ms_)
    pulled_ms_ = extended_ms_ = now_ms;
  // Pub/Sub answers a late acknowledgement like any other.
  is_late_ = is_late_ || now_ms - extended_ms_ > deadline_ms_ * 3 / 4;
  for (auto& x : std::exchange(emitted_, {}))
    if (!x.ack_id.empty())
      to_acknowledge_.push_back(std::move(x.ack_id));
  if (must_mark_)
    return {};
  unmarked_.clear();
  if (!to_acknowledge_.empty())
    return pull_receipt{std::exchange(to_acknowledge_, {})};
  if (!to_give_back_.empty())
    return pull_receipt{std::exchange(to_give_back_, {}), 0};
  if (waiting_.empty() || now_ms - extended_ms_ < deadline_ms_ / 4)
    return {};
  extended_ms_ = now_ms;
  pull_receipt extension{{}, deadline_ms_ / 1'000};
  for (const auto& x : waiting_)
    extension.ack_ids.push_back(x.ack_id);
  return extension;
}

void held_messages::end_receipt(bool has_arrived) {
  is_late_ = is_late_ || !has_arrived;
  sent_.end_acknowledgement(!is_late_);
}

std::optional<emit_events> held_messages::emit(int64_t now_ms) {
  if (std::exchange(must_mark_, false))
    return emit_events{{}, sent_.marks()};
  if (waiting_.empty())
    return {};
  emit_events portion;
  size_t bytes = 0;
  sent_.forget_old(now_ms);
  while (!waiting_.empty() && portion.events.size() < emitted_events_max) {
    auto& next = waiting_.front();
    bytes += next.event.data.size();
    if (bytes > emitted_bytes_max && !portion.events.empty())
      break;
    if (!is_marked_later(next))
      sent_.add(next);
    portion.events.push_back(
      std::exchange(next.event, {next.event.id, {}, {}}));
    portion.events.back().ticket = emitted_.size();
    portion.events.back().origin_keeps = has_dead_letter_topic(next);
    next.event.digest = portion.events.back().digest;
    emitted_.push_back(std::move(next));
    waiting_.pop_front();
  }
  portion.marks = sent_.marks();
  return portion;
}

size_t held_messages::pull_size(int64_t now_ms) {
  auto count = std::exchange(count_, 0);
  if (auto bytes = std::exchange(bytes_, 0); count == 0) {
    if (bytes > pulled_bytes_max)
      pull_size_ = 1;
  } else {
    auto took_ms = static_cast<size_t>(
      std::max<int64_t>(now_ms - pulled_ms_.value_or(now_ms), 1));
    // Rounded up, because the sink may take several as fast as one.
    auto by_time
      = (count * static_cast<size_t>(deadline_ms_ / 2) + took_ms - 1) / took_ms;
    auto by_size = count * (pulled_bytes_max / 4) / std::max<size_t>(bytes, 1);
    pull_size_ = std::clamp<size_t>(
      std::min({by_time, by_size, std::max(pull_size_, 2 * count)}), 1,
      pulled_messages_max);
  }
  return pull_size_;
}

} // namespace eventd::actors
