// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/queues/queues.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

TEST_CASE("a name in AMQP is stored under this name", "[kind][queue]") {
  for (auto [given, stored] :
       {std::pair{"jobs", "jobs"},
        {"Jobs", "jobs-bde3b42aea0e"},
        {"xing.rpc", "xing-rpc-8cdee32f906e"},
        {"w1@h.celery.pidbox", "w1-h-celery-pidbox-5d380d0733c3"},
        {"\xff", "6eeb02864c72"}})
    CHECK(object_name_for(given) == stored);
  CHECK(object_name_for(std::string(63, 'a')) == std::string(63, 'a'));
  CHECK(object_name_for(std::string(64, 'a'))
        == std::string(40, 'a') + "-e5bb5ef34978");
  for (auto [given, stored] : {std::pair{"ä", "ä"},
                               {"\xff", "base64:/w=="},
                               {"base64:", "base64:YmFzZTY0Og=="}}) {
    CHECK(to_stored(given) == stored);
    CHECK(from_stored(stored) == given);
  }
}

TEST_CASE("a Queue is refused with the field that is wrong", "[kind][queue]") {
  tests::check_accepted(
    queue_kind,
    {"", R"("spec": {"durable": false, "memory": {"node": "1", "run": "r"}})",
     R"("spec": {"bindings": [{"exchange": "a.b", "routingKey": "#"}]})"});
  tests::check_refused(
    queue_kind,
    {{R"("spec": {"name": "other"})", "metadata.name"},
     {R"("spec": {"durable": false})", "spec.durable"},
     {R"("spec": {"memory": {"node": "x", "run": "r"}})", "spec.memory.node"},
     {R"("spec": {"bindings": [{"exchange": ""}]})",
      "spec.bindings[0].exchange"}});
  auto durable = tests::object_of(queue_kind);
  auto moved = tests::object_of(
    queue_kind, R"("spec": {"memory": {"node": "1", "run": "r"}})");
  CHECK(tests::admitted(queue_kind, moved, &durable).error().field
        == "spec.memory");
  CHECK(queue_kind.read_log(durable).value().settings.keep_from.has_value());
}

TEST_CASE("a bad or unsupported argument of a queue is named",
          "[kind][queue]") {
  auto good = tests::document(R"({"x-message-ttl": 0, "x-expires": 1,
    "x-delivery-limit": -1, "x-queue-type": "quorum", "unknown": 1})");
  auto rules = read_queue_rules(good, "a").value();
  CHECK(rules.ttl_ms == 0U);
  CHECK_FALSE(rules.delivery_limit);
  auto bad = tests::document(R"({"x-message-ttl": -1, "x-expires": 0,
    "x-max-length": "1", "x-overflow": "grow", "x-queue-type": "stream",
    "x-max-priority": 5, "x-dead-letter-routing-key": "alone",
    "x-single-active-consumer": 1})");
  for (const auto& [key, value] : bad) {
    auto given = good;
    given[key] = value;
    tests::check_refused(read_queue_rules(given, "a"), ec::invalid_resource,
                         path_to("a", key));
  }
}

TEST_CASE("a routing key without a value gets a warning", "[kind][queue]") {
  auto warnings = queue_kind.warn(parse_document(R"({"spec": {"bindings":
    [{}, {"routingKey": ""}, {"routingKey": null}]}})")
                                    .value());
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].starts_with("spec.bindings[2].routingKey has no value"));
}

TEST_CASE("these annotations make a Channel an exchange", "[kind][queue]") {
  auto good = tests::channel("{}", R"({
    "amqp.eventd.dev/type": "x-delayed-message",
    "amqp.eventd.dev/delayed-type": "topic",
    "amqp.eventd.dev/name": "Jobs", "amqp.eventd.dev/durable": "false",
    "amqp.eventd.dev/auto-delete": "true", "amqp.eventd.dev/internal": "true",
    "amqp.eventd.dev/owns-channel": "true",
    "amqp.eventd.dev/alternate-exchange": "rest",
    "exchange.eventd.dev/ignored-arguments": "{\"own\":1}",
    "amqp.eventd.dev/bindings":
    "[{\"exchange\":\"a\",\"routingKey\":\"#\"}]"})");
  good["metadata"].at("name") = object_name_for("Jobs");
  CHECK(tests::admitted(channel_kind, good).has_value());
  auto x = read_exchange(good).value().value();
  CHECK(exchange_annotations(&x) == object_at(good, "metadata.annotations"));
  CHECK_FALSE(read_exchange(tests::channel()).value());
  for (const auto* key : {"type", "name", "durable", "bindings", "unknown"}) {
    auto bad = good;
    bad["metadata"].at("annotations").as_object()[exchange_key(key)] = "x";
    CAPTURE(key);
    CHECK(tests::admitted(channel_kind, bad).error().field.find(key)
          != std::string::npos);
  }
}

} // namespace eventd::actors
