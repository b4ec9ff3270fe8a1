// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/carried_message.hpp"

#include <utility>

#include "actors/base/text/utf8.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/kind/queues/queues.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// The size of the headers CC and BCC. Each key is tried with each pattern.
constexpr size_t extra_keys_bytes_max = 2'048;

/// The largest frame, and as much again for x-death.
constexpr size_t carried_properties_bytes_max = size_t{256} << 10;

std::optional<envelope> decode_carried(std::string_view bytes) {
  storage::byte_reader in{bytes};
  envelope made{"", take_short(in), take_long(in)};
  if (!in.at_end())
    made.body = take_long(in);
  return in.at_end() ? std::optional{made} : std::nullopt;
}

/// Only the log of a delayed exchange has BCC, and no reader may see it.
carried_message carried_copy(const envelope& x) {
  carried_message made{std::string{x.key}, std::string{x.properties},
                       std::optional<std::string>{x.body}};
  made.rename_header("BCC", "");
  return made;
}

} // namespace

std::optional<carried_message> carried_message::of(const event_view& event) {
  auto x = envelope::of(event);
  if (!x)
    x = carried_envelope(event);
  else if (auto own = event.find_header(body_header))
    x->body = own->value;
  return x ? std::optional{carried_copy(*x)} : std::nullopt;
}

result<carried_message> carried_message::parse(std::string_view bytes) {
  auto x = decode_carried(bytes);
  auto given = x ? message_properties::parse(x->properties) : std::nullopt;
  if (!x || !given)
    return failure{ec::invalid_event, "its properties are malformed"};
  if (x->properties.size() > carried_properties_bytes_max)
    return failure{ec::invalid_event, "its properties have more than 256 KiB"};
  if (!is_valid_table(given->get(property::headers)))
    return failure{ec::invalid_event, "its table of headers is malformed"};
  if (auto problem = problem_with_properties(*given); !problem.empty())
    return failure{ec::invalid_event, readable(std::move(problem))};
  return carried_copy(*x);
}

std::string carried_message::encode() const {
  std::string out;
  put_short(out, key);
  put_long(out, properties);
  if (body)
    put_long(out, *body);
  return out;
}

void carried_message::demote_user_id() {
  constexpr std::string_view name = "x-eventd-user-id";
  auto x = parsed();
  auto user = std::exchange(x[property::user_id], std::nullopt);
  if (!user)
    return;
  auto headers = without_field(x.get(property::headers), name);
  add_field(headers, {name, 'S', *user});
  x[property::headers] = headers;
  properties = x.encode();
}

void carried_message::use_event_data(std::string_view content_type) {
  auto x = parsed();
  x[property::content_type]
    = content_type.empty() ? std::nullopt : std::optional{content_type};
  properties = x.encode();
  body.reset();
}

void carried_message::rename_header(std::string_view from,
                                    std::string_view to) {
  auto x = parsed();
  auto field = find_field(x.get(property::headers), from);
  if (!field)
    return;
  auto headers = without_field(x.get(property::headers), from);
  if (!to.empty()) {
    headers = without_field(headers, to);
    add_field(headers, {to, field->type, field->value});
  }
  x[property::headers] = headers;
  properties = x.encode();
}

std::optional<envelope> carried_envelope(const event_view& event) {
  auto header = event.find_header(carried_header);
  return header ? decode_carried(header->value) : std::nullopt;
}

std::optional<std::string> copy_within(const event_view& event,
                                       const envelope& x, size_t bytes_max) {
  if (!event.find_header(carried_header))
    return {};
  auto properties = x.parsed();
  auto headers = properties.get(property::headers);
  auto other_bytes = x.properties.size() - headers.size();
  auto fields = fields_of(headers);
  std::string kept{headers};
  // No more than these were added, at the end.
  auto left = event.attributes().size() + event.headers().size();
  for (auto i = fields.size(); other_bytes + kept.size() > bytes_max; --left) {
    if (i == 0 || left == 0)
      return {};
    if (auto name = fields[--i].name; name.starts_with("ce-"))
      kept = without_field(kept, name);
  }
  properties[property::headers] = kept;
  return properties.encode();
}

std::string problem_with_properties(message_properties& x) {
  if (auto text = x[property::expiration];
      text && parse_number(*text).value_or(UINT64_MAX) > limits::ttl_ms_max)
    return "invalid expiration '" + std::string{*text}
           + "': must be a whole number of milliseconds";
  for (const auto* name : {"CC", "BCC"})
    if (auto keys = find_field(x.get(property::headers), name);
        keys
        && (keys->type != 'A' || keys->value.size() > extra_keys_bytes_max))
      return std::string{"invalid message: "} + name
             + " must be an array of at most "
             + std::to_string(extra_keys_bytes_max) + " bytes";
  return {};
}

} // namespace eventd::actors
