// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "docs/examples/page_source/page_source.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/source/plan.hpp"

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("a page that has changed is an event, and one that has not is none",
          "[examples][sources]") {
  json::object page{{"spec", {{"url", "http://example.com/"}}}};
  auto plan = examples::page_source_kind.read_source(page, {});
  REQUIRE(plan.has_value());
  auto readers = (*plan)->begin({{"version", "1"}}, 0);
  auto& reader = readers.at(0);
  auto look = [&](int64_t now_ms, const char* version) {
    auto call = reader->next(now_ms);
    CHECK(std::holds_alternative<host_request>(call));
    reader->take(http_reply{200, {{"etag", version}}, ""});
    return reader->next(now_ms);
  };
  CHECK(std::get<sleep_until>(look(0, "1")).at_ms == 60'000);
  auto changed = std::get<emit_events>(look(60'000, "2"));
  CHECK(changed.events.at(0).id == "2");
  CHECK(changed.marks == source_marks{{"version", "2"}});
}
