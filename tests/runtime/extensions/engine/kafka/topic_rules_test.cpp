// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/topic_rules.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::engine::kafka {

TEST_CASE("a setting that makes a topic keep less needs permission",
          "[engine]") {
  struct row {
    std::string name;
    std::string present;
    std::string wanted;
    bool is_kept;
  };
  for (const auto& x :
       {row{"retention.ms", "10", "9", true},
        row{"retention.ms", "9", "10", false},
        row{"retention.ms", "9", "-1", false},
        row{"retention.bytes", "-1", "9", true},
        row{"min.compaction.lag.ms", "9", "0", true},
        row{"cleanup.policy", "delete", "compact", true},
        row{"cleanup.policy", "compact", "compact,delete", true},
        row{"cleanup.policy", "compact,delete", "delete", false},
        row{"segment.ms", "10", "9", false}}) {
    CAPTURE(x.name, x.present, x.wanted);
    settings wanted{{x.name, x.wanted}};
    settings present{{x.name, x.present}};
    CHECK(keep_retention(wanted, present, {x.name}).empty());
    CHECK((keep_retention(wanted, present, {"other"}) == present) == x.is_kept);
    CHECK(wanted.empty() == x.is_kept);
  }
}

TEST_CASE("segments suit the retention, unless somebody else has chosen them",
          "[engine]") {
  struct row {
    std::string wanted_ms;
    settings own;
    std::string segment_ms; ///< Empty: it is not set.
  };
  const settings ours{{"retention.ms", "700000"}, {"segment.ms", "100000"}};
  const settings theirs{{"retention.ms", "700000"}, {"segment.ms", "900000"}};
  for (const auto& [wanted_ms, own, segment_ms] :
       {row{"700000", {}, "100000"}, row{"2000", {}, "10000"},
        row{"-1", {}, ""}, row{"140000", ours, "20000"},
        row{"-1", ours, "604800000"}, row{"140000", theirs, ""}}) {
    CAPTURE(wanted_ms, own.size());
    settings wanted{{"retention.ms", wanted_ms}};
    add_segment_limits(wanted, own, own);
    CHECK(wanted["segment.ms"] == segment_ms);
    CHECK(!wanted.contains("segment.bytes"));
  }
  CHECK(segment_warnings(ours).empty());
  CHECK(segment_warnings(theirs).size() == 1);
  settings raised{{"retention.ms", "-1"}, {"segment.ms", "10000"}};
  CHECK(segment_warnings(raised).size() == 1);
  raised["cleanup.policy"] = "compact";
  CHECK(segment_warnings(raised).empty());
}

TEST_CASE("a segment holds the largest batch of records", "[engine]") {
  for (auto is_large : {false, true}) {
    settings wanted{{"retention.bytes", "1000"}};
    add_segment_limits(
      wanted, {{"max.message.bytes", is_large ? "9000000" : "9000"}}, {});
    CHECK(wanted["segment.bytes"] == (is_large ? "" : "8388608"));
  }
}

TEST_CASE("only an older Kafka needs more replicas than there are",
          "[engine]") {
  settings all{{"min.insync.replicas", "2"}};
  CHECK(replicas_needed({}, {1, 1}) == 0);
  CHECK(replicas_needed(all, {1, 1}) == 2);
  all["compression.gzip.level"] = "-1";
  CHECK(replicas_needed(all, {1, 1}) == 1);
  CHECK(replicas_needed(all, {3, 1}) == 2);
}

} // namespace eventd::runtime::engine::kafka
