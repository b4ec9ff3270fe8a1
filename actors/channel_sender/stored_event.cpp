// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel_sender/stored_event.hpp"

#include <algorithm>
#include <charconv>
#include <memory>

#include "actors/base/errors/released_texts.hpp"
#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/inheritance.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

/// Returns the headers of a reply, or else those of the publisher. The lineage
/// and the cause come from the subscription. A source supplies neither, so its
/// dead letter keeps its own lineage.
header_list headers_to_store(const delivery_request& request) {
  if (request.leg == delivery_leg::reply)
    return request.headers;
  header_list out;
  for (const auto& header : request.event[0].headers())
    if (header.name == lineage_header
          ? header_value(request.headers, header.name).empty()
          : header.name != cause_header)
      out.emplace_back(header.name, header.value);
  out.insert(out.end(), request.headers.begin(), request.headers.end());
  // The attribute that sets it apart from other dead letters is replaced next.
  if (request.leg == delivery_leg::dead_letter
      && request.event[0].find("knativeerrordest"))
    add_cause(out, request.event[0]);
  return out;
}

/// Returns the AMQP message of the event, if any. It replaces the envelope, so
/// that the next exchange routes it anew.
std::string message_to_carry(const delivery_request& request) {
  auto message = carried_message::of(request.event[0]);
  if (!message)
    return {};
  // A dead letter must wait for its reader, like that of a queue.
  if (request.leg == delivery_leg::dead_letter) {
    auto properties = message->parsed();
    properties[property::expiration].reset();
    message->properties = properties.encode();
  }
  return message->encode();
}

uint32_t hops_of(const event_view& event) {
  uint32_t hops = 0;
  if (auto x = event.find_header(hops_header))
    std::from_chars(x->value.data(), x->value.data() + x->value.size(), hops);
  return hops;
}

/// Increments the rounds header, and returns its new value.
uint64_t count_round(header_list& headers) {
  for (auto& [name, value] : headers) {
    if (name != rounds_header)
      continue;
    auto rounds = parse_number(value).value_or(0) + 1;
    value = std::to_string(rounds);
    return rounds;
  }
  headers.emplace_back(rounds_header, "1");
  return 1;
}

failure loop_failure(const std::string& why) {
  return {ec::loop_detected, std::string{loop_error} + why};
}

/// Counts the round if the log is a Broker, and fails if the event is in a
/// loop.
result<void> check_loop(const delivery_request& request,
                        std::string_view log_key, uint32_t hops,
                        header_list& headers) {
  auto is_new_letter = request.leg == delivery_leg::dead_letter;
  auto is_dead
    = is_new_letter || request.event[0].find("knativeerrordest").has_value();
  auto hops_max = is_dead ? 2 * limits::hops_max : limits::hops_max;
  if (hops > hops_max)
    return loop_failure("the event went through " + std::to_string(hops_max)
                        + " channels");
  if (named_by(kind_role::log, log_key).kind == &broker_kind
      && count_round(headers) >= rounds_max + (is_new_letter ? 1 : 0))
    return loop_failure("the event and its replies went through a Broker "
                        + std::to_string(rounds_max) + " times");
  auto way = lineage::parse(header_value(headers, lineage_header));
  if (way.replies > replies_max)
    return loop_failure("one published event has caused too many replies");
  auto slash = log_key.find('/');
  auto there
    = visit_mark(log_key.substr(0, slash), log_key.substr(slash + 1), is_dead);
  if (std::find(way.visits.begin(), way.visits.end(), there)
      != way.visits.end())
    return loop_failure("the event has been in this channel before");
  return {};
}

} // namespace

result<event_batch> event_to_store(const delivery_request& request,
                                   std::string_view log_key) {
  auto event = request.event[0];
  auto hops = hops_of(event) + 1;
  auto headers = headers_to_store(request);
  EVENTD_TRY(check_loop(request, log_key, hops, headers));
  auto hops_text = std::to_string(hops);
  auto extra = extra_attributes_of(request);
  auto attributes = event.attributes();
  std::erase_if(attributes, [&](const attribute_view& x) {
    return std::any_of(extra.begin(), extra.end(),
                       [&](const auto& y) { return y.first == x.name; });
  });
  for (const auto& [name, value] : extra)
    attributes.push_back({name, value, attribute_type::string, {}});
  auto may_have_message = request.leg == delivery_leg::reply;
  for (const auto& [name, value] : headers)
    if (name.starts_with(envelope_header))
      may_have_message = true;
    else if (name != hops_header && name != storage::position_header
             && !name.starts_with(note_prefix))
      attributes.push_back({name, value, attribute_type::header, {}});
  auto carried = may_have_message ? message_to_carry(request) : "";
  if (!carried.empty())
    attributes.push_back({carried_header, carried, attribute_type::header, {}});
  attributes.push_back({hops_header, hops_text, attribute_type::header, {}});
  auto bytes = std::make_shared<std::string>();
  event_writer writer{*bytes, event.version(), event.kind(), attributes.size()};
  for (const auto& x : attributes)
    writer.attribute(x);
  writer.data(event.data());
  return event_batch::open(std::move(bytes), /*position=*/0, /*count=*/1);
}

} // namespace eventd::actors
