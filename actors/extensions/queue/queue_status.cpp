// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a queue tells of itself.

#include "actors/extensions/queue/queue_status.hpp"

#include "actors/base/text/utf8.hpp"
#include "actors/extensions/queue/queue_core.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// A message that merely waits for its turn or its ack is reported after this
/// long. A loss is reported for as long.
constexpr int64_t queue_update_ms = 60'000;

std::string_view queue_in_a_word(const queue_report& x, int64_t now_ms) {
  static const std::map<std::string_view, std::string_view> stuck{
    {"NoConsumers", "No consumers"},
    {"TooManyOpen", "Too many unacked"},
    {"DeadLetterFails", "Dead letters wait"},
    {"PublishFails", "Publishers wait"},
    {"KeepsReturning", "Messages keep returning"},
    {"Damaged", "Damaged"},
    {"Unavailable", "Unavailable"}};
  if (auto found = stuck.find(x.reason); found != stuck.end())
    return found->second;
  if (x.paused > 0)
    return stuck.at("KeepsReturning");
  if (x.lost_ms > 0 && now_ms - x.lost_ms < queue_update_ms)
    return "Dropping messages";
  if (x.since_ms > 0 && now_ms - x.since_ms >= queue_update_ms)
    return x.reason == "Unacknowledged" ? "Waiting for an ack" : "Behind";
  return "OK";
}

json::object oldest_of(const queue_report& x) {
  json::object made{{"offset", x.offset}};
  if (x.since_ms > 0)
    made["since"] = format_time(x.since_ms);
  made["reason"] = x.reason;
  made["message"] = readable(x.message) + holder_in_words(x);
  if (!x.receivers.empty())
    made["holder"] = receiver_to_json(x.receivers.front());
  return made;
}

std::string address_of_client(const client_name& client) {
  if (client.port == 0)
    return client.host;
  auto is_v6 = client.host.find(':') != std::string::npos;
  return (is_v6 ? '[' + client.host + ']' : client.host) + ':'
         + std::to_string(client.port);
}

/// A sentence may reach a terminal, so it has no control characters.
std::string quoted_client_text(const std::string& bytes) {
  auto is_plain = is_utf8(bytes) && is_clean_string(bytes);
  return '\'' + (is_plain ? bytes : "base64:" + to_base64(bytes)) + '\'';
}

} // namespace

json::object client_to_json(const client_name& client) {
  return {{"connection", client.connection},
          {"connectionName", to_stored(client.name)},
          {"user", to_stored(client.user)},
          {"address", address_of_client(client)},
          {"node", client.node}};
}

json::object receiver_to_json(const receiver_report& receiver) {
  auto item = client_to_json(receiver.who.client);
  item["tag"] = to_stored(receiver.who.tag);
  item["channel"] = receiver.who.channel;
  item["unacknowledged"] = receiver.open;
  if (receiver.since_ms > 0)
    item["heldSince"] = format_time(receiver.since_ms);
  return item;
}

std::string holder_in_words(const queue_report& report) {
  if (report.receivers.empty() || report.receivers[0].who.client.host.empty())
    return {};
  const auto& holder = report.receivers[0];
  const auto& client = holder.who.client;
  auto text = holder.who.tag.empty()
                ? "; basic.get"
                : "; consumer " + quoted_client_text(holder.who.tag);
  text += " of connection " + client.connection + " (";
  if (!client.name.empty())
    text += quoted_client_text(client.name) + ", ";
  text += address_of_client(client) + ") got it";
  return holder.since_ms > 0 ? text + " at " + format_time(holder.since_ms)
                             : text;
}

message_state queue_core::state_of(uint64_t offset,
                                   std::optional<uint8_t> priority) const {
  if (offset >= line_.end() || line_.is_ready(offset, priority)
      || paused_.all().contains(offset))
    return message_state::ready;
  if (!line_.unfinished().contains(offset))
    return message_state::done;
  return dying_.contains(offset) ? message_state::dying : message_state::open;
}

queue_report queue_core::report() const {
  auto made = counts_;
  made.ready = ready();
  made.paused = paused_.all().size();
  made.open = line_.unfinished().size() - line_.ready().size() - made.paused
              - dying_.size();
  made.held_letters = held_count();
  made.consumers = consumers_.size();
  auto oldest = line_.oldest();
  if (!oldest)
    return made;
  made.offset = *oldest;
  if (const auto* body = line_.find(*oldest))
    made.since_ms = static_cast<int64_t>(body->event.stored_at.value);
  for (const auto& [id, x] : receivers_)
    if (auto open = x.held.find(*oldest); open != x.held.end())
      made.since_ms = open->second.stored_ms;
  if (auto x = paused_.all().find(*oldest); x != paused_.all().end())
    made.since_ms = x->second.stored_ms;
  auto say = [&](const char* reason, const std::string& message) {
    made.reason = reason;
    made.message = message;
    return made;
  };
  if (auto problem = held_.problem(); !problem.empty())
    return say("DeadLetterFails", "the queue holds dead letters: " + problem);
  if (!has_room())
    return say("TooManyOpen", "too many deliveries are not acknowledged");
  if (state_of(*oldest) == message_state::dying)
    return say("DeadLettering", "it is on its way to the dead letter exchange");
  if (auto returns = returns_.find(*oldest);
      returns != returns_.end() && returns->second > limits::quorum_returns_max
      && !consumers_.empty())
    return say("KeepsReturning", "consumers have requeued it "
                                   + std::to_string(returns->second)
                                   + " times; a delivery limit and a dead "
                                     "letter exchange would take it out");
  if (state_of(*oldest) == message_state::open)
    return say("Unacknowledged",
               "a client has it, and has not acknowledged it");
  if (consumers_.empty())
    return say("NoConsumers", "the queue has no consumer");
  if (auto head = line_.head(); head && head != oldest)
    return say("LowPriority", "messages of a higher priority go first");
  if (with_credit_.empty())
    return say("ConsumersBusy",
               "all consumers have reached their prefetch, or read slowly");
  return say("InLine", "it is next");
}

json::object queue_statistics(const result<queue_report>& own,
                              const queue_report* exchange, int64_t now_ms) {
  if (!own)
    return {{"delivery", "Unavailable"},
            {"lastError", readable(own.error().detail)}};
  const auto& x = *own;
  json::object made{{"messages", x.ready},
                    {"unacknowledged", x.open},
                    {"consumers", x.consumers},
                    {"published", x.published},
                    {"delivered", x.delivered},
                    {"acknowledged", x.acked},
                    {"requeued", x.requeued},
                    {"deadLettered", x.dead_lettered},
                    {"dropped", x.dropped},
                    {"refused", x.refused},
                    {"delivery", queue_in_a_word(x, now_ms)}};
  if (x.paused > 0)
    made["paused"] = x.paused;
  if (x.held_letters > 0)
    made["heldDeadLetters"] = x.held_letters;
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
