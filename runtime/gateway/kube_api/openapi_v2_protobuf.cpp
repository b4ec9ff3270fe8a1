// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <protozero/pbf_writer.hpp>

#include "runtime/gateway/kube_api/openapi.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime {

namespace {

/// Named, because the files of a folder may be compiled as one.
namespace gnostic {

namespace json = boost::json;

/// Builds a protobuf message. It does not use protozero's nested writers,
/// because they leave out empty messages.
class message {
public:
  /// Adds a string, or another message.
  message& add(uint32_t field, std::string_view bytes) {
    protozero::pbf_writer{bytes_}.add_bytes(field, bytes.data(), bytes.size());
    return *this;
  }
  message& add(uint32_t field, const message& x) {
    return add(field, x.bytes_);
  }
  message& flag(uint32_t field, bool x) {
    protozero::pbf_writer{bytes_}.add_bool(field, x);
    return *this;
  }
  std::string take() { return std::move(bytes_); }

private:
  std::string bytes_;
};

message text(const json::value& x) {
  return message{}.add(1, x.as_string());
}

/// gnostic stores values of any type as YAML, and JSON is valid YAML.
message any(const json::value& x) {
  return message{}.add(2, json::serialize(x));
}

/// One member of a JSON object, as gnostic stores it.
message named(std::string_view name, const message& value) {
  return message{}.add(1, name).add(2, value);
}

/// Makes a message with each member of an object in the repeated `field`.
message all_named(uint32_t field, const json::value& members,
                  message (*encode)(const json::object&)) {
  message made;
  for (const auto& x : members.as_object())
    made.add(field, named(x.key(), encode(x.value().as_object())));
  return made;
}

/// The field number for a member of a JSON object.
struct plain_member {
  std::string_view name;
  uint32_t field;
};

/// Adds a member that is a string or boolean, or whose name begins with "x-".
/// @param extensions the number of the field `vendor_extension`
void add_plain(message& out, const json::key_value_pair& x,
               std::span<const plain_member> known, uint32_t extensions) {
  std::string_view name = x.key();
  if (name.starts_with("x-")) {
    out.add(extensions, named(name, any(x.value())));
    return;
  }
  for (const auto& row : known)
    if (row.name == name) {
      if (x.value().is_bool())
        out.flag(row.field, x.value().get_bool());
      else
        out.add(row.field, x.value().as_string());
      return;
    }
  EVENTD_ASSERT(!"every member has a field number here");
}

/// Message `Schema`.
message schema_message(const json::object& x) {
  constexpr auto plain = std::to_array<plain_member>(
    {{"$ref", 1}, {"format", 2}, {"description", 4}, {"readOnly", 27}});
  message made;
  for (const auto& member : x) {
    const auto& value = member.value();
    if (member.key() == "required") {
      for (const auto& name : value.as_array())
        made.add(19, name.as_string());
    } else if (member.key() == "enum") {
      for (const auto& word : value.as_array())
        made.add(20, any(word));
    } else if (member.key() == "additionalProperties") {
      made.add(21, message{}.add(1, schema_message(value.as_object())));
    } else if (member.key() == "type") {
      made.add(22, text(value));
    } else if (member.key() == "items") {
      made.add(23, message{}.add(1, schema_message(value.as_object())));
    } else if (member.key() == "properties") {
      made.add(25, all_named(1, value, schema_message));
    } else {
      add_plain(made, member, plain, 31);
    }
  }
  return made;
}

/// Message `ParametersItem`.
message parameter_message(const json::object& x) {
  constexpr auto in_body = std::to_array<plain_member>(
    {{"description", 1}, {"name", 2}, {"in", 3}, {"required", 4}});
  constexpr auto in_query = std::to_array<plain_member>(
    {{"required", 1}, {"in", 2}, {"description", 3}, {"name", 4}, {"type", 6}});
  constexpr auto in_path = std::to_array<plain_member>(
    {{"required", 1}, {"in", 2}, {"description", 3}, {"name", 4}, {"type", 5}});
  message made;
  auto add_all = [&](auto& known, uint32_t extensions) {
    for (const auto& member : x)
      if (member.key() == "schema")
        made.add(5, schema_message(member.value().as_object()));
      else
        add_plain(made, member, known, extensions);
  };
  message parameter;
  if (x.at("in") == "body") {
    add_all(in_body, 6);
    parameter.add(1, made);
  } else if (x.at("in") == "query") {
    add_all(in_query, 23);
    parameter.add(2, message{}.add(3, made));
  } else {
    add_all(in_path, 22);
    parameter.add(2, message{}.add(4, made));
  }
  return message{}.add(1, parameter);
}

/// Message `ResponseValue`.
message response_message(const json::object& x) {
  constexpr auto plain = std::to_array<plain_member>({{"description", 1}});
  message made;
  for (const auto& member : x)
    if (member.key() == "schema")
      made.add(2, message{}.add(1, schema_message(member.value().as_object())));
    else
      add_plain(made, member, plain, 5);
  return message{}.add(1, made);
}

/// Message `Operation`.
message operation_message(const json::object& x) {
  message made;
  for (const auto& member : x) {
    const auto& value = member.value();
    if (member.key() == "consumes") {
      for (const auto& type : value.as_array())
        made.add(7, type.as_string());
    } else if (member.key() == "parameters") {
      for (const auto& row : value.as_array())
        made.add(8, parameter_message(row.as_object()));
    } else if (member.key() == "responses") {
      made.add(9, all_named(1, value, response_message));
    } else {
      add_plain(made, member, {}, 13);
    }
  }
  return made;
}

/// Message `PathItem`.
message path_message(const json::object& x) {
  constexpr auto methods = std::to_array<plain_member>(
    {{"get", 2}, {"put", 3}, {"post", 4}, {"delete", 5}, {"patch", 8}});
  message made;
  for (const auto& row : methods)
    if (const auto* operation = x.if_contains(row.name))
      made.add(row.field, operation_message(operation->as_object()));
  if (const auto* parameters = x.if_contains("parameters"))
    for (const auto& row : parameters->as_array())
      made.add(9, parameter_message(row.as_object()));
  return made;
}

} // namespace gnostic

} // namespace

std::string openapi_v2_protobuf(const boost::json::object& document) {
  using namespace gnostic;
  const auto& info = document.at("info").as_object();
  return gnostic::message{}
    .add(1, document.at("swagger").as_string())
    .add(2, gnostic::message{}
              .add(1, info.at("title").as_string())
              .add(2, info.at("version").as_string()))
    .add(8, all_named(2, document.at("paths"), path_message))
    .add(9, all_named(1, document.at("definitions"), schema_message))
    .take();
}

} // namespace eventd::runtime
