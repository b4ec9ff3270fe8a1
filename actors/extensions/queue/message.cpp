// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/message.hpp"

#include <algorithm>
#include <bit>

#include "actors/base/text/utf8.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/kind/queues/queues.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/scheduled.hpp"
#include "storage/model/words.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

/// For each property: a short string, a table, or so many bytes.
constexpr std::string_view property_forms = "ssF11ssss8ssss";

std::string_view text_in(std::string_view table, std::string_view name) {
  auto x = find_field(table, name);
  return x && x->type == 'S' ? x->value : "";
}

std::vector<table_field> array_in(std::string_view table, std::string_view name,
                                  char item_type) {
  auto x = find_field(table, name);
  auto all = items_of(x && x->type == 'A' ? x->value : "");
  std::erase_if(all, [&](const auto& item) { return item.type != item_type; });
  return all;
}

/// Returns an entry of x-death, without its count.
std::string new_death(const envelope& old, std::string_view queue,
                      std::string_view reason, int64_t now_ms) {
  auto properties = old.parsed();
  std::string keys;
  for (auto key : routing_keys(old.key, properties.get(property::headers)))
    add_item(keys, 'S', key);
  std::string made;
  add_field(made, {"reason", 'S', reason});
  add_field(made, {"queue", 'S', queue});
  add_number(made, "time", now_ms / 1'000, 'T');
  add_field(made, {"exchange", 'S', old.exchange});
  add_field(made, {"routing-keys", 'A', keys});
  if (auto x = properties[property::expiration])
    add_field(made, {"original-expiration", 'S', *x});
  return made;
}

/// Returns x-death with this death first. It has one entry for each pair of a
/// queue and a reason.
std::string deaths_after(std::string_view headers, std::string death) {
  uint64_t count = 1;
  std::string others;
  for (const auto& x : array_in(headers, "x-death", 'F')) {
    if (text_in(x.value, "queue") != text_in(death, "queue")
        || text_in(x.value, "reason") != text_in(death, "reason")) {
      add_item(others, 'F', x.value);
      continue;
    }
    auto before = find_field(x.value, "count");
    count += before ? before->number().value_or(1) : 1;
    death = without_field(x.value, "count");
  }
  std::string entry;
  add_number(entry, "count", count);
  std::string made;
  add_item(made, 'F', entry + death);
  return made + others;
}

event_batch with_headers(const event_view& event,
                         const std::vector<attribute_view>& headers) {
  auto all = event.attributes();
  all.insert(all.end(), headers.begin(), headers.end());
  std::string record;
  event_writer out{record, event.version(), event.kind(), all.size()};
  for (const auto& each : all)
    out.attribute(each);
  out.data(event.data());
  return lone_event(std::move(record));
}

void add_trace_fields(std::string& headers, trace_context trace) {
  if (!trace.parent.empty())
    add_field(headers, {"traceparent", 'S', trace.parent});
  if (!trace.state.empty())
    add_field(headers, {"tracestate", 'S', trace.state});
}

/// Whether eventd has set an extension anew on the way, as for a dead letter.
/// An attribute that it has only repaired stays as it was published.
bool is_overridden(const table_field& header, std::string_view value) {
  constexpr auto repaired
    = std::to_array<std::string_view>({"ce-specversion", "ce-id", "ce-source",
                                       "ce-type", "ce-time", "ce-dataschema"});
  return header.name.starts_with("ce-") && header.type == 'S'
         && header.value != value && is_utf8(header.value)
         && is_clean_string(header.value)
         && std::ranges::count(repaired, header.name) == 0;
}

/// Returns the properties of a carried message, with those headers of its event
/// that it lacks, as far as they fit into the largest frame.
std::string with_event_headers(const envelope& x, std::string_view added) {
  constexpr size_t bytes_max = 131'000;
  auto properties = x.parsed();
  std::string headers{properties.get(property::headers)};
  if (x.properties.size() + added.size() > bytes_max)
    return std::string{x.properties};
  for (const auto& each : fields_of(added)) {
    auto own = find_field(headers, each.name);
    if (own && !is_overridden(*own, each.value))
      continue;
    if (own)
      headers = without_field(headers, each.name);
    add_field(headers, each);
  }
  properties[property::headers] = headers;
  return properties.encode();
}

} // namespace

