// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/amqp_extension.hpp"

#include <algorithm>

#include "actors/channel/lineage.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "runtime/base/cloudevents/draft.hpp"
#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/cloudevents/validate.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// The first byte of the extension. storage-format.md describes the others.
constexpr uint8_t amqp_extension_format = 1;

/// Covers the attributes in any order, and the data if the body repeats it.
uint64_t checksum_for_edits(const event_view& event,
                            const actors::carried_message& message) {
  uint64_t sum = 0;
  for (const auto& x : event.attributes())
    // Binary mode adds this content type, where JSON implies it.
    if (!is_reserved(x.name)
        && (x.name != "datacontenttype" || x.value != "application/json"))
      sum += actors::lineage_hash(0, {x.name, x.value});
  return message.body
           ? actors::lineage_hash(sum, {json_from_line(event.data())})
           : sum;
}

/// Removes all that describes the event as it was before an edit.
void follow_edit(actors::carried_message& message, const event_view& event) {
  using actors::property;
  auto properties = message.parsed();
  if (auto id = actors::find_field(properties.get(property::headers), "ce-id");
      id && properties[property::message_id] == id->value)
    properties[property::message_id] = event.id();
  std::string headers;
  for (const auto& x : actors::fields_of(properties.get(property::headers)))
    if (!x.name.starts_with("ce-"))
      actors::add_field(headers, x);
  properties[property::headers] = headers;
  if (message.body)
    properties[property::content_type] = "application/json";
  for (auto [name, to] : actors::attributes_for_properties)
    if (auto x = event.find(name))
      properties[to] = x->value;
  message.properties = properties.encode();
  message.body.reset();
}

void write_carrier(std::string& out, const event_view& event,
                   std::string_view message, std::string_view exact_data,
                   uint64_t digest) {
  auto all = event.attributes();
  std::ranges::copy(event.headers(), std::back_inserter(all));
  all.push_back({actors::carried_header, message, attribute_type::header, {}});
  std::string lineage;
  actors::add_digest(digest, all, lineage);
  auto is_same = is_json_text(exact_data, limits::json_depth_max)
                 && json_from_line(exact_data) == json_from_line(event.data());
  event_writer writer{out, event.version(), event.kind(), all.size()};
  for (const auto& x : all)
    writer.attribute(x);
  writer.data(is_same ? exact_data : event.data());
}

} // namespace

void add_amqp_extension(extra_attributes& out, const event_view& event,
                        bool is_json, uint64_t place) {
  auto message = actors::carried_message::of(event);
  if (!message)
    return;
  auto digest = actors::lineage_of(event).digest;
  if (place != 0)
    digest = actors::lineage_hash(digest + place, {}) | 1U;
  std::string bytes(1, amqp_extension_format);
  for (auto x : {digest, actors::lineage_hash(0, {event.type()}),
                 checksum_for_edits(event, *message)})
    storage::put_big_endian(bytes, x);
  auto needs_data = is_json && !message->body && is_changed_by_json(event);
  actors::put_long(bytes, needs_data ? event.data() : "");
  out.emplace_back(amqp_extension, to_base64(bytes + message->encode()));
}

result<void> write_with_message(std::string& out, const event_view& event,
                                std::string_view extension,
                                const sender* from) {
  auto bytes = from_base64(extension).value_or("");
  storage::byte_reader in{bytes};
  auto format = in.fixed<uint8_t>();
  auto digest = in.big_endian<uint64_t>();
  auto type_hash = in.big_endian<uint64_t>();
  auto checksum = in.big_endian<uint64_t>();
  auto exact_data = actors::take_long(in);
  if (!in.ok() || format != amqp_extension_format)
    return attribute_failure(amqp_extension,
                             "is damaged: send it as a read has shown it, or "
                             "leave it out");
  auto message = actors::carried_message::parse(in.rest());
  if (!message)
    return attribute_failure(amqp_extension, "is not a valid AMQP message: "
                                               + message.error().detail);
  if (auto user = message->parsed()[actors::property::user_id];
      user && (from == nullptr || !from->may_act_as(*user)))
    message->demote_user_id();
  if (type_hash != actors::lineage_hash(0, {event.type()}))
    message->key = event.type();
  if (checksum != checksum_for_edits(event, *message))
    follow_edit(*message, event);
  write_carrier(out, event, message->encode(), exact_data, digest);
  return {};
}

} // namespace eventd::runtime::cloudevents
