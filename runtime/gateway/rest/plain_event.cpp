// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/plain_event.hpp"

#include <algorithm>

#include "actors/base/text/utf8.hpp"
#include "runtime/base/cloudevents/header_codec.hpp"
#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/base/net/framing_guard.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

bool has_type_parameter(std::string_view query) {
  while (!query.empty())
    if (auto parameter = take_word(query, '&');
        take_word(parameter, '=') == "type")
      return true;
  return false;
}

bool is_plain_attribute(std::string_view name) {
  return name == "type" || name == "source" || name == "subject"
         || name == "id";
}

/// The IETF's draft puts the key in quotes, but most senders leave them out.
std::string_view unquoted_key(std::string_view key) {
  auto is_quoted = key.size() > 1 && key.front() == '"' && key.back() == '"';
  return is_quoted ? key.substr(1, key.size() - 2) : key;
}

} // namespace

result<void> plain_event::set(const std::string& name, std::string_view value,
                              const std::string& origin) {
  // An unset shell variable must not silently turn off deduplication.
  if (value.empty())
    return failure{ec::invalid_request, origin + " is empty", name};
  auto& own = attributes_[name];
  if (!own.value.empty() && own.value != value)
    return failure{ec::invalid_request,
                   origin + " names a second " + name + "; give only one",
                   name};
  own = {std::string{value}, {}, "ce-" + name};
  cloudevents::append_encoded(own.encoded, value);
  return {};
}

result<void> plain_event::take_query(std::string_view query) {
  auto spaced = with_plus_as_space(query).value_or(std::string{query});
  auto parameters = EVENTD_TRY(split_query(spaced));
  for (const auto& [name, value] : parameters) {
    if (is_plain_attribute(name))
      EVENTD_TRY(set(name, value, "the parameter " + name));
    else if (name != "access_token")
      return failure{ec::invalid_request,
                     "unknown parameter " + actors::readable(name)
                       + "; there are type, source, subject and id. Send any "
                         "other attribute as a header, such as ce-partitionkey",
                     actors::readable(name)};
  }
  return {};
}

result<void>
plain_event::take_headers(std::span<const cloudevents::field> headers) {
  for (const auto& header : headers) {
    auto name = ascii::lower(header.name);
    if (name == "idempotency-key") {
      EVENTD_TRY(
        set("id", unquoted_key(header.value), "the header Idempotency-Key"));
    } else if (name.starts_with("ce-") && is_plain_attribute(name.substr(3))) {
      auto value
        = percent_decoded(header.value).value_or(std::string{header.value});
      EVENTD_TRY(set(name.substr(3), value, "the header " + name));
    } else {
      fields_.push_back(header);
    }
  }
  return {};
}

void plain_event::set_time(int64_t wall_ms) {
  if (!find_field(fields_, "ce-time").empty())
    return;
  time_ = to_rfc3339(wall_ms);
  fields_.push_back({"ce-time", time_});
}

void plain_event::look_at(std::string_view body) {
  auto type
    = cloudevents::parse_media_type(find_field(fields_, "content-type"));
  if (!type || body.empty())
    return;
  if (cloudevents::is_json(*type)
      && !cloudevents::is_json_text(body, limits::json_depth_max))
    warning_ = "the body is not valid JSON in UTF-8, so it is stored as bytes";
  else if (ascii::iequals(type->subtype, "x-www-form-urlencoded")
           && (body.starts_with('{') || body.starts_with('[')))
    warning_ = "the body is stored as a form; for JSON, use curl --json, or "
               "send Content-Type: application/json";
}

result<std::unique_ptr<plain_event>>
plain_event::read(std::string_view channel, std::string_view query,
                  std::span<const cloudevents::field> headers) {
  if (!has_type_parameter(query) || cloudevents::says_event(headers))
    return std::unique_ptr<plain_event>{};
  auto event = std::make_unique<plain_event>();
  EVENTD_TRY(event->take_query(query));
  EVENTD_TRY(event->take_headers(headers));
  event->has_given_id_ = event->attributes_.contains("id");
  if (!event->has_given_id_)
    EVENTD_TRY(event->set("id", new_uuid(), "the default"));
  // With one source for all channels, equal keys of two channels would count as
  // duplicates where their events meet.
  if (!event->attributes_.contains("source"))
    EVENTD_TRY(event->set("source", '/' + std::string{channel}, "the default"));
  event->fields_.push_back({"ce-specversion", "1.0"});
  for (const auto& [name, own] : event->attributes_)
    event->fields_.push_back({own.header, own.encoded});
  return event;
}

} // namespace eventd::runtime
