// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/shapes.hpp"

#include <bit>

#include "actors/base/object/canonical_json.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/message.hpp"
#include "actors/extensions/queue/route_index.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::management {

namespace {

/// In the order of `actors::property`.
constexpr auto properties_shape = std::to_array<member>({
  {"content_type", form::key, "null"},
  {"content_encoding", form::key, "null"},
  {"headers", form::table, "null"},
  {"delivery_mode", form::number, "null"},
  {"priority", form::number, "null"},
  {"correlation_id", form::key, "null"},
  {"reply_to", form::key, "null"},
  {"expiration", form::key, "null"},
  {"message_id", form::key, "null"},
  {"timestamp", form::number, "null"},
  {"type", form::key, "null"},
  {"user_id", form::key, "null"},
  {"app_id", form::key, "null"},
  {"cluster_id", form::key, "null"},
});

json::value converted(const json::value& given, form type) {
  if (type == form::table && given == json::array{})
    return json::object{};
  if (!given.is_string())
    return given;
  std::string_view text = given.get_string();
  if (type == form::tags) {
    json::array tags;
    while (!text.empty() && tags.size() <= UINT8_MAX)
      if (auto tag = cloudevents::trimmed(take_word(text, ',')); !tag.empty())
        tags.emplace_back(tag);
    return tags;
  }
  if ((type == form::flag || type == form::number) && text.size() <= UINT8_MAX)
    if (auto parsed = actors::parse_json(ascii::lower(text)))
      return *parsed;
  return given;
}

/// Returns what the value should be, or null if it fits.
const char* expected(const json::value& x, form type) {
  auto size
    = x.is_string() ? actors::from_stored(x.get_string()).size() : SIZE_MAX;
  switch (type) {
  case form::name:
    return size > 0 && size <= UINT8_MAX ? nullptr
                                         : "a string of 1 to 255 bytes";
  case form::key:
    return size <= UINT8_MAX ? nullptr : "a string of at most 255 bytes";
  case form::text:
    return x.is_string() ? nullptr : "a string";
  case form::flag:
    return x.is_bool() ? nullptr : "true or false";
  case form::number:
    return x.is_int64() ? nullptr : "an integer";
  case form::table:
    return x.is_object() ? nullptr : "an object";
  default:
    return x.is_array() && x.get_array().size() <= UINT8_MAX
               && std::ranges::all_of(x.get_array(), &json::value::is_string)
             ? nullptr
             : "a list of at most 255 strings";
  }
}

bool put_fields(std::string& out, const json::object& table);

/// Returns false if a name is too long. The parser has bounded the depth.
bool put_item(std::string& out, const json::value& x) {
  std::string bytes;
  auto type = 'V';
  auto fits = true;
  if (x.is_object()) {
    type = 'F';
    fits = put_fields(bytes, x.get_object());
  } else if (x.is_array()) {
    type = 'A';
    for (const auto& item : x.get_array())
      fits = fits && put_item(bytes, item);
  } else if (x.is_string()) {
    type = 'S';
    bytes = actors::from_stored(x.get_string());
  } else if (x.is_bool()) {
    type = 't';
    storage::put_fixed(bytes, x.get_bool());
  } else if (x.is_int64()) {
    type = 'l';
    storage::put_big_endian(bytes, static_cast<uint64_t>(x.get_int64()));
  } else if (x.is_number()) {
    type = 'd';
    storage::put_big_endian(bytes,
                            std::bit_cast<uint64_t>(x.to_number<double>()));
  }
  actors::add_item(out, type, bytes);
  return fits;
}

bool put_fields(std::string& out, const json::object& table) {
  return std::ranges::all_of(table, [&](const auto& field) {
    auto name = actors::from_stored(field.key());
    actors::put_short(out, name);
    return name.size() <= UINT8_MAX && put_item(out, field.value());
  });
}

result<std::string> encode_property(std::string_view key,
                                    const json::value& x) {
  if (x.is_object())
    return encode_table(x.get_object());
  if (x.is_string())
    return actors::from_stored(x.get_string());
  std::string bytes;
  auto number = static_cast<uint64_t>(x.get_int64());
  if (key == "timestamp")
    storage::put_big_endian(bytes, number);
  else if (number <= UINT8_MAX)
    bytes += static_cast<char>(number);
  else
    return failure{ec::invalid_request,
                   std::string{key} + " must be from 0 to 255"};
  return bytes;
}

} // namespace

result<json::object> read_shape(const json::object& given, shape wanted) {
  json::object entry(wanted.size());
  for (const auto& [key, type, fallback] : wanted) {
    const auto* found = given.if_contains(key);
    if (found && !found->is_null()) {
      if (const auto* proper
          = expected(entry[key] = converted(*found, type), type))
        return failure{ec::invalid_request,
                       std::string{key} + " must be " + proper};
    } else if (fallback.empty()) {
      return failure{ec::invalid_request, std::string{key} + " is missing"};
    } else if (fallback != "null") {
      entry[key] = actors::parse_json(fallback).value();
    }
  }
  return entry;
}

result<std::string> encode_table(const json::object& table) {
  std::string bytes;
  if (!put_fields(bytes, table) || !actors::is_valid_table(bytes))
    return failure{
      ec::invalid_request,
      "a table has a name of more than 255 bytes, or is nested too deep"};
  return bytes;
}

result<std::string> encode_properties(const json::object& given) {
  auto known = EVENTD_TRY(read_shape(given, properties_shape));
  std::array<std::string, properties_shape.size()> memory;
  actors::message_properties properties;
  for (size_t i = 0; i < memory.size(); ++i) {
    auto key = properties_shape.at(i).key;
    if (const auto* value = known.if_contains(key)) {
      auto bytes = EVENTD_TRY(encode_property(key, *value));
      properties[static_cast<actors::property>(i)] = memory.at(i) = bytes;
    }
  }
  return properties.encode();
}

std::string percent_encoded(std::string_view bytes, std::string_view space) {
  std::string text;
  for (auto c : bytes) {
    if (ascii::is_digit(c) || ascii::lower(c) != ascii::upper(c) || c == '.'
        || c == '-' || c == '_')
      text += c;
    else if (c == ' ')
      text += space;
    else
      ascii::append_hex(text += '%', static_cast<unsigned char>(c),
                        ascii::hex_case::upper);
  }
  return text;
}

std::string properties_key(const actors::queue_binding& binding) {
  auto key = percent_encoded(binding.key, "+");
  if (binding.arguments.empty())
    return key.empty() ? "~" : key;
  std::string hash;
  storage::put_fixed(
    hash, actors::stable_hash(actors::canonical_json(binding.arguments)));
  return key + '~' + to_url_base64(hash);
}

} // namespace eventd::runtime::management
