// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/inheritance.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/lineage.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

/// Returns an event with these attributes and headers.
event_batch event_having(const header_list& attributes,
                         const header_list& headers) {
  std::string records;
  event_writer out{records, spec_version::v1_0, data_kind::none,
                   3 + attributes.size() + headers.size()};
  for (const auto* name : {"id", "source", "type"})
    out.attribute({name, "a", {}, {}});
  for (const auto& [name, value] : attributes)
    out.attribute({name, value, {}, {}});
  for (const auto& [name, value] : headers)
    out.attribute({name, value, attribute_type::header, {}});
  out.data("");
  return tests::open_events(std::move(records), 1);
}

/// Returns the headers of a reply by `uid` to an event with `headers`.
header_list replied_by(reply_marker& marker, const std::string& uid,
                       const header_list& headers, uint64_t offset = 0) {
  subscription_spec spec;
  spec.uid = uid;
  delivery_outcome outcome;
  outcome.reply = event_having({}, headers);
  auto inherited
    = lineage_after(spec, {}, log_offset{offset}, outcome.reply[0]);
  marker.mark(uid, {inherited}, outcome);
  return outcome.headers;
}

lineage lineage_in(const header_list& headers) {
  return lineage::parse(headers.at(0).second);
}

} // namespace

TEST_CASE("the path of a reply depends only on the subscriptions on its way",
          "[actors][lineage]") {
  reply_marker marker;
  auto left = replied_by(marker, "left", {});
  auto right = replied_by(marker, "right", {});
  CHECK(left == replied_by(marker, "left", {}));
  CHECK(lineage_in(left).path != lineage_in(right).path);
  CHECK(lineage_in(left).origin == lineage_in(right).origin);
  CHECK(lineage_in(replied_by(marker, "next", left)).path
        != lineage_in(replied_by(marker, "next", right)).path);
  auto later = lineage_in(replied_by(marker, "left", {}, 1));
  CHECK(later.path == lineage_in(left).path);
  CHECK(later.origin != lineage_in(left).origin);
}

TEST_CASE("only replies that come back count towards the end of a loop",
          "[actors][lineage]") {
  reply_marker marker;
  auto own = replied_by(marker, "own", {});
  auto other = replied_by(marker, "other", {});
  for (uint32_t i = 1; i <= rounds_max; ++i) {
    REQUIRE(lineage_in(replied_by(marker, "own", own)).replies == 2);
    // Neither wide flows nor the loops of other events change the count.
    for (uint32_t k = 0; k < 3; ++k) {
      REQUIRE(lineage_in(replied_by(marker, "own", other)).replies == 2);
      replied_by(marker, "own", replied_by(marker, "own", {}, 3 * i + k));
    }
  }
  CHECK(lineage_in(replied_by(marker, "own", own)).replies > replies_max);
}

TEST_CASE("a reply without a trace of its own stays in that of its event",
          "[actors][lineage]") {
  auto parent = [](char digit) {
    return header_list::value_type{"traceparent", "00-" + std::string(32, digit)
                                                    + "-1111222233334444-01"};
  };
  const header_list first{parent('1'), {"tracestate", "a=b"}};
  const header_list second{parent('2')};
  const header_list b3{{"X-B3-TraceId", "1"}};
  const header_list own_b3{{"x-b3-spanid", "2"}};
  struct row {
    event_batch event;
    header_list reply_attributes;
    header_list answer;
    header_list expected;
  };
  const std::vector<row> rows{
    {event_having({}, first), {}, {}, first},
    {event_having(first, {}), {}, {}, first},
    {event_having(second, first), {}, {}, first},
    {event_having({}, first), {}, second, second},
    {event_having({}, first), second, {}, {}},
    {event_having({}, b3), {}, {}, b3},
    {event_having({}, b3), {}, own_b3, own_b3},
    {event_having({}, {{"traceparent", "junk"}}), {}, {}, {}}};
  for (const auto& x : rows) {
    delivery_outcome outcome;
    outcome.reply = event_having(x.reply_attributes, {});
    outcome.headers = x.answer;
    reply_marker{}.mark("uid", headers_for_reply(x.event[0]), outcome);
    CHECK(outcome.headers == x.expected);
  }
}
