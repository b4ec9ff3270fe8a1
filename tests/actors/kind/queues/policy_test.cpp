// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/queues/policy.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

namespace {

policy_ptr policy_from(const char* name, const char* spec) {
  json::object document;
  ensure_object(document["metadata"])["name"] = name;
  document["spec"] = tests::document(spec);
  return std::make_shared<queue_policy>(read_policy(document).value());
}

} // namespace

TEST_CASE("a quorum queue limits or slows its returns only if it is new",
          "[kind][policy]") {
  policy_choice dead{policy_from("p", R"({"pattern": "",
    "definition": {"dead-letter-exchange": "x"}})")};
  queue_spec queue;
  queue.arguments["x-queue-type"] = "quorum";
  CHECK_FALSE(rules_with(queue, {}).slows_returns);
  CHECK_FALSE(rules_with(queue, dead).delivery_limit);
  queue.declared.has_quorum_order = true;
  CHECK(rules_with(queue, {}).slows_returns);
  CHECK_FALSE(rules_with(queue, dead).slows_returns);
  CHECK(rules_with(queue, dead).delivery_limit == 20U);
  queue.arguments["x-delivery-limit"] = -1;
  CHECK_FALSE(rules_with(queue, {}).slows_returns);
  CHECK_FALSE(rules_with(queue, dead).delivery_limit);
  queue.is_tap = true;
  CHECK_FALSE(rules_with(queue, dead).dead_letter_exchange);
}

TEST_CASE("a message keeps the TTL of its time", "[kind][policy]") {
  policy_choice brief{policy_from("p", R"({"pattern": "",
    "definition": {"message-ttl": 5}})")};
  brief.since_ms = 300;
  queue_spec queue;
  queue.declared.ttl_ms = 50;
  queue.policy_ttls = {{100, 70}, {200, 20}};
  for (auto [stored_ms, ttl_ms] :
       {std::pair{0U, 50U}, {100, 50}, {299, 20}, {300, 5}})
    CHECK(rules_with(queue, brief).ttl_at(stored_ms) == ttl_ms);
  queue.policy_ttls.resize(limits::ttl_periods_max, {250, 10});
  CHECK(policy_ttls_with(queue, brief).size() == limits::ttl_periods_max);
  CHECK(rules_with(queue, brief).ttl_at(200) == 50);
}

} // namespace eventd::actors
