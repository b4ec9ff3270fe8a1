// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a queue tells of itself.

#include "actors/queue/queue_status.hpp"

#include "actors/queue/queue_core.hpp"
#include "actors/text/utf8.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// A message that merely waits for its turn or its ack is news after this long.
/// A loss is news for as long.
constexpr int64_t queue_news_ms = 60'000;

std::string_view queue_in_a_word(const queue_report& x, int64_t now_ms) {
  static const std::map<std::string_view, std::string_view> stuck{
    {"NoConsumers", "No consumers"},
    {"TooManyOpen", "Too many unacked"},
    {"DeadLetterFails", "Dead letters wait"},
    {"PublishFails", "Publishers wait"},
    {"Damaged", "Damaged"},
    {"Unavailable", "Unavailable"}};
  if (auto found = stuck.find(x.reason); found != stuck.end())
    return found->second;
  if (x.lost_ms > 0 && now_ms - x.lost_ms < queue_news_ms)
    return "Dropping messages";
  if (x.since_ms > 0 && now_ms - x.since_ms >= queue_news_ms)
    return x.reason == "Unacknowledged" ? "Waiting for an ack" : "Behind";
  return "OK";
}

json::object oldest_of(const queue_report& x) {
  json::object made{{"offset", x.offset}};
  if (x.since_ms > 0)
    made["since"] = format_time(x.since_ms);
  made["reason"] = x.reason;
  made["message"] = readable(x.message);
  return made;
}

} // namespace

message_state queue_core::state_of(uint64_t offset) const {
  if (offset >= line_.end() || line_.ready().contains(offset))
    return message_state::ready;
  if (!line_.unfinished().contains(offset))
    return message_state::done;
  return dying_.contains(offset) ? message_state::dying : message_state::open;
}

queue_report queue_core::report() const {
  auto made = counts_;
  made.ready = line_.ready().size();
  made.open = line_.unfinished().size() - made.ready - dying_.size();
  made.consumers = consumers_.size();
  auto oldest = line_.unfinished().first();
  if (!oldest)
    return made;
  made.offset = *oldest;
  if (const auto* body = line_.find(*oldest))
    made.since_ms = static_cast<int64_t>(body->event.stored_at.value);
  for (const auto& [id, x] : receivers_)
    if (auto open = x.held.find(*oldest); open != x.held.end())
      made.since_ms = open->second.stored_ms;
  auto say = [&](const char* reason, const char* message) {
    made.reason = reason;
    made.message = message;
    return made;
  };
  if (!has_room())
    return say("TooManyOpen", "too many deliveries are not acknowledged");
  if (state_of(*oldest) == message_state::dying)
    return say("DeadLettering", "it is on its way to the dead letter exchange");
  if (state_of(*oldest) == message_state::open)
    return say("Unacknowledged",
               "a client has it, and has not acknowledged it");
  if (consumers_.empty())
    return say("NoConsumers", "the queue has no consumer");
  if (with_credit_.empty())
    return say("ConsumersBusy",
               "all consumers have reached their prefetch, or read slowly");
  return say("InLine", "it is next");
}

json::object queue_figures(const result<queue_report>& own,
                           const queue_report* exchange, int64_t now_ms) {
  if (!own)
    return {{"delivery", "Unavailable"},
            {"lastError", readable(own.error().detail)}};
  const auto& x = *own;
  json::object made{{"messages", x.ready},
                    {"unacknowledged", x.open},
                    {"consumers", x.consumers},
                    {"delivered", x.delivered},
                    {"acknowledged", x.acked},
                    {"requeued", x.requeued},
                    {"deadLettered", x.dead_lettered},
                    {"dropped", x.dropped},
                    {"refused", x.refused},
                    {"delivery", queue_in_a_word(x, now_ms)}};
  if (!x.reason.empty())
    made["oldestWaiting"] = oldest_of(x);
  if (x.lost_ms > 0)
    made["lastLoss"] = json::object{{"at", format_time(x.lost_ms)},
                                    {"message", readable(x.loss)}};
  if (exchange && !exchange->reason.empty()) {
    made["delivery"] = exchange->reason == "PublishFails" ? "Publishers wait"
                                                          : "Exchange is stuck";
    made["oldestUnrouted"] = oldest_of(*exchange);
  }
  return made;
}

} // namespace eventd::actors
