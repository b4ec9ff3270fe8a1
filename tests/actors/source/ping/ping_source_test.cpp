// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>
#include <vector>

#include "actors/source/kinds.hpp"
#include "actors/source/ping/tick_plan.hpp"
#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::admitted;
using tests::object_of;

namespace {

constexpr auto tick_sink = R"("sink": {"uri": "http://sink/"})";

json::object source(const resource_kind& kind, const std::string& more) {
  auto made
    = object_of(kind, R"("spec": {)" + std::string{tick_sink} + more + '}');
  if (kind.complete)
    kind.complete(made);
  made["metadata"].get_object()["uid"] = "u-1";
  return made;
}

/// Returns the first event that a source sends.
source_event first_event(const resource_kind& kind, const std::string& more) {
  auto document = source(kind, more);
  auto plan = kind.read_source(document, {});
  INFO((plan ? std::string{} : plan.error().detail));
  REQUIRE(plan.has_value());
  auto readers = (*plan)->begin({}, 0);
  for (int64_t now_ms = 0;;) {
    auto step = readers.at(0)->next(now_ms);
    if (auto* sleep = std::get_if<sleep_until>(&step))
      now_ms = sleep->at_ms;
    else if (auto& emit = std::get<emit_events>(step); !emit.events.empty())
      return emit.events[0];
  }
}

std::string attribute(const source_event& event, std::string_view wanted) {
  for (const auto& [name, value] : event.attributes)
    if (name == wanted)
      return value;
  return {};
}

} // namespace

TEST_CASE("a PingSource sends its data as it is", "[source][ping]") {
  struct row {
    const char* more;
    const char* type;
    data_kind kind;
    std::string data;
  };
  for (const auto& [more, type, kind, data] : std::vector<row>{
         {"", "", data_kind::none, ""},
         {R"(, "contentType": "text/plain")", "", data_kind::none, ""},
         {R"(, "data": "hi")", "", data_kind::binary, "hi"},
         {R"(, "data": "{\"a\": 1}", "contentType": "application/json")",
          "application/json", data_kind::binary, R"({"a": 1})"},
         {R"(, "dataBase64": "AP8=", "contentType": "image/png")", "image/png",
          data_kind::binary, std::string("\0\xff", 2)},
       }) {
    INFO(more);
    auto event = first_event(ping_source_kind, more);
    CHECK(event.type == "dev.knative.sources.ping");
    CHECK(event.source == "/apis/v1/namespaces/prod/pingsources/shop");
    CHECK(event.id == "u-1-60"); // By default, each minute.
    CHECK(attribute(event, "time") == "1970-01-01T00:01:00Z");
    CHECK(attribute(event, "datacontenttype") == type);
    CHECK(event.kind == kind);
    CHECK(event.data == data);
  }
}

TEST_CASE("a CronJobSource sends a JSON object, as in 2019", "[source][ping]") {
  struct row {
    const char* data;
    const char* sent;
  };
  for (const auto& [data, sent] : std::vector<row>{
         {R"("{\"message\": \"Hello world!\"}")",
          R"({"message": "Hello world!"})"},
         {R"("say \"hi\"")", R"({"body":"say \"hi\""})"},
         {"\"[1]\"", R"({"body":"[1]"})"},
         {"\"\"", R"({"body":""})"},
       }) {
    INFO(data);
    auto event = first_event(cron_job_source_kind,
                             R"(, "schedule": "*/2 * * * *", "data": )"
                               + std::string{data});
    CHECK(event.type == "dev.knative.cronjob.event");
    CHECK(event.source == "/apis/v1/namespaces/prod/cronjobsources/shop");
    CHECK(attribute(event, "time") == "1970-01-01T00:02:00Z");
    CHECK(attribute(event, "datacontenttype") == "application/json");
    CHECK(event.data == sent);
  }
}

TEST_CASE("a schedule follows its time zone", "[source][ping]") {
  for (const auto* more :
       {R"(, "schedule": "0 6 * * *", "timezone": "Asia/Tokyo")",
        R"(, "schedule": "CRON_TZ=Asia/Tokyo 0 6 * * *")",
        R"(, "schedule": "TZ=Asia/Tokyo 0 6 * * ?")"}) {
    INFO(more);
    CHECK(attribute(first_event(ping_source_kind, more), "time")
          == "1970-01-01T21:00:00Z");
  }
}

TEST_CASE("each mistake in a source with a schedule names its field",
          "[source][ping]") {
  struct row {
    const resource_kind* kind;
    std::string more;
    const char* field; ///< The wrong field, or null.
  };
  const auto large = std::string(tick_data_max + 1, 'a');
  for (const auto& [kind, more, field] : std::vector<row>{
         {&ping_source_kind, "", nullptr},
         {&ping_source_kind, R"(, "schedule": "0 9 * * MON-FRI")", nullptr},
         {&ping_source_kind, R"(, "schedule": "@every 5m")", "spec.schedule"},
         {&ping_source_kind, R"(, "schedule": "")", nullptr},
         {&ping_source_kind, R"(, "schedule": "TZ=Mars * * * * *")",
          "spec.schedule"},
         {&ping_source_kind, R"(, "timezone": "Mars")", "spec.timezone"},
         {&ping_source_kind,
          R"(, "schedule": "TZ=UTC * * * * *", "timezone": "UTC")",
          "spec.timezone"},
         {&ping_source_kind, R"(, "data": "a", "dataBase64": "YQ==")",
          "spec.dataBase64"},
         {&ping_source_kind, R"(, "dataBase64": "a b")", "spec.dataBase64"},
         {&ping_source_kind,
          R"(, "data": "{", "contentType": "application/json")", "spec.data"},
         {&ping_source_kind, R"(, "data": ")" + large + '"', "spec.data"},
         {&ping_source_kind, R"(, "jsonData": "{}")", "spec.jsonData"},
         {&cron_job_source_kind, R"(, "schedule": "*/2 * * * *")", nullptr},
         {&cron_job_source_kind, "", "spec.schedule"},
         {&cron_job_source_kind, R"(, "schedule": "2")", "spec.schedule"},
       }) {
    INFO(kind->name << more.substr(0, 80));
    auto answer = admitted(*kind, source(*kind, more));
    if (field != nullptr) {
      tests::check_refused(answer, ec::invalid_resource, field);
      continue;
    }
    INFO((answer ? std::string{} : answer.error().detail));
    CHECK(answer.has_value());
  }
}

TEST_CASE("a source with a schedule needs a sink", "[source][ping]") {
  for (const auto* kind : {&ping_source_kind, &cron_job_source_kind})
    tests::check_refused(
      *kind, {{R"("spec": {"schedule": "* * * * *"})", "spec.sink"}});
  tests::check_accepted(cron_job_source_kind,
                        {R"("spec": {"schedule": "*/2 * * * *", "sink": {
                           "apiVersion": "serving.knative.dev/v1alpha1",
                           "kind": "Service", "name": "message-dumper"}})"});
}

} // namespace eventd::actors
