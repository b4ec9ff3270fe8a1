// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/event_recorder.hpp"

#include <memory>
#include <string>

#include <boost/json/serialize.hpp>

#include "actors/kind/core/core.hpp"
#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

namespace {

const std::string recorded_key
  = "subscriptions.messaging.knative.dev/prod/audit";

struct recorder_fixture {
  object_table table;
  event_recorder recorder;
  uint64_t version = 0;

  recorder_fixture() { put(recorded_key, tests::subscription()); }

  void put(const std::string& key, const json::object& document) {
    table.put(key,
              std::make_shared<const std::string>(json::serialize(document)),
              ++version);
  }

  /// Tells and writes it; answers the count, or 0 if it is not written.
  uint64_t record(const std::string& reason, int64_t now_ms) {
    auto made = recorder.record(table, *table.find(recorded_key)->object,
                                {true, reason, "why"}, now_ms);
    if (!made)
      return 0;
    put(made->first, made->second);
    return number_at(made->second, "count");
  }
};

} // namespace

TEST_CASE_METHOD(recorder_fixture,
                 "what happens again is counted, and written now and then",
                 "[controller][event_recorder]") {
  CHECK(record("DeliveryFailed", 1'000) == 1);
  CHECK(record("DeliveryFailed", 2'000) == 0);
  CHECK(record("Paused", 2'000) == 1);
  CHECK(record("DeliveryFailed", 1'000 + limits::incident_pause_ms) == 3);
}

TEST_CASE_METHOD(recorder_fixture, "Events end by age and by number",
                 "[controller][event_recorder]") {
  REQUIRE(record("Old", 1'000) == 1);
  REQUIRE(record("New", limits::incident_age_max_ms) == 1);
  CHECK(recorder.outdated(table, limits::incident_age_max_ms).empty());
  CHECK(recorder.outdated(table, limits::incident_age_max_ms + 1'000).size()
        == 1);
  for (size_t i = 0; i < limits::incidents_max; ++i)
    REQUIRE(record("R" + std::to_string(i), limits::incident_age_max_ms) == 1);
  auto gone = recorder.outdated(table, limits::incident_age_max_ms);
  CHECK(gone.size() == 2);
}

TEST_CASE_METHOD(recorder_fixture, "a flood removes no other report of a loss",
                 "[controller][event_recorder]") {
  auto report = [&](const std::string& reason, const std::string& about) {
    auto key = event_kind.key("prod", std::to_string(version));
    put(key, {{"reason", reason}, {"involvedObject", {{"uid", about}}}});
    return key;
  };
  report("EventsDeleted", "ledger");
  report("EventsErased", "people");
  auto oldest = report("EventsErased", "orders");
  for (size_t i = 1; i < limits::incidents_max; ++i) {
    report("EventsErased", "orders");
    report("EventsSkipped", std::to_string(i));
    report("DeliveryFailed", std::to_string(i));
  }
  CHECK(recorder.outdated(table, 0) == std::vector{oldest});
}

} // namespace eventd::actors
