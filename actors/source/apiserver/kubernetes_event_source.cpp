// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <utility>

#include "actors/kind/sink.hpp"
#include "actors/source/apiserver/watch_plan.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/plan.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace event_source_parts {

constexpr object_schema spec({
  {"namespace", &schemas::text, "The namespace whose Events are sent.", 0,
   true},
  {"serviceAccountName", &schemas::text,
   "The ServiceAccount whose token the source uses, as in an ApiServerSource."},
  shapes::old_sink,
  shapes::overrides,
});
constexpr shapes::source_document
  whole(spec, "Which objects to watch, and where the events go.");

} // namespace event_source_parts

result<void> admit_event_source(const json::object& given,
                                const json::object* current) {
  auto space = string_at(given, "spec.namespace");
  if (!is_label(space))
    return failure{ec::invalid_resource,
                   "spec.namespace: '" + std::string{space} + "' "
                     + std::string{label_rule},
                   "spec.namespace"};
  return admit_source(given, current);
}

result<std::shared_ptr<const source_plan>>
read_event_source(const json::object& document, const source_context& in) {
  watch_order order;
  order.pattern.form = event_form::kubernetes_event;
  order.pattern.api_version = "v1";
  order.pattern.kind = "Event";
  order.namespace_name = string_at(document, "spec.namespace");
  order.sends_existing = true;
  return make_watch_plan({std::move(order)}, document, in);
}

} // namespace

const resource_kind kubernetes_event_source_kind = as_source({
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "KubernetesEventSource",
  .plural = "kuberneteseventsources",
  .about = "Sends the Events of a namespace, which kubectl describe shows. "
           "Knative had this kind in 2019.",
  .fields = &event_source_parts::whole,
  .admit = admit_event_source,
  .read_source = read_event_source,
});

} // namespace eventd::actors
