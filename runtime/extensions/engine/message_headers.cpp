// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Finds the attributes of an event among the headers of a message.

#include <algorithm>

#include "runtime/base/cloudevents/header_codec.hpp"
#include "runtime/base/cloudevents/version_map.hpp"
#include "runtime/extensions/engine/message_repair.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::engine {

namespace {

bool names_content_type(std::string_view name) {
  return ascii::iequals(name, "content-type")
         || ascii::iequals(name, "datacontenttype");
}

bool belongs_to_transport(std::string_view name) {
  return cloudevents::starts_with_lowered(name, "x-")
         || name.starts_with("Nats-") || cloudevents::is_forwarded_header(name)
         || ends_loops(name);
}

/// An application's own header "id" is no second id of the event.
void drop_overruled(const message_view& x, claimed_event& event) {
  auto& all = event.attributes;
  for (std::string_view name : {"id", "source", "type"}) {
    auto has_name = [name](const auto& y) { return y.name == name; };
    if (!event.value_of(name).empty() && has_prefixed(x, name))
      all.erase(std::remove_if(all.begin(), all.end(), has_name), all.end());
  }
}

} // namespace

std::optional<std::string_view> after_prefix(std::string_view name) {
  name = cloudevents::trimmed(name);
  for (std::string_view prefix : {"ce_", "ce-", "cloudevents_", "cloudevents:"})
    if (cloudevents::starts_with_lowered(name, prefix))
      return name.substr(prefix.size());
  return {};
}

bool has_prefixed(const message_view& x, std::string_view name) {
  return std::ranges::any_of(x.headers, [name](const field& y) {
    return !y.value.empty()
           && ascii::iequals(after_prefix(y.name).value_or(""), name);
  });
}

std::string_view content_type_of(const message_view& x) {
  for (const auto& [name, value] : x.headers)
    if (!value.empty() && names_content_type(after_prefix(name).value_or(name)))
      return without_blanks(value);
  return without_blanks(x.content_type);
}

std::string message_in_headers(const message_view& x) {
  std::string text;
  for (std::string_view name : carried_part_names()) {
    auto part = std::ranges::find(x.headers, name, &field::name);
    if (part == x.headers.end())
      break;
    text += part->value;
  }
  return from_base64(text).value_or("");
}

std::string_view encoding_of(const message_view& x) {
  // Spring and Celery name the character set here.
  for (const auto* plain : {"identity", "utf-8", "utf8", "binary"})
    if (ascii::iequals(x.content_encoding, plain))
      return {};
  return x.content_encoding;
}

bool claimed_event::read_headers(const message_view& x,
                                 actors::engine_kind from,
                                 std::string_view content_type) {
  auto said = std::ranges::find_if(x.headers, [](const field& y) {
    return ascii::iequals(after_prefix(y.name).value_or(y.name), "specversion");
  });
  auto version_text = said == x.headers.end() ? "" : said->value;
  // Knative's Broker for RabbitMQ writes attributes without a prefix.
  auto is_bare = said != x.headers.end() && !after_prefix(said->name);
  if ((said == x.headers.end()
       || (is_bare
           && !cloudevents::version_named(without_blanks(version_text))))
      && std::ranges::none_of(x.headers, [=](const field& y) {
           return ascii::iequals(
             after_prefix(y.name).value_or(is_bare ? y.name : ""), "type");
         }))
    return false;
  set_version(version_text);
  auto add = [&](std::string_view name, std::string_view value) {
    attribute_view made{name, value, attribute_type::string, {}};
    attributes.push_back(made);
    if (from != actors::engine_kind::jetstream)
      return;
    if (cloudevents::decode_header(value, version, memory, made))
      attributes.back() = made;
    else
      note(name, "is not UTF-8, so it is percent-encoded");
  };
  auto take = [&](std::string_view header, std::string_view value) {
    auto name = cloudevents::from_header_name(
      version, cloudevents::lowered(header, memory));
    auto is_version = name == "specversion";
    if (!is_version && !names_content_type(name))
      add(name, value);
    else if (is_version ? value != version_text
                        : without_blanks(value) != content_type)
      note(name, "has two values, so one was dropped");
  };
  // Knative's RabbitmqSource also makes extensions of the other headers. They
  // come first, so that those with a prefix count.
  for (const auto& [name, value] : x.headers)
    if ((is_bare || names_content_type(name)
         || (from == actors::engine_kind::rabbitmq && !goes_on(name)))
        && !after_prefix(name) && !belongs_to_transport(name))
      take(name, value);
  drop_overruled(x, *this);
  for (const auto& [name, value] : x.headers)
    if (auto rest = after_prefix(name))
      take(*rest, value);
  if (!content_type.empty())
    add("datacontenttype", content_type);
  if (auto encoding = encoding_of(x); !encoding.empty())
    add(encoding_extension, encoding);
  kind = x.body.empty() ? data_kind::none : data_kind::binary;
  data = x.body;
  return true;
}

} // namespace eventd::runtime::engine
