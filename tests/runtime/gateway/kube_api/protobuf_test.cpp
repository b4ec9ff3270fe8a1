// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/protobuf.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/kind/kind.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "actors/objects/registry/registry.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

namespace json = boost::json;

std::string from_hex(std::string_view text) {
  auto digit = [](char c) { return c < 'a' ? c - '0' : c - 'a' + 10; };
  std::string made;
  for (size_t i = 0; i + 1 < text.size(); i += 2)
    made += static_cast<char>(digit(text[i]) * 16 + digit(text[i + 1]));
  return made;
}

/// Returns a field with at most 127 bytes.
std::string with_bytes(int number, std::string_view bytes) {
  std::string made{static_cast<char>(number * 8 + 2),
                   static_cast<char>(bytes.size())};
  return made.append(bytes);
}

std::string with_number(int number, int value) {
  return {static_cast<char>(number * 8), static_cast<char>(value)};
}

/// What `kubectl auth can-i create configmaps -n prod` (1.32) sends.
const auto can_i = from_hex(
  "6b3873000a320a17617574686f72697a6174696f6e2e6b38732e696f2f76311217"
  "53656c665375626a65637441636365737352657669657712420a100a0012001a00"
  "22002a0032003800420012240a220a0470726f6412066372656174651a0022002a"
  "0a636f6e6669676d61707332003a001a08080012001a0020001a002200");

/// What kubectl 1.32 sends, and what it means.
struct kubectl_request {
  std::string_view command;
  std::string_view bytes;
  std::string_view json;
};

const auto kubectl_requests = std::to_array<kubectl_request>({
  {"kubectl create token robot --duration=10m",
   "6b3873000a280a1861757468656e7469636174696f6e2e6b38732e696f2f"
   "7631120c546f6b656e52657175657374121d0a100a0012001a0022002a00"
   "320038004200120320d8041a040a0012001a002200",
   R"({"apiVersion":"authentication.k8s.io/v1",
  "kind":"TokenRequest","spec":{"expirationSeconds":600}})"},
  {"kubectl create secret generic pw --from-literal=user=ann "
   "--from-literal=empty=",
   "6b3873000a0c0a0276311206536563726574122e0a120a02707712001a00"
   "22002a0032003800420012090a05656d7074791200120b0a047573657212"
   "03616e6e1a001a002200",
   R"({"apiVersion":"v1","kind":"Secret","metadata":{"name":"pw"},
  "data":{"user":"YW5u","empty":""}})"},
  {"kubectl create service clusterip web --tcp=80:8080 --tcp=443:https",
   "6b3873000a0d0a027631120753657276696365128d010a1f0a0377656212"
   "001a0022002a003200380042005a0a0a03617070120377656212660a1b0a"
   "0738302d38303830120354435018502207080010903f1a0028000a220a09"
   "3434332d6874747073120354435018bb03220b080110001a056874747073"
   "2800120a0a0361707012037765621a002209436c757374657249503a0042"
   "0052005a00600068001a020a001a002200",
   R"({"apiVersion":"v1","kind":"Service",
  "metadata":{"name":"web","labels":{"app":"web"}},
  "spec":{"type":"ClusterIP","selector":{"app":"web"},"ports":[
    {"name":"80-8080","protocol":"TCP","port":80,"targetPort":8080},
    {"name":"443-https","protocol":"TCP","port":443,"targetPort":"https"}]}})"},
  {"kubectl create role r --verb=get,list --resource=configmaps",
   "6b3873000a240a1c726261632e617574686f72697a6174696f6e2e6b3873"
   "2e696f2f76311204526f6c65122e0a110a017212001a0022002a00320038"
   "00420012190a036765740a046c69737412001a0a636f6e6669676d617073"
   "1a002200",
   R"({"apiVersion":"rbac.authorization.k8s.io/v1","kind":"Role",
  "metadata":{"name":"r"},"rules":[{"verbs":["get","list"],
    "apiGroups":[""],"resources":["configmaps"]}]})"},
});

