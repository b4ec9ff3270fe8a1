// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>

#include "actors/base/object/metadata.hpp"
#include "actors/base/tracing/event_spans.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/origin_reply.hpp"
#include "actors/source/source.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

inline uint64_t hash_of_id(const source_event& event) {
  return stable_hash(event.source + '\0' + event.id);
}

inline uint64_t hash_of_event(const source_event& event) {
  return event.digest != 0 ? event.digest : hash_of_id(event);
}

/// Returns what the position remembers of an event with a ticket.
inline uint64_t hash_of_receipt(uint64_t event, bool has_arrived) {
  return has_arrived ? event : ~event;
}

/// Returns the headers of a webhook that have its trace context.
inline header_list trace_headers_of(const hook_request& request) {
  header_list found;
  for (const auto& [name, value] : request.headers)
    if (ascii::iequals(name, "traceparent") && is_traceparent(value)) {
      found.emplace_back("traceparent", value);
      break;
    }
  if (found.empty())
    return found;
  std::string state;
  for (const auto& [name, value] : request.headers)
    if (ascii::iequals(name, "tracestate"))
      state += (state.empty() ? "" : ",") + value;
  if (state = cut_trace_state(state); !state.empty())
    found.emplace_back("tracestate", std::move(state));
  return found;
}

/// A webhook whose sender waits for the answer.
struct waiting_hook {
  caf::typed_response_promise<hook_answer> promise;
  hook_answer answer;
};

/// The events of some webhooks, or of one step of a reader, on their way to the
/// sink.
struct source_payload {
  std::vector<source_event> events;
  source_marks marks = {};
  int64_t since_ms = 0;                        ///< By the wall clock.
  std::optional<size_t> reader = {};           ///< None for webhooks.
  std::shared_ptr<source_reader> settler = {}; ///< Set if there are tickets.
  std::vector<waiting_hook> hooks = {};
  event_batch batch = {};          ///< The events as records.
  uint64_t last_hash = 0;          ///< Identifies the batch.
  bool is_too_large = false;       ///< An engine has refused it as one batch.
  std::vector<uint64_t> done = {}; ///< Hashes of the finished events.
  std::map<size_t, span_ptr> spans = {}; ///< By the index of their event.

  /// Whether this webhook's event can still go into the same append.
  bool can_add(const hook_answer& answer) const {
    if (reader || !batch.empty() || !answer.marks.empty()
        || answer.events.size() != 1
        || events.size() >= limits::hooks_in_batch_max)
      return false;
    auto bytes = answer.events.front().data.size();
    for (const auto& event : events)
      bytes += event.data.size();
    return bytes <= emitted_bytes_max;
  }

  /// Fills `batch`, without the events that were delivered before a restart.
  void pack(const source_order& order, source_position& position) {
    if (reader && !settler)
      std::erase_if(events, [&](const source_event& event) {
        auto hash = hash_of_event(event);
        auto is_done = position.remembers(hash);
        if (is_done)
          done.push_back(hash);
        return is_done;
      });
    if (events.empty())
      return;
    last_hash = hash_of_event(events.back());
    // Two batches of webhooks can have equal marks and end with the same retry.
    for (size_t i = 0; i + 1 < hooks.size(); ++i)
      last_hash = last_hash * 31 + hash_of_event(events[i]);
    std::string changes;
    if (!order.channel.empty())
      changes = order.uid + " " + position.changes_with(marks, last_hash);
    batch = to_batch(events, order.overrides, changes);
    const auto& log = order.channel.empty() ? order.engine_log : order.channel;
    if (is_tracing() && !log.empty())
      begin_spans(order.namespace_name + '/' + log);
  }

  /// Each event gets a span of its own, because they only share the append.
  void begin_spans(const std::string& channel) {
    spans.clear();
    auto records = std::make_shared<std::string>();
    for (size_t i = 0; i < batch.size(); ++i) {
      auto begin = records->size();
      records->append(batch.slice(i, i + 1).records());
      if (auto span = begin_publish(channel, *records, begin, /*count=*/1))
        spans.emplace(i, std::move(span));
    }
    if (!spans.empty())
      batch
        = event_batch::reopen(records, /*position=*/0, batch.size()).value();
  }

  /// If only some events are duplicates, the log does not say which. All spans
  /// then get the count of their common append.
  void describe_spans(const append_result& answer) const {
    for (const auto& [index, span] : spans) {
      auto is_in_order = answer.duplicates == 0 && answer.has_offset;
      if (is_in_order && (!answer.partition || index == 0))
        span->set("eventd.offset", answer.first.value + index);
      if (answer.duplicates == 0)
        continue;
      span->set("eventd.duplicates",
                answer.stored == 0 ? 1 : answer.duplicates);
      if (answer.stored > 0)
        span->set("messaging.batch.message_count", events.size());
    }
  }

  void settle(uint64_t hash, std::optional<uint64_t> ticket, bool has_arrived) {
    if (!ticket)
      done.push_back(hash);
    else if (settler->settle(*ticket, has_arrived))
      done.push_back(hash_of_receipt(hash, has_arrived));
  }

  /// Whether storing this batch is the one step between the two positions.
  bool is_step_between(const source_position& before,
                       const source_position& after) const {
    if (batch.empty() || after.step() != before.step() + 1
        || after.last_batch() != last_hash)
      return false;
    auto expected = before.marks();
    update(expected, marks);
    return expected == after.marks();
  }
};

} // namespace eventd::actors
