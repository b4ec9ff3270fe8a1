// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/amqp_event.hpp"

#include <map>

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/fingerprint.hpp"
#include "tests/actors/extensions/queue/messages.hpp"

namespace eventd::runtime::engine {

using actors::property;

TEST_CASE("the event of a message shows what CloudEvents allows", "[amqp]") {
  auto headers = tests::amqp_table({{"tries", 'b', "\3"},
                                    {"Not-Valid", 'S', "x"},
                                    {"id", 'S', "x"},
                                    {"bytes", 'S', "\xff"}});
  auto properties
    = tests::amqp_properties({{property::content_type, "text/plain"},
                              {property::headers, headers},
                              {property::message_id, "m"}});
  for (auto [key, type] : {std::pair{"a.b", "a.b"},
                           {"", "dev.eventd.amqp.message"},
                           {"\xff", "dev.eventd.amqp.message"}}) {
    actors::envelope sent{"ex", key, properties};
    auto x = events_of(sent, "\xfe", "new", "/ex").for_queue;
    std::map<std::string_view, std::string_view> shown;
    for (const auto& each : x[0].attributes())
      shown[each.name] = each.value;
    CHECK(shown
          == decltype(shown){{"id", "new"},
                             {"source", "/ex"},
                             {"type", type},
                             {"datacontenttype", "text/plain"},
                             {"messageid", "m"},
                             {"tries", "3"}});
    CHECK(x[0].data() == "\xfe");
    CHECK(actors::envelope::of(x[0]).value().encode() == sent.encode());
  }
}

TEST_CASE("a repeated CloudEvent is a duplicate only for the exchange",
          "[amqp]") {
  auto headers = tests::amqp_table({{"ce-specversion", 'S', "1.0"},
                                    {"ce-id", 'S', "own"},
                                    {"ce-source", 'S', "/s"},
                                    {"ce-type", 'S', "t"}});
  const auto* body
    = R"({"specversion":"1.0","id":"own","source":"/s","type":"t"})";
  for (const auto& mode :
       {std::pair{property::headers, headers},
        {property::content_type, "application/cloudevents+json"}}) {
    auto properties = tests::amqp_properties({mode});
    auto x = events_of({"ex", "key", properties}, body, "1", "/ex");
    auto y = events_of({"ex", "key", properties}, body, "2", "/ex");
    using actors::fingerprint_of;
    CHECK(x.for_queue[0].id() == "own");
    CHECK(actors::body_of(x.for_queue[0]) == body);
    CHECK(fingerprint_of(x.for_exchange[0])
          == fingerprint_of(y.for_exchange[0]));
    CHECK(fingerprint_of(x.for_queue[0]) != fingerprint_of(y.for_queue[0]));
  }
}

} // namespace eventd::runtime::engine