std::optional<message_properties>
message_properties::parse(std::string_view bytes) {
  storage::byte_reader in{bytes};
  auto flags = in.big_endian<uint16_t>();
  std::optional<message_properties> made{std::in_place};
  // The highest bit comes first. The two lowest stand for no property.
  while (flags > 3) {
    auto i = std::countl_zero(flags);
    flags ^= 0x8000U >> i;
    auto form = property_forms[i];
    made->values_.at(i) = form == 's'   ? take_short(in)
                          : form == 'F' ? take_long(in)
                                        : in.take(form - '0');
  }
  if (!in.at_end() || flags != 0)
    made.reset();
  return made;
}

std::string message_properties::encode() const {
  std::string out(2, '\0');
  for (size_t i = 0; i < property_forms.size(); ++i) {
    const auto& x = values_.at(i);
    if (!x)
      continue;
    out[i / 8] |= static_cast<char>(0x80U >> i % 8);
    if (property_forms[i] == 's')
      put_short(out, *x);
    else if (property_forms[i] == 'F')
      put_long(out, *x);
    else
      out.append(*x);
  }
  return out;
}

std::string envelope::encode() const {
  std::string out;
  out.reserve(2 + exchange.size() + key.size() + properties.size());
  put_short(out, exchange);
  put_short(out, key);
  out.append(properties);
  return out;
}

std::optional<envelope> envelope::of(const event_view& event) {
  auto header = event.find_header(envelope_header);
  if (!header)
    return {};
  storage::byte_reader in{header->value};
  return envelope{take_short(in), take_short(in), in.rest()};
}

envelope envelope::of(const event_view& event, std::string& memory) {
  if (auto stored = of(event))
    return *stored;
  message_properties made;
  if (event.kind() == data_kind::json)
    made[property::content_type] = "application/json";
  std::string headers;
  add_field(headers, {"ce-specversion", 'S', "1.0"});
  for (const auto& x : event.attributes())
    if (x.name != "datacontenttype")
      add_field(headers, {"ce-" + std::string{x.name}, 'S', x.value});
  for (const auto& x : event.headers())
    if (!x.name.starts_with("eventd-") && !ascii::iequals(x.name, "traceparent")
        && !ascii::iequals(x.name, "tracestate"))
      add_field(headers, {x.name, 'S', x.value});
  add_trace_fields(headers, trace_of(event));
  if (auto carried = carried_envelope(event)) {
    carried->properties = memory = with_event_headers(*carried, headers);
    return *carried;
  }
  made[property::headers] = headers;
  made[property::message_id] = event.id();
  for (auto [name, to] : attributes_for_properties)
    if (auto x = event.find(name))
      made[to] = x->value;
  made[property::delivery_mode] = "\2";
  memory = made.encode();
  return {"", event.type(), memory};
}

routing_key_list routing_keys(std::string_view key, std::string_view headers) {
  routing_key_list made{key};
  if (headers.empty())
    return made;
  for (const auto* name : {"CC", "BCC"})
    for (const auto& x : array_in(headers, name, 'S'))
      made.push_back(x.value);
  return made;
}

std::string headers_to_match(const event_view& event, const envelope& x) {
  std::string made{x.parsed().get(property::headers)};
  if (envelope::of(event))
    return made;
  if (x.key != event.type()) {
    std::string keys;
    add_item(keys, 'S', event.type().substr(0, UINT8_MAX));
    add_field(made, {"BCC", 'A', keys});
  }
  auto own = x.parsed().get(property::headers);
  for (const auto& each : event.attributes()) {
    if (find_field(own, each.name))
      continue;
    if (each.type == attribute_type::integer)
      add_number(made, each.name,
                 std::strtoll(std::string{each.value}.c_str(), nullptr, 10));
    else if (each.type == attribute_type::boolean)
      add_field(made, {each.name, 't', {each.value == "true" ? "\1" : "", 1}});
    else
      add_field(made, {each.name, 'S', each.value});
  }
  return made;
}

event_batch lone_event(std::string record) {
  auto bytes = std::make_shared<const std::string>(std::move(record));
  return event_batch::reopen(std::move(bytes), 0, 1).value();
}

std::string_view body_of(const event_view& event) {
  auto own = event.find_header(body_header);
  return own ? own->value : event.data();
}

uint64_t deaths_of(const event_view& event) {
  auto own = event.find_header(deaths_header);
  return own ? parse_number(own->value).value_or(0) : 0;
}

