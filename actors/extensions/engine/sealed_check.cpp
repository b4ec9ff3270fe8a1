// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/engine/sealed_check.hpp"

#include <utility>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/atoms.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

void sealed_check::check(event_batch events, int64_t end_ms, handler then) {
  auto bytes = events.records().size();
  if (!waiting_.empty()
      && (waiting_.size() >= limits::channel_queue_requests_max
          || bytes_ + bytes > limits::channel_queue_bytes_max))
    return then(
      failure{ec::overloaded, "the channel has too many requests waiting"});
  bytes_ += bytes;
  waiting_.push_back({std::move(events), end_ms, std::move(then)});
  if (waiting_.size() == 1)
    ask();
}

void sealed_check::ask() {
  if (waiting_.empty() || std::exchange(is_asking_, true))
    return;
  auto records = std::make_shared<std::string>();
  uint32_t count = 0;
  size_t requests = 0;
  for (const auto& each : waiting_) {
    if (requests > 0
        && records->size() + each.events.records().size()
             > limits::entry_bytes_max)
      break;
    records->append(each.events.records());
    count += static_cast<uint32_t>(each.events.size());
    ++requests;
  }
  self_
    .request(log_, caf::infinite, atom::moved_v,
             event_batch::reopen(records, /*position=*/0, count).value())
    .then(
      [this, count, requests](const std::vector<append_result>& found) {
        if (count > 0 && found.size() != count)
          log_ = nullptr;
        answer(log_ ? requests : waiting_.size(), found);
      },
      [this](const caf::error& why) { fail(from_caf(why)); });
}

sealed_check::request sealed_check::take_first() {
  auto first = std::move(waiting_.front());
  waiting_.pop_front();
  bytes_ -= first.events.records().size();
  return first;
}

void sealed_check::answer(size_t requests,
                          std::span<const append_result> found) {
  for (; requests > 0; --requests) {
    auto first = take_first();
    auto own = found.first(log_ ? first.events.size() : 0);
    found = found.subspan(own.size());
    first.then(own);
  }
  is_asking_ = false;
  ask();
}

/// Nothing has been stored, so the caller may try again.
void sealed_check::fail(const failure& why) {
  is_asking_ = false;
  while (!waiting_.empty() && waiting_.front().end_ms <= clock_ms(&self_))
    take_first().then(failure{
      ec::not_ready,
      "the log from before the channel's move does not answer: " + why.detail});
  if (!waiting_.empty())
    ask_later_();
}

} // namespace eventd::actors
