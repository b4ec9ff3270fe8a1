// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/message_repair.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/fingerprint.hpp"

namespace eventd::runtime::engine {
namespace {

using actors::engine_kind;

/// Adds the message twice, because the second may take a shorter way.
actors::inbox_page page_of_message(engine_kind kind, const message_view& x) {
  page_builder builder{kind, false};
  builder.add(x);
  builder.add(x);
  actors::inbox_page page;
  builder.move_to(page);
  CHECK(page.events[0].record() == page.events[1].record());
  return page;
}

std::string_view attribute_in_page(const actors::inbox_page& x,
                                   std::string_view name) {
  auto found = x.events[0].find(name);
  return name == "data" ? x.events[0].data() : found ? found->value : "none";
}

std::vector<field> sound_headers() {
  return {{"ce-specversion", "1.0"},
          {"ce-id", "7"},
          {"ce-source", "/a"},
          {"ce-type", "b"}};
}

} // namespace

TEST_CASE("an event with a flawed header keeps its type", "[engine]") {
  struct row {
    field header;
    field wanted;
    uint64_t warnings = 2;
  };
  const auto* noon = "2026-01-31T12:00:00.000Z";
  const row rows[]{
    {{"ce-type", "b"}, {"id", "7"}, 0},
    {{" CE-Tenant ", "a"}, {"tenant", "a"}, 0},
    {{"ce-id", "8"}, {"id", "8"}},
    {{"ce-id", "a\r\nb"}, {"id", "a%0D%0Ab"}},
    {{"ce-type", "b\n"}, {"id", "7"}},
    {{"ce-ty-pe", "c"}, {"id", "7"}},
    {{"ce-specversion", "0.3"}, {"id", "7"}},
    {{"ce-subject", {}}, {"subject", "none"}},
    {{"ce-source", "my shop"}, {"source", "my%20shop"}},
    {{"ce-time", "2026-01-31 13:00:00+0100"}, {"time", noon}},
    {{"ce-time", "2026-01-31T13:00+01:00[Europe/Paris]"}, {"time", noon}},
    {{"ce-time", "1769860800000"}, {"time", noon}},
    {{"ce-time", "2026-01-31T12:00:00"}, {"time", "none"}},
    {{"ce-dataschema", "a.json"}, {"dataschema", "none"}},
    {{"ce-tenant_id", "caf\xe9"}, {"tenantid", "caf%E9"}},
    {{"ce-eventdoffset", "1"}, {"eventdoffset", "none"}},
    {{"ce-data", "1"}, {"data", "x"}},
    {{"ce-", "1"}, {"", "none"}},
    {{"content-type", "json"}, {"datacontenttype", "none"}},
    {{"content-type", "a/b; c"}, {"datacontenttype", "a/b"}},
    {{"content-type", structured_type}, {"data", "x"}}};
  for (auto kind : {engine_kind::kafka, engine_kind::jetstream,
                    engine_kind::rabbitmq, engine_kind::pubsub})
    for (const auto& x : rows) {
      auto headers = sound_headers();
      headers.push_back(x.header);
      auto page = page_of_message(kind, {headers, "x"});
      CAPTURE(kind, x.header.name, x.header.value, page.warning);
      CHECK(page.events[0].type() == "b");
      CHECK(attribute_in_page(page, x.wanted.name) == x.wanted.value);
      CHECK(page.warnings == x.warnings);
    }
}

TEST_CASE("too many extensions do not displace a type or a key", "[engine]") {
  claimed_event names;
  std::vector<field> headers(200);
  for (size_t i = 0; i < headers.size(); ++i)
    headers[i] = {names.keep("ce_x" + std::to_string(i)), "1"};
  headers.insert(headers.end(), {{"ce_type", "b"}, {"ce_partitionkey", "k"}});
  auto page = page_of_message(engine_kind::kafka, {headers, ""});
  CHECK(page.events[0].type() == "b");
  CHECK(page.events[0].id() == "partition:0/offset:0");
  CHECK(attribute_in_page(page, "partitionkey") == "k");
}

TEST_CASE("an event in flawed JSON keeps its type", "[engine]") {
  const std::pair<std::string, field> rows[]{
    {R"("subject":"","data":{"a": 1})", {"data", R"({"a": 1})"}},
    {R"("id":8)", {"id", "8"}},
    {R"("tenantId":1.5)", {"tenantid", "1.5"}},
    {R"("tags":["a"])", {"tags", R"(["a"])"}},
    {R"("dataContentType":"text/plain","Data":"a\n")", {"data", "a\n"}},
    {R"("data":null,"data_base64":"YQ")", {"data", "a"}},
    {"\"data\":\"\xe9\"", {"data", "\"\xe9\""}}};
  for (const auto& [more, wanted] : rows) {
    auto text = R"({"specversion":"1.0","id":"7","source":"/a","type":"b",)"
                + more + "}";
    std::vector<std::string> bodies{text};
    if (text.find('\xe9') == text.npos) {
      bodies = {text, text + '\0', "\xef\xbb\xbf" + text, "\xff\xfe"};
      for (auto c : text)
        bodies.back() += {c, '\0'};
    }
    for (const auto& body : bodies)
      for (const auto* type : {"", "json", "Application/CloudEvents; x"}) {
        auto page = page_of_message(engine_kind::kafka, {{}, body, type});
        CAPTURE(body, type, page.warning);
        CHECK(page.events[0].type() == "b");
        CHECK(attribute_in_page(page, wanted.name) == wanted.value);
        CHECK(page.warnings == 2);
      }
  }
}

TEST_CASE("a plain message warns only if it claims to be an event",
          "[engine]") {
  const std::string_view rows[][3]{
    {R"({"type":"b","a":{"specversion":"1.0"}})", "", ""},
    {R"({"specVersion":"3.0","type":"library","id":1})", "", ""},
    {R"({"bomFormat":"CycloneDX","specVersion":"1.5"})", "application/json",
     ""},
    {R"({"specversion":"1.0"})", "", "'type'"},
    {R"({"specversion":"1.0","type":"b"})", "application/json", "content type"},
    {R"({"type":"b","data_base64":"?"})", structured_type, "base64"},
    {"", structured_type, "JSON"},
    {"{} x", structured_type, "JSON"},
    {"[]", "application/cloudevents-batch+json", "JSON"}};
  for (const auto& [body, type, cause] : rows) {
    auto page = page_of_message(engine_kind::kafka, {{}, body, type});
    CAPTURE(page.warning);
    CHECK(page.events[0].type() == "dev.knative.kafka.event");
    CHECK(page.warning.empty() == cause.empty());
    CHECK(page.warning.find(cause) != std::string::npos);
  }
}

TEST_CASE("data with a member 'type' does not replace its event", "[engine]") {
  auto headers = sound_headers();
  const auto* body = R"({"type":"book","id":1})";
  auto page
    = page_of_message(engine_kind::kafka, {headers, body, structured_type});
  CHECK(page.events[0].type() == "b");
  CHECK(page.events[0].data() == body);
  CHECK(page.warnings == 2);
}

TEST_CASE("an application's header 'id' does not hide a repeat", "[engine]") {
  auto with = [](std::string_view id, uint64_t digest) {
    auto headers = sound_headers();
    headers.insert(headers.end(),
                   {{"id", id}, {"source", "my shop"}, {"type", "c"}});
    auto page
      = page_of_message(engine_kind::rabbitmq,
                        {.headers = headers, .body = "", .digest = digest});
    CHECK(page.warnings == 0);
    return std::string{page.events[0].record()};
  };
  CHECK(with("first", 1) == with("second", 2));
}

TEST_CASE("a digest counts only where eventd has chosen the id", "[engine]") {
  auto differs = [](const std::vector<field>& headers) {
    auto with = [&](uint64_t digest) {
      return actors::fingerprint_of(
        page_of_message(engine_kind::kafka,
                        {.headers = headers, .body = "", .digest = digest})
          .events[0]);
    };
    return with(1) != with(2);
  };
  CHECK(differs({}));
  CHECK(differs({{"ce_type", "b"}}));
  auto headers = sound_headers();
  headers.push_back({"ce_subject", ""});
  CHECK_FALSE(differs(headers));
}

TEST_CASE("a message of RabbitMQ keeps its encoding, and what Knative keeps",
          "[engine]") {
  message_view x{
    .headers = {}, .body = "x", .id = "m", .content_encoding = "gzip"};
  auto page = page_of_message(engine_kind::rabbitmq, x);
  CHECK(attribute_in_page(page, "subject") == "m");
  CHECK(attribute_in_page(page, "contentencoding") == "gzip");
  auto headers = sound_headers();
  headers.insert(headers.end(), {{"tenant", "a"}, {"x-death", "[]"}});
  x.headers = headers;
  page = page_of_message(engine_kind::rabbitmq, x);
  CHECK(attribute_in_page(page, "tenant") == "a");
  CHECK(attribute_in_page(page, "contentencoding") == "gzip");
  CHECK(page.warnings == 0);
}

} // namespace eventd::runtime::engine
