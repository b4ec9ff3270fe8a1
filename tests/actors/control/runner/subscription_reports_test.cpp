// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/subscription_reports.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

subscription_status ready_report() {
  subscription_status x;
  x.uid = "u-1";
  x.ready = true;
  return x;
}

} // namespace

TEST_CASE("the first report is news only if it is bad",
          "[controller][subscription_reports]") {
  subscription_reports reports;
  auto good = ready_report();
  good.delivered = 7;
  good.given_up = 3; // Long ago.
  CHECK(reports.take(good).text.empty());
  auto bad = ready_report();
  bad.uid = "u-2";
  bad.waiting = 1;
  bad.last_error = "503 from\nhttp://sink/";
  auto update = reports.take(bad);
  CHECK(update.text == "cannot deliver: 503 from http://sink/");
  CHECK(update.reason == "DeliveryFailed");
  CHECK(update.is_bad);
  bad.uid = "u-3";
  bad.last_status = 503;
  CHECK(reports.take(bad).text.ends_with("-o wide' shows the answer"));
}

TEST_CASE("a report is told once, and what ends it, too",
          "[controller][subscription_reports]") {
  subscription_reports reports;
  auto x = ready_report();
  CHECK(reports.take(x).changes_conditions);
  CHECK_FALSE(reports.take(x).changes_conditions);
  x.waiting = 1;
  x.last_error = "no answer";
  CHECK(reports.take(x).reason == "DeliveryFailed");
  CHECK(reports.take(x).text.empty());
  // Nothing waits while an attempt is on the wire.
  x.waiting = 0;
  CHECK(reports.take(x).text.empty());
  ++x.delivered;
  CHECK(reports.take(x).text == "delivering again");
  x.dead_lettered = 2;
  CHECK(reports.take(x).text == "2 dead letter(s): no answer");
  x.paused = true;
  x.paused_reason = "Gone";
  auto update = reports.take(x);
  CHECK(update.reason == "Paused");
  CHECK(update.changes_conditions);
  CHECK(reports.last("u-1")->paused_reason == "Gone");
  reports.forget("u-1");
  CHECK_FALSE(reports.last("u-1"));
}

TEST_CASE("a loss is told when it happens, and not again after a restart",
          "[controller][subscription_reports]") {
  subscription_reports reports;
  auto x = ready_report();
  x.skipped = 5;
  x.oldest.is_losing = true;
  CHECK(reports.take(x).text.empty());
  x.oldest.lost = 2;
  x.oldest.loss = "retention has removed";
  x.oldest.counts_unwanted = true;
  CHECK(reports.take(x).text
        == "retention has removed up to 2 event(s) before they were delivered");
  CHECK(reports.take(x).text.empty());
}

} // namespace eventd::actors