std::string properties_with_trace(const envelope& x, trace_context trace) {
  auto properties = x.parsed();
  auto given = properties.get(property::headers);
  auto trace_id = trace.parent.substr(0, 35);
  for (const auto& each : fields_of(given))
    if (ascii::iequals(each.name, "traceparent")
        && (each.name != "traceparent" || !each.value.starts_with(trace_id)))
      return std::string{x.properties};
  auto headers = without_field(given, "traceparent");
  add_field(headers, {"traceparent", 'S', trace.parent});
  properties[property::headers] = headers;
  return properties.encode();
}

std::string properties_within(const envelope& x, size_t bytes_max) {
  constexpr std::string_view mark = "x-eventd-omitted-headers";
  auto properties = x.parsed();
  auto fields = fields_of(properties.get(property::headers));
  std::erase_if(fields, [&](const auto& y) { return y.name == mark; });
  std::ranges::stable_sort(fields, {}, [](const table_field& y) {
    return y.name.size() + y.value.size();
  });
  std::string only_mark;
  add_number(only_mark, mark, 0);
  properties[property::headers] = only_mark;
  auto other_bytes = properties.encode().size();
  std::string headers;
  auto omitted = fields.size();
  for (const auto& each : fields) {
    std::string field;
    add_field(field, each);
    if (other_bytes + headers.size() + field.size() > bytes_max)
      break;
    headers += field;
    --omitted;
  }
  add_number(headers, mark, omitted);
  properties[property::headers] = headers;
  return properties.encode();
}

event_batch with_envelope(const event_view& event, const envelope& x,
                          std::string_view body, uint64_t token,
                          uint64_t deaths) {
  auto headers = event.headers();
  for (auto& each : headers)
    if (each.name == carried_header)
      each.value = {};
  std::erase_if(headers, [](const auto& y) {
    return (y.name.starts_with(envelope_header) && y.name != carried_header)
           || y.name == storage::position_header;
  });
  auto encoded = x.encode();
  headers.push_back({envelope_header, encoded, attribute_type::header, {}});
  if (body != event.data())
    headers.push_back({body_header, body, attribute_type::header, {}});
  auto count = std::to_string(deaths);
  if (deaths > 0)
    headers.push_back({deaths_header, count, attribute_type::header, {}});
  std::string lineage_text;
  add_digest(token, headers, lineage_text);
  return with_headers(event, headers);
}

event_batch mark_delayed(const event_view& event, std::string_view uid) {
  auto headers = event.headers();
  headers.push_back({delayed_header, uid, attribute_type::header, {}});
  return with_headers(event, headers);
}

std::string_view word_of(death_reason x) {
  constexpr auto words = std::to_array<std::string_view>(
    {"rejected", "expired", "maxlen", "delivery_limit"});
  return words.at(static_cast<size_t>(x));
}

event_batch dead_letter_of(const event_view& event, const queue_spec& queue,
                           death_reason why, int64_t now_ms, uint64_t token) {
  std::string memory;
  auto old = envelope::of(event, memory);
  auto properties = old.parsed();
  auto given = properties.get(property::headers);
  auto headers = without_field(given, "x-death");
  if (queue.rules.dead_letter_key)
    headers = without_field(headers, "CC");
  auto death = new_death(old, queue.name, word_of(why), now_ms);
  add_field(headers, {"x-death", 'A', deaths_after(given, std::move(death))});
  if (!find_field(given, "x-first-death-reason")) {
    add_field(headers, {"x-first-death-exchange", 'S', old.exchange});
    add_field(headers, {"x-first-death-queue", 'S', queue.name});
    add_field(headers, {"x-first-death-reason", 'S', word_of(why)});
  }
  for (const table_field& x :
       {table_field{"x-last-death-exchange", 'S', old.exchange},
        {"x-last-death-queue", 'S', queue.name},
        {"x-last-death-reason", 'S', word_of(why)}}) {
    headers = without_field(headers, x.name);
    add_field(headers, x);
  }
  properties[property::headers] = headers;
  properties[property::expiration].reset();
  return with_envelope(
    event,
    {queue.rules.dead_letter_exchange.value_or(""),
     queue.rules.dead_letter_key.value_or(std::string{old.key}),
     properties.encode()},
    body_of(event, old), token, deaths_of(event) + 1);
}

bool closes_cycle(std::string_view headers, std::string_view queue,
                  uint64_t deaths) {
  for (const auto& x : array_in(headers, "x-death", 'F')) {
    auto reason = text_in(x.value, "reason");
    if (deaths-- == 0 || reason == word_of(death_reason::rejected))
      return false;
    if (text_in(x.value, "queue") == queue)
      return true;
  }
  return false;
}

} // namespace eventd::actors
