// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/retention.hpp"

#include <string>
#include <vector>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/kind/flows/flow.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/queues/queues.hpp"

namespace eventd::tests {

TEST_CASE("an omitted annotation stays if the log would keep less without it",
          "[kind][retention]") {
  struct row {
    const actors::resource_kind& kind;
    std::string name;
    std::string value;
    bool stays;
  };
  for (const auto& [kind, name, value, stays] : std::vector<row>{
         {actors::channel_kind, "retention-age", "8d", true},
         {actors::channel_kind, "retention-age", "forever", true},
         {actors::channel_kind, "retention-age", "PT0S", true},
         {actors::channel_kind, "retention-age", "P7D", false},
         {actors::channel_kind, "retention-age", "1h", false},
         {actors::channel_kind, "retention-bytes", "1000000000000", false},
         {actors::channel_kind, "retention-events", "5", false},
         {actors::channel_kind, "protect", "true", true},
         {actors::channel_kind, "protect", "false", false},
         {actors::queue_kind, "retention-age", "2h", true},
         {actors::queue_kind, "retention-bytes", "0", true},
         {actors::queue_kind, "retention-bytes", "1000", false},
         {actors::sequence_kind, "retention-age", "30d", true},
       }) {
    INFO(kind.name << ' ' << name << '=' << value);
    actors::json::object annotations{{"eventd.dev/" + name, value}};
    actors::json::object old;
    actors::set_annotations(old, annotations);
    CHECK(actors::json::serialize(actors::omitted_safeguards(kind, old, {}))
          == (stays ? actors::json::serialize(annotations) : "{}"));
  }
}

} // namespace eventd::tests
