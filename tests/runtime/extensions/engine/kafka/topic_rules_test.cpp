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
