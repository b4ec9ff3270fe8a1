// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/channel.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::admitted;
using tests::object_of;

TEST_CASE("channels of each backend have their own options",
          "[kind][channel]") {
  constexpr auto delivery = R"("spec": {"delivery": {"retry": 3}})";
  tests::check_accepted(in_memory_channel_kind, {"", delivery});
  tests::check_accepted(kafka_channel_kind,
                        {"", delivery,
                         R"("spec": {"numPartitions": 3, "replicationFactor": 1,
                            "retentionDuration": "PT168H"})"});
  tests::check_accepted(
    nats_jet_stream_channel_kind,
    {"", delivery, R"("spec": {"stream": {"config": {}}})"});
  for (const auto* kind : {&in_memory_channel_kind, &kafka_channel_kind,
                           &nats_jet_stream_channel_kind})
    tests::check_refused(
      *kind, {{R"("spec": {"delivery": {"retry": -1}})", "spec.delivery.retry"},
              {R"("spec": {"subscribers": [{}]})", "spec.subscribers"},
              {R"("spec": {"channelTemplate": {}})", "spec.channelTemplate"}});
  tests::check_refused(
    kafka_channel_kind,
    {{R"("spec": {"numPartitions": "3"})", "spec.numPartitions"},
     {R"("spec": {"retentionDuration": "7d"})", "spec.retentionDuration"}});
}

TEST_CASE("an exported channel is accepted without its Subscriptions",
          "[kind][channel]") {
  auto given = object_of(in_memory_channel_kind,
                         R"("spec": {"subscribers": [{"uid": "u"}]})");
  given["metadata"].get_object()["uid"] = "u";
  CHECK(admitted(in_memory_channel_kind, given).has_value());
  in_memory_channel_kind.complete(given);
  CHECK(given["spec"] == json::object{});
}

TEST_CASE("a channel has no address until it has its engine",
          "[kind][channel]") {
  for (const auto* kind :
       {&kafka_channel_kind, &nats_jet_stream_channel_kind}) {
    auto given = object_of(*kind);
    CHECK(kind->read_log(given)->needs_engine);
    CHECK(kind->address(given, {}).reason == "AddressUnknown");
    given["status"] = tests::document(
      R"({"conditions": [{"type": "Ready", "reason": "Unreachable"}]})");
    CHECK(kind->address(given, {}).reason == "Unreachable");
    given["status"] = tests::document(R"({"eventd": {"id": 1}})");
    CHECK(kind->address(given, {}).ok());
  }
  auto in_memory = object_of(in_memory_channel_kind);
  reference to{"messaging.knative.dev/v1", "InMemoryChannel", "prod", "shop"};
  CHECK(address_of(to, &in_memory, {}).uri
        == "http://shop-kn-channel.prod.svc.cluster.local");
}

} // namespace eventd::actors
