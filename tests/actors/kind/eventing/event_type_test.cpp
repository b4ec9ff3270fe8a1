// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/eventing/event_type.hpp"

#include "actors/base/object/metadata.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "tests/actors/base/filter/samples.hpp"
#include "tests/actors/kind/admission.hpp"

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("an EventType needs a type, in the form of any version",
          "[kind][event_type]") {
  tests::check_accepted(
    event_type_kind,
    {R"("spec": {"type": "a", "broker": "default"})",
     R"("spec": {"attributes": [{"name": "type", "value": "a"}]})"});
  tests::check_refused(
    event_type_kind,
    {{R"("spec": {"source": "/shop"})", "spec.type"},
     {R"("spec": {"attributes": [{"name": "id", "value": "a"}]})", "spec.type"},
     {R"("spec": {"type": "a", "reference": {"apiVersion": "v1",
        "kind": "Broker", "name": "b", "namespace": "other"}})",
      "spec.reference.namespace"}});
}

TEST_CASE("the name of an EventType depends only on its Broker and type",
          "[kind][event_type]") {
  // The FNV-1a hash of "a".
  CHECK(event_type_name("shop", "a") == "et-shop-af63dc4c8601ec8c");
  CHECK(event_type_name("shop", "A") != event_type_name("shop", "a"));
}

TEST_CASE("a discovered EventType belongs to its Broker, and omits long texts",
          "[kind][event_type]") {
  auto broker = tests::object_of(broker_kind);
  broker["metadata"].get_object()["uid"] = "u-1";
  for (auto size : {event_type_text_max, event_type_text_max + 1}) {
    std::string uri(size, 'x');
    auto batch
      = tests::order_event({{"dataschema", uri, attribute_type::string, {}}});
    auto made = event_type_of(broker, batch[0]);
    CHECK(string_at(made, "metadata.name")
          == event_type_name("shop", "order.paid"));
    CHECK(string_at(made, "spec.type") == "order.paid");
    CHECK(string_at(made, "spec.reference.name") == "shop");
    CHECK(string_at(made, "spec.schema").empty()
          == (size > event_type_text_max));
    CHECK(string_at(controller_of(made), "uid") == "u-1");
  }
}