/// One field of each type.
namespace every_type {

using actors::field;
using actors::schema;
using actors::value_type;

constexpr schema number_or_text{value_type::number_or_text};
constexpr auto port_fields = std::to_array<field>({
  {"name", &actors::schemas::text, "", 1},
  {"target", &number_or_text, "", 4},
});
constexpr schema port{value_type::object, port_fields};
constexpr schema ports{value_type::list, {}, &port};
constexpr auto fields = std::to_array<field>({
  {"text", &actors::schemas::text, "", 1},
  {"number", &actors::schemas::integer, "", 2},
  {"flag", &actors::schemas::boolean, "", 3},
  {"time", &actors::schemas::time, "", 4},
  {"bytes", &actors::schemas::bytes, "", 5},
  {"texts", &actors::schemas::texts, "", 6},
  {"labels", &actors::schemas::text_map, "", 7},
  {"secrets", &actors::schemas::bytes_map, "", 8},
  {"ports", &ports, "", 9},
  {"status", &actors::schemas::open_object, "", 10},
  {"extra", &actors::schemas::any, ""},
});
constexpr schema all{value_type::object, fields};

} // namespace every_type

} // namespace

TEST_CASE("requests of kubectl become the JSON that they stand for",
          "[api][protobuf]") {
  auto review = decode_protobuf(can_i);
  REQUIRE(review.has_value());
  CHECK(*review == json::parse(R"({"apiVersion":"authorization.k8s.io/v1",
             "kind":"SelfSubjectAccessReview",
             "spec":{"resourceAttributes":{"namespace":"prod","verb":"create",
               "resource":"configmaps"}}})"));
  for (const auto& row : kubectl_requests) {
    INFO(row.command);
    auto made = decode_protobuf(from_hex(row.bytes));
    REQUIRE(made.has_value());
    CHECK(*made == json::parse(row.json));
  }
}

TEST_CASE("each type of a schema has its form, and what is not set is left out",
          "[api][protobuf]") {
  struct row {
    std::string bytes;
    std::string_view json;
  };
  auto entry = [](std::string_view key, std::string_view value) {
    return with_bytes(1, key) + with_bytes(2, value);
  };
  auto target
    = [](const std::string& x) { return with_bytes(9, with_bytes(4, x)); };
  for (const auto& [bytes, text] : {
         row{"", "{}"},
         row{with_bytes(1, "a"), R"({"text":"a"})"},
         row{with_bytes(1, ""), "{}"},
         row{with_number(2, 5), R"({"number":5})"},
         row{with_number(2, 0), "{}"},
         row{"\x10\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01",
             R"({"number":-1})"},
         row{with_number(3, 1), R"({"flag":true})"},
         row{with_bytes(4, with_number(1, 60)),
             R"({"time":"1970-01-01T00:01:00Z"})"},
         row{with_bytes(4, ""), "{}"},
         row{with_bytes(5, "any"), R"({"bytes":"YW55"})"},
         // In a list and a map, an empty text is a value.
         row{with_bytes(6, "") + with_bytes(6, "b"), R"({"texts":["","b"]})"},
         row{with_bytes(7, entry("a", "")) + with_bytes(7, entry("b", "c")),
             R"({"labels":{"a":"","b":"c"}})"},
         row{with_bytes(8, entry("key", "any")),
             R"({"secrets":{"key":"YW55"}})"},
         row{target(with_number(2, 80)), R"({"ports":[{"target":80}]})"},
         row{target(with_number(1, 1) + with_bytes(3, "web")),
             R"({"ports":[{"target":"web"}]})"},
         row{with_bytes(10, entry("a", "b")), "{}"},
         row{with_bytes(11, "of a newer version"), "{}"},
       }) {
    INFO(text);
    auto made = decode_message(bytes, every_type::all);
    REQUIRE(made.has_value());
    CHECK(json::serialize(*made) == text);
  }
}

