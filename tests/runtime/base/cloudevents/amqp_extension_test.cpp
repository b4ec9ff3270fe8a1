// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/amqp_extension.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/fingerprint.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "runtime/extensions/engine/amqp_event.hpp"
#include "runtime/gateway/bus/event_json.hpp"
#include "storage/model/base64.hpp"
#include "tests/actors/extensions/queue/messages.hpp"

namespace eventd::runtime::cloudevents::amqp_extension_test {

namespace {

using actors::carried_message, actors::property;
using tests::amqp_properties, tests::amqp_table;

std::string line_of(const event_batch& message, uint64_t offset = 0) {
  extra_attributes extra;
  add_amqp_extension(extra, message[0], true, offset + 1);
  std::string line;
  append_json(line, message[0], extra);
  join_lines(line, 0);
  return line;
}

event_batch sent(const std::string& properties, std::string_view body = "1") {
  return engine::events_of({"ex", "key", properties}, body, "1", "/ex")
    .for_queue;
}

result<event_batch> published(std::string_view line) {
  return parse_request(json_mode_of(line), line, {1, 64});
}

std::string edited(std::string line, std::string_view from,
                   std::string_view to) {
  return line.replace(line.find(from), from.size(), to);
}

} // namespace

TEST_CASE("a message comes back from a line byte for byte", "[amqp]") {
  for (const auto* type : {"application/json", "text/plain", "no type",
                           "application/cloudevents+json"})
    for (
      const auto* body :
      {"", "null", " [1,\r\n 2]\n", "\t1", "\xff",
       R"({"specversion":"1.0","id":"a","source":"/","type":"t","data":1})"}) {
      CAPTURE(type, body);
      auto properties = amqp_properties({{property::content_type, type}});
      auto copy = published(line_of(sent(properties, body))).value();
      auto x = actors::carried_envelope(copy[0]).value();
      CHECK(x.key == "key");
      CHECK(x.properties == properties);
      CHECK(actors::body_of(copy[0], x) == body);
    }
}

TEST_CASE("a copy repeats only a copy from the same place", "[amqp]") {
  auto x = sent(amqp_properties({}));
  auto copy_from = [&](uint64_t offset) {
    return actors::fingerprint_of(published(line_of(x, offset)).value()[0]);
  };
  CHECK(copy_from(1) == copy_from(1));
  CHECK(copy_from(1) != copy_from(2));
  CHECK(copy_from(1) != actors::fingerprint_of(x[0]));
}

TEST_CASE("a message follows the edits of its line", "[amqp]") {
  auto own = amqp_table({{"x-task", 'S', "a"}});
  auto line = line_of(
    sent(amqp_properties(
           {{property::content_type, "application/json"},
            {property::headers, own + amqp_table({{"ce-id", 'S', "1"}})}}),
         "[1]\n"));
  line = edited(edited(line, "[1]", "[2]"), R"("key")", R"("other")");
  auto copy = published(line).value();
  auto x = carried_message::of(copy[0]).value();
  CHECK(copy[0].data() == "[2]");
  CHECK(x.key == "other");
  CHECK(x.parsed().get(property::headers) == own);
}

TEST_CASE("a copy fits into each frame that its original fits", "[amqp]") {
  auto properties
    = amqp_properties({{property::headers, amqp_table({{"a", 'S', "b"}})}});
  auto copy = published(line_of(sent(properties))).value();
  std::string memory;
  auto x = actors::envelope::of(copy[0], memory);
  auto routed = actors::with_envelope(copy[0], x, "1", 0);
  CHECK(actors::copy_within(routed[0], x, properties.size()) == properties);
  CHECK_FALSE(actors::copy_within(routed[0], x, properties.size() - 1));
  CHECK_FALSE(actors::copy_within(sent(memory)[0], x, properties.size()));
}

TEST_CASE("HTTP refuses the messages that AMQP refuses", "[amqp]") {
  for (const auto& properties :
       {std::string{"\xff"}, amqp_properties({{property::headers, "\1aZ"}}),
        amqp_properties({{property::headers, amqp_table({{"a", 'A', "S"}})}}),
        amqp_properties({{property::headers, amqp_table({{"CC", 'S', "a"}})}}),
        amqp_properties({{property::expiration, "soon"}})})
    CHECK(
      published(line_of(tests::amqp_message(0, "1", properties))).error().field
      == amqp_extension);
}

TEST_CASE("the extension has these bytes, and needs them all", "[amqp]") {
  using namespace std::string_literals;
  auto bytes = '\1' + std::string(28, '\0') + "\1k\0\0\0\3\x08\0\7"s;
  auto with = [](std::string_view value) {
    return published(
      R"({"specversion":"1.0","id":"a","source":"/","type":"t","eventdamqp":")"
      + to_base64(value) + "\"}");
  };
  auto x = carried_message::of(with(bytes).value()[0]).value();
  CHECK(x.parsed().get(property::priority) == "\7");
  for (size_t size = 0; size < bytes.size(); ++size)
    CHECK(with(bytes.substr(0, size)).error() == ec::invalid_event);
}

} // namespace eventd::runtime::cloudevents::amqp_extension_test
