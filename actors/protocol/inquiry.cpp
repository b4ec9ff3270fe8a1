// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/inquiry.hpp"

#include <array>

#include "actors/protocol/named_fields.hpp"

namespace eventd::actors {

void each_field(auto& f, attempt_run& x) {
  f("count", x.count);
  f("status", x.status);
  f("error", x.error);
}

void each_field(auto& f, failure_cause& x) {
  f("source", x.source);
  f("type", x.type);
  f("attempts", x.attempts);
  f("run", x.runs);
  f("answer", x.answer);
  f("dead", x.is_dead_letter);
}

void each_field(auto& f, failed_event& x) {
  f("offset", x.offset);
  f("id", x.id);
  f("at", x.at_ms);
  f("key", x.key);
  f("retrying", x.is_retrying);
  f("cause", x.cause);
  f("next", x.next_ms);
}

void each_field(auto& f, inquiry_request& x) {
  f("verb", x.verb);
  f("first", x.first);
  f("end", x.end);
  f("limit", x.limit);
  f("waiting", x.is_only_waiting);
  f("since", x.since_ms);
  f("until", x.until_ms);
  f("epoch", x.epoch);
  f("filter", x.filter_mark);
  f("matches", x.matches);
}

void each_field(auto& f, inquiry_answer& x) {
  f("event", x.events);
  f("total", x.total);
  f("lacking", x.lacking);
  f("lackingFrom", x.lacking_from);
  f("changed", x.changed);
  f("removed", x.removed);
  f("state", x.state);
  f("detail", x.detail);
  f("subscriber", x.subscriber_uri);
  f("reply", x.reply_uri);
  f("deadLetter", x.dead_letter_uri);
}

namespace {

struct failed_page {
  uint64_t format = 0;
  std::vector<failed_event> events;
};

void each_field(auto& f, failed_page& x) {
  f("format", x.format);
  f("e", x.events);
}

template <class T>
result<T> decode_inquiry_part(std::string_view text) {
  T made;
  if (!from_fields(text, made))
    return failure{ec::invalid_request,
                   "a message about failed events cannot be read"};
  return made;
}

} // namespace

std::string_view word_of(event_state x) {
  constexpr auto words = std::to_array<std::string_view>(
    {"unknown", "before-start", "filtered", "waiting", "retrying", "delivered",
     "failed", "skipped"});
  auto i = static_cast<size_t>(x);
  return words[i < words.size() ? i : 0];
}

std::string encode(const inquiry_request& x) {
  return to_fields(x);
}

std::string encode(const inquiry_answer& x) {
  return to_fields(x);
}

result<inquiry_request> decode_inquiry(std::string_view text) {
  return decode_inquiry_part<inquiry_request>(text);
}

result<inquiry_answer> decode_inquiry_answer(std::string_view text) {
  return decode_inquiry_part<inquiry_answer>(text);
}

std::string encode_failed_events(std::vector<failed_event> all) {
  for (auto i = all.size(); i > 1; --i)
    if (all[i - 1].cause == all[i - 2].cause)
      all[i - 1].cause = {};
  return to_fields(failed_page{1, std::move(all)});
}

result<std::vector<failed_event>> decode_failed_events(std::string_view text) {
  failed_page page;
  if (!from_fields(text, page) || page.format != 1)
    return failure{ec::corrupt_record,
                   "a part of the list of failed events cannot be read"};
  auto& all = page.events;
  for (size_t i = 1; i < all.size(); ++i)
    if (all[i].cause.runs.empty())
      all[i].cause = all[i - 1].cause;
  return std::move(all);
}

} // namespace eventd::actors
