// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/openapi.hpp"

#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include <boost/json/parse.hpp>

#include "storage/model/ascii.hpp"
#include "tests/runtime/gateway/kube_api/openapi_references.hpp"

namespace eventd::tests {

namespace {

namespace json = boost::json;

/// A reader of gnostic's OpenAPIv2.proto, written from that file alone.
namespace gnostic_reader {

/// One field of a message: a number or flag, or text or another message.
struct proto_field {
  uint64_t number = 0;
  uint64_t value = 0;
  std::string_view bytes;
};

uint64_t read_number(std::string_view& from) {
  uint64_t made = 0;
  for (int shift = 0;; shift += 7) {
    auto byte = static_cast<unsigned char>(from.at(0));
    from.remove_prefix(1);
    made |= static_cast<uint64_t>(byte & 127) << shift;
    if (byte < 128)
      return made;
  }
}

std::vector<proto_field> read(std::string_view message) {
  std::vector<proto_field> made;
  while (!message.empty()) {
    auto tag = read_number(message);
    proto_field x{tag >> 3, read_number(message), {}};
    if ((tag & 7) == 2) {
      x.bytes = message.substr(0, x.value);
      // Does not throw: `at` reports missing bytes.
      message.remove_prefix(x.value);
    } else if ((tag & 7) != 0) {
      throw std::runtime_error{"a type of field that the file does not have"};
    }
    made.push_back(x);
  }
  return made;
}

/// Returns the only field of a message, which must have this number.
std::string_view inner(uint64_t number, std::string_view message) {
  auto all = read(message);
  if (all.size() != 1 || all[0].number != number)
    throw std::runtime_error{"not this field alone"};
  return all[0].bytes;
}

/// Message `Any`.
json::value any(std::string_view message) {
  return json::parse(inner(2, message));
}

/// The entry of a map: `NamedSchema`, `NamedAny` and the like.
template <class Read>
void add_named(json::object& to, std::string_view message, Read read_value) {
  auto all = read(message);
  to[all.at(0).bytes] = read_value(all.at(1).bytes);
}

template <class Read>
json::object map(uint64_t number, std::string_view message, Read read_value) {
  json::object made;
  for (const auto& x : read(message)) {
    REQUIRE(x.number == number);
    add_named(made, x.bytes, read_value);
  }
  return made;
}

void append(json::object& to, std::string_view name, json::value x) {
  auto& list = to[name];
  if (list.is_null())
    list.emplace_array();
  list.as_array().push_back(std::move(x));
}

json::value schema(std::string_view message) {
  json::object made;
  for (const auto& x : read(message)) {
    if (x.number == 1)
      made["$ref"] = x.bytes;
    else if (x.number == 2)
      made["format"] = x.bytes;
    else if (x.number == 4)
      made["description"] = x.bytes;
    else if (x.number == 19)
      append(made, "required", json::string{x.bytes});
    else if (x.number == 20)
      append(made, "enum", any(x.bytes));
    else if (x.number == 21)
      made["additionalProperties"] = schema(inner(1, x.bytes));
    else if (x.number == 22)
      made["type"] = inner(1, x.bytes);
    else if (x.number == 23)
      made["items"] = schema(inner(1, x.bytes));
    else if (x.number == 25)
      made["properties"] = map(1, x.bytes, schema);
    else if (x.number == 27)
      made["readOnly"] = x.value != 0;
    else if (x.number == 31)
      add_named(made, x.bytes, any);
    else
      FAIL("field " << x.number << " of Schema");
  }
  return made;
}

/// Message `ParametersItem`.
json::value parameter(std::string_view message) {
  auto all = read(inner(1, message));
  REQUIRE(all.size() == 1);
  bool in_body = all[0].number == 1;
  using names = std::vector<std::string_view>;
  names members{"", "description", "name", "in", "required", "schema"};
  auto content = all[0].bytes;
  if (!in_body) {
    all = read(content);
    REQUIRE(all.size() == 1);
    members = all[0].number == 3
                ? names{"", "required", "in", "description", "name", "", "type"}
                : names{"", "required", "in", "description", "name", "type"};
    content = all[0].bytes;
  }
  json::object made;
  for (const auto& x : read(content)) {
    auto name = members.at(x.number);
    if (name == "required")
      made[name] = x.value != 0;
    else if (name == "schema")
      made[name] = schema(x.bytes);
    else
      made[name] = x.bytes;
  }
  return made;
}

/// Message `ResponseValue`.
json::value response(std::string_view message) {
  auto all = read(inner(1, message));
  REQUIRE(all.at(0).number == 1);
  REQUIRE(all.at(1).number == 2);
  return json::object{{"description", all[0].bytes},
                      {"schema", schema(inner(1, all[1].bytes))}};
}

json::value operation(std::string_view message) {
  json::object made;
  for (const auto& x : read(message)) {
    if (x.number == 7)
      append(made, "consumes", json::string{x.bytes});
    else if (x.number == 8)
      append(made, "parameters", parameter(x.bytes));
    else if (x.number == 9)
      made["responses"] = map(1, x.bytes, response);
    else if (x.number == 13)
      add_named(made, x.bytes, any);
    else
      FAIL("field " << x.number << " of Operation");
  }
  return made;
}

json::value path(std::string_view message) {
  constexpr std::string_view methods[]{
    "", "", "get", "put", "post", "delete", "options", "head", "patch"};
  json::object made;
  for (const auto& x : read(message))
    if (x.number == 9)
      append(made, "parameters", parameter(x.bytes));
    else
      made[methods[x.number]] = operation(x.bytes);
  return made;
}

json::object document(std::string_view message) {
  auto all = read(message);
  REQUIRE(all.size() == 4);
  REQUIRE(all[0].number == 1);
  REQUIRE(all[1].number == 2);
  REQUIRE(all[2].number == 8);
  REQUIRE(all[3].number == 9);
  auto info = read(all[1].bytes);
  return {
    {"swagger", all[0].bytes},
    {"info", {{"title", info.at(0).bytes}, {"version", info.at(1).bytes}}},
    {"paths", map(2, all[2].bytes, path)},
    {"definitions", map(1, all[3].bytes, schema)}};
}

} // namespace gnostic_reader

TEST_CASE("OpenAPI 2 says the same in protobuf as in JSON",
          "[runtime][api][openapi]") {
  auto wanted = runtime::openapi_v2_document();
  auto made = gnostic_reader::document(runtime::openapi_v2_protobuf(wanted));
  for (auto part : {"paths", "definitions"})
    for (const auto& [key, value] : wanted.at(part).as_object()) {
      INFO(std::string_view{key});
      CHECK(made.at(part).at(key) == value);
    }
  CHECK(made == wanted);
}

TEST_CASE("the document of OpenAPI 2 has all schemas that it refers to",
          "[runtime][api][openapi]") {
  auto document = runtime::openapi_v2_document();
  CHECK(dead_references(document, "#/definitions/",
                        document.at("definitions").as_object())
        == "");
}

} // namespace

} // namespace eventd::tests

TEST_CASE("an empty part of the document is written as an empty message",
          "[api][openapi]") {
  boost::json::object document{{"swagger", "2.0"},
                               {"info", {{"title", "t"}, {"version", "v"}}}};
  document["paths"].emplace_object();
  document["definitions"].emplace_object();
  CHECK(eventd::ascii::hex(eventd::runtime::openapi_v2_protobuf(document))
        == "0a03322e3012060a017412017642004a00");
}
