// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/message.hpp"

#include "actors/channel/fingerprint.hpp"
#include "actors/kind/queues/queues.hpp"
#include "tests/actors/extensions/queue/messages.hpp"
#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

using namespace std::string_literals;

TEST_CASE("properties that must fit lose their largest headers", "[queue]") {
  auto given = tests::amqp_properties(
    {{property::message_id, "id"},
     {property::headers,
      tests::amqp_table({{"large", 'S', std::string(900, 'x')},
                         {"medium", 'S', std::string(500, 'x')},
                         {"small", 'S', "x"}})}});
  for (auto [most, omitted] : {std::pair{1'000U, 1}, {500U, 2}}) {
    auto bytes = properties_within({"", "", given}, most);
    CHECK(bytes.size() <= most);
    auto properties = message_properties::parse(bytes).value();
    auto headers = properties.get(property::headers);
    CHECK(properties.get(property::message_id) == "id");
    CHECK(find_field(headers, "small"));
    CHECK(find_field(headers, "x-eventd-omitted-headers").value().number()
          == omitted);
  }
}

TEST_CASE("the envelope of a message is stored as these bytes", "[queue]") {
  auto properties = tests::amqp_properties({{property::content_type, "t/p"},
                                            {property::headers, "\1hV"},
                                            {property::delivery_mode, "\2"},
                                            {property::timestamp, "12345678"},
                                            {property::app_id, ""}});
  auto x = with_envelope(tests::one_event("1", "data")[0],
                         {"x", "key", properties}, "body", 0);
  CHECK(x[0].find_header("eventd-amqp").value().value
        == "\1x\3key\xb0\x48\3t/p\0\0\0\3\1hV\00212345678\0"s);
  CHECK(x[0].find_header("eventd-amqp-body").value().value == "body");
  CHECK(body_of(x[0]) == "body");
  CHECK(envelope::of(x[0]).value().parsed().encode() == properties);
  CHECK_FALSE(tests::amqp_message(0)[0].find_header(body_header));
  for (const auto& bad : {""s, "\0\1"s, "\x80\0"s, properties + 'x'})
    CHECK_FALSE(message_properties::parse(bad));
}

TEST_CASE("any event can leave as a message", "[queue]") {
  auto event = tests::one_event("7");
  CHECK_FALSE(envelope::of(event[0]));
  std::string memory;
  auto x = envelope::of(event[0], memory);
  CHECK(x.key == "test");
  CHECK(x.parsed().get(property::message_id) == "7");
  CHECK(table_to_json(x.parsed().get(property::headers))
        == tests::document(R"({"ce-specversion": "1.0", "ce-id": "7",
          "ce-source": "/tests", "ce-type": "test"})"));
}

TEST_CASE("x-death counts the deaths for each queue and reason", "[queue]") {
  auto x = tests::amqp_message(
    0, "body", tests::amqp_properties({{property::expiration, "60"}}));
  auto die = [&, token = 0](const char* name, death_reason why) mutable {
    queue_spec queue;
    queue.name = name;
    queue.rules = {.dead_letter_exchange = "dlx", .dead_letter_key = "dead"};
    auto before = fingerprint_of(x[0]);
    x = dead_letter_of(x[0], queue, why, 5'000, ++token);
    CHECK(fingerprint_of(x[0]) != before);
    return envelope::of(x[0]).value().parsed().get(property::headers);
  };
  CHECK(closes_cycle(die("a", death_reason::expired), "a"));
  CHECK_FALSE(closes_cycle(die("b", death_reason::rejected), "a"));
  auto wanted = tests::document(R"({"x-death": [
    {"count": 2, "reason": "expired", "queue": "a", "time": 5,
     "exchange": "ex", "routing-keys": ["key"], "original-expiration": "60"},
    {"count": 1, "reason": "rejected", "queue": "b", "time": 5,
     "exchange": "dlx", "routing-keys": ["dead"]}],
    "x-first-death-exchange": "ex", "x-first-death-queue": "a",
    "x-first-death-reason": "expired", "x-last-death-exchange": "dlx",
    "x-last-death-queue": "a", "x-last-death-reason": "expired"})");
  CHECK(table_to_json(die("a", death_reason::expired)) == wanted);
  CHECK(x[0].find_header("eventd-amqp-deaths").value().value == "3");
  CHECK(body_of(x[0]) == "body");
}

} // namespace eventd::actors
