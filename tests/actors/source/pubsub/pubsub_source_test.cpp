// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>

#include "actors/source/kinds.hpp"
#include "actors/source/plan.hpp"
#include "storage/model/base64.hpp"
#include "tests/actors/kind/admission.hpp"
#include "tests/actors/source/pubsub/test_key.hpp"

/// Other tests use the same short names, so these have their own namespace.
namespace eventd::actors::pubsub_objects {

namespace {

std::string spec(const std::string& members) {
  return R"("spec":{)" + members
         + R"("sink":{"apiVersion":"v1","kind":"Service","name":"shop"}})";
}

const std::string topic = R"("googleCloudProject":"shop-1","topic":"orders",)";
const std::string account
  = R"("gcpCredsSecret":{"name":"google-cloud-key","key":"key.json"},)";
const char* emulator = R"({"eventd.dev/pubsub-url":"http://127.0.0.1:8085/"})";

source_context context_of(const std::string& key_file) {
  source_context in;
  in.find = [key_file](const reference&) -> std::optional<json::object> {
    return json::object{{"data", {{"key.json", to_base64(key_file)}}}};
  };
  return in;
}

} // namespace

TEST_CASE("a GcpPubSubSource names a topic and an account",
          "[source][pubsub]") {
  auto good = spec(topic + account);
  tests::check_accepted(pubsub_source_kind, {good.c_str()});
  struct row {
    std::string members;
    const char* field;
  };
  const row refused[]{
    {spec(topic), "spec.gcpCredsSecret"},
    {spec(account + R"("googleCloudProject":"shop",)"), "spec.topic"},
    {spec(account
          + R"("googleCloudProject":"shop","topic":"projects/a/topics/b",)"),
     "spec.topic"},
    {spec(account + R"("googleCloudProject":"a/../b?:shop","topic":"orders",)"),
     "spec.googleCloudProject"},
    {spec(account + R"("googleCloudProject":"a/b","topic":"orders",)"),
     "spec.googleCloudProject"},
  };
  for (const auto& x : refused)
    tests::check_refused(pubsub_source_kind, {{x.members.c_str(), x.field}});
  auto object = tests::object_of(pubsub_source_kind, spec(topic), emulator);
  CHECK(tests::admitted(pubsub_source_kind, object).has_value());
}

TEST_CASE("a GcpPubSubSource keeps its topic", "[source][pubsub]") {
  auto old = tests::object_of(pubsub_source_kind, spec(topic), emulator);
  auto changed = old;
  changed["spec"].as_object()["topic"] = "others";
  CHECK(tests::admitted(pubsub_source_kind, old, &old).has_value());
  auto answer = tests::admitted(pubsub_source_kind, changed, &old);
  REQUIRE_FALSE(answer.has_value());
  CHECK(answer.error() == ec::immutable_field);
}

TEST_CASE("a GcpPubSubSource reads the key of its account",
          "[source][pubsub]") {
  auto object = tests::object_of(pubsub_source_kind, spec(topic + account));
  auto first_url = [&](const std::string& key_file) {
    auto plan = pubsub_source_kind.read_source(object, context_of(key_file));
    if (!plan)
      return plan.error().reason;
    CHECK((*plan)->attributes.front().second
          == "//pubsub.googleapis.com/shop-1/topics/orders");
    auto readers = (*plan)->begin({}, 0);
    REQUIRE(readers.size() == 1);
    auto step = readers[0]->next(0);
    return std::get<http_call>(std::get<host_request>(step)).url;
  };
  CHECK(first_url(tests::test_key_file("http://t/")) == "http://t/");
  CHECK(first_url("{}") == "InvalidKey");
}

} // namespace eventd::actors::pubsub_objects
