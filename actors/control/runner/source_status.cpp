// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/source_status.hpp"

namespace eventd::actors {

namespace {

/// Whether the report describes the source as it was before an edit. Older
/// nodes do not say which generation they run.
bool is_outdated(const source_report& x, uint64_t generation) {
  auto runs = number_at(x.status, "observedGeneration");
  return runs != 0 && runs < generation;
}

condition runs(const source_facts& facts) {
  constexpr auto type = "Deployed";
  if (facts.deleting)
    return {type, condition_status::no, "Deleting",
            "the source is being deleted"};
  if (!facts.sink.ok())
    return {type, condition_status::no, "SinkNotReady",
            "the source is waiting for its sink"};
  const auto& report = facts.report;
  if (facts.awaits_subscriptions
      && !(report && report->standing == source_standing::broken))
    return {type, condition_status::unknown, "WaitingForSubscriptions",
            "its manifest may have more Subscriptions or Triggers, so the "
            "source sends when no object has been applied for 2 s, or after "
            "a minute"};
  if (!report || report->standing == source_standing::starting
      || is_outdated(*report, facts.generation))
    return {type, condition_status::unknown, "Starting",
            facts.node.empty() ? "the source is being started"
                               : "the source is waiting for node " + facts.node
                                   + ", to which it is bound"};
  if (report->standing != source_standing::running)
    return {type, condition_status::no, report->reason, report->message};
  return {type, condition_status::yes};
}

} // namespace

computed_status compute_status(const source_facts& facts) {
  computed_status made;
  condition sink{"SinkProvided", condition_status::yes};
  if (!facts.sink.ok())
    sink = {"SinkProvided", condition_status::no, facts.sink.reason,
            "spec.sink: " + facts.sink.message};
  made.conditions = {sink, runs(facts)};
  if (facts.report)
    made.status = facts.report->status;
  made.status.erase("observedGeneration");
  if (facts.awaits_subscriptions)
    ensure_object(made.status["eventd"])[awaits_subscriptions_key] = true;
  if (facts.sink.ok())
    made.status["sinkUri"] = facts.sink.uri;
  return made;
}

} // namespace eventd::actors