TEST_CASE("a damaged message is refused with the place of the damage",
          "[api][protobuf]") {
  struct row {
    std::string bytes;
    std::string_view field;
  };
  for (const auto& [bytes, field] : {
         row{"\x0a\x05"
             "ab",
             ""},                                  // Shorter than it says.
         row{"\x0a", ""},                          // Without its length.
         row{std::string(11, '\xff'), ""},         // An endless number.
         row{with_bytes(0, "a"), ""},              // A field 0.
         row{"\x0b", ""},                          // A group.
         row{"\x0a\x81\x80\x80\x80\x10z", ""},     // A length of 2^32 + 1.
         row{"\x88\x80\x80\x80\x10\x01", ""},      // A tag beyond 32 bits.
         row{"\x59z", ""},                         // A fixed number, cut.
         row{with_bytes(1, "\xff"), "text"},       // Not UTF-8.
         row{with_number(1, 5), "text"},           // A number for a text,
         row{with_bytes(2, "5"), "number"},        // and the reverse.
         row{with_bytes(7, "\x0a\x05"), "labels"}, // An entry that is cut.
         row{with_bytes(9, with_bytes(1, "\xff")), "ports.name"},
         row{with_bytes(4, "\x08\xff\xff\xff\xff\xff\x7f"), "time"},
       }) {
    auto made = decode_message(bytes, every_type::all);
    REQUIRE(!made.has_value());
    CHECK(made.error() == ec::invalid_request);
    CHECK(made.error().field == field);
  }
}

TEST_CASE("a body that was cut is refused, and so is a kind without numbers",
          "[api][protobuf]") {
  // The message lies between the names of its type and two empty fields.
  constexpr size_t begin = 56;
  for (size_t size = 0; size < can_i.size() - 4; ++size) {
    INFO(size);
    CHECK(decode_protobuf(can_i.substr(0, size)).has_value()
          == (size == begin));
  }
  CHECK(decode_protobuf("{}").error() == ec::invalid_request);
  auto channel = from_hex("6b387300")
                 + with_bytes(1, with_bytes(1, "messaging.knative.dev/v1")
                                   + with_bytes(2, "Channel"));
  CHECK(decode_protobuf(channel).error() == ec::unsupported_media);
}

TEST_CASE("a kind that has a protobuf form has all of its fields there",
          "[api][protobuf]") {
  for (const auto* kind : actors::kinds()) {
    INFO(kind->name);
    const auto& fields = kind->fields->fields;
    auto has_number = [](const auto& x) { return x.number != 0; };
    CHECK((std::ranges::all_of(fields, has_number)
           || std::ranges::none_of(fields, has_number)));
  }
}

TEST_CASE("DeleteOptions have Kubernetes' field numbers", "[api][protobuf]") {
  auto options
    = with_number(1, 9) + with_bytes(2, with_bytes(1, "u") + with_bytes(2, "7"))
      + with_number(3, 1) + with_bytes(4, "Orphan") + with_bytes(5, "All");
  auto type = with_bytes(1, "v1") + with_bytes(2, "DeleteOptions");
  auto made = decode_protobuf(from_hex("6b387300") + with_bytes(1, type)
                              + with_bytes(2, options));
  REQUIRE(made.has_value());
  CHECK(*made == json::parse(R"({"apiVersion":"v1","kind":"DeleteOptions",
    "gracePeriodSeconds":9,"preconditions":{"uid":"u","resourceVersion":"7"},
    "orphanDependents":true,"propagationPolicy":"Orphan","dryRun":["All"]})"));
}

TEST_CASE("a probe in protobuf becomes the same as in JSON",
          "[api][protobuf]") {
  auto port = with_number(1, 0) + with_number(2, 80) + with_bytes(3, "");
  auto header = with_bytes(5, with_bytes(1, "a") + with_bytes(2, "b"));
  for (const auto& [handler, members] :
       {std::pair{with_bytes(1, with_bytes(1, "/ok") + with_bytes(1, "-q")),
                  R"({"exec": {"command": ["/ok", "-q"]}})"},
        {with_bytes(2, with_bytes(1, "/up") + with_bytes(2, port) + header),
         R"({"httpGet": {"path": "/up", "port": 80,
                         "httpHeaders": [{"name": "a", "value": "b"}]}})"},
        {with_bytes(3, with_bytes(1, port)), R"({"tcpSocket": {"port": 80}})"},
        {with_bytes(4, with_number(1, 80)), R"({"grpc": {"port": 80}})"}}) {
    auto probe = with_bytes(1, handler) + with_number(3, 0) + with_number(4, 7);
    auto read
      = decode_message(with_bytes(10, probe), actors::pod_shapes::container);
    REQUIRE(read.has_value());
    auto wanted = json::parse(members).as_object();
    wanted["periodSeconds"] = 7;
    CHECK(read->at("livenessProbe") == wanted);
  }
}
