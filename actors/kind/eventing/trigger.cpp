// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "actors/base/filter/dialects.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/messaging/replies.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/shapes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace trigger_parts {

constexpr object_schema
  subscriber(shapes::destination,
             {{"dnsName", &schemas::text,
               "The 2019 format: a host or a URL, instead of ref and uri."}});

constexpr object_schema spec({
  {"broker", &schemas::text,
   "The name of the Broker whose events are delivered. If it is not set, the "
   "Broker named default is used. It cannot be changed."},
  {"brokerRef", &shapes::reference,
   "The Broker as a reference. If broker is also set, both must name the same "
   "one."},
  {"filter", &schemas::attribute_filter,
   "Selects events by the exact values of attributes. It is ignored if filters "
   "is set."},
  {"filters", &schemas::filter_list,
   "Selects events. An event is delivered if it matches all of these filters."},
  {"subscriber", &subscriber,
   "Where the events are sent. The subscriber's replies go back into the "
   "Broker, except with the profile webhook.",
   0, true},
  {"delivery", &shapes::delivery,
   "Retries, timeouts and the dead letter sink. If it is not set, the Broker's "
   "options apply."},
  {"generation", &schemas::integer, "Not used.", 0, false, true},
});

constexpr object_schema status({
  {"conditions", &shapes::conditions,
   "Whether the Trigger is ready, and if not, why."},
  {"subscriberUri", &schemas::uri, "The URL to which the events are sent."},
  shapes::dead_letter_uri,
  shapes::applied_generation,
  {"eventd", &schemas::open_object,
   "The progress of the delivery: offset, lag and counters."},
});

constexpr shapes::spec_and_status
  whole(spec, "Which events to deliver, and where.", status);

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Broker", "spec.broker", "The Broker whose events are delivered."},
  {"Subscriber_URI", "status.subscriberUri",
   "The URL to which the events are sent."},
  age_column,
  ready_column,
  reason_column,
  failed_column,
  delivery_column,
  pending_column,
  oldest_column,
});

constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"AddedToChannel", "SubscriptionReady"},
});

} // namespace trigger_parts

std::string broker_name_of(const json::object& trigger) {
  for (const auto* path : {"spec.broker", "spec.brokerRef.name"})
    if (auto name = string_at(trigger, path); !name.empty())
      return std::string{name};
  return "default";
}

void complete_trigger(json::object& given) {
  auto name = broker_name_of(given);
  auto* spec = given.if_contains("spec");
  if (!spec || !spec->is_object())
    return;
  if (auto& broker = spec->get_object()["broker"];
      broker.is_null() || broker == "")
    broker = name;
}

std::optional<reference> read_dependency(strict_reader annotations,
                                         std::string_view own_namespace) {
  constexpr auto key = "knative.dev/dependency";
  auto text = annotations.string(key);
  if (!text)
    return {};
  reference made;
  if (auto given = parse_document(*text))
    made = read_reference(
      {*given, annotations.path_of(key), annotations.problem()}, own_namespace);
  if (made.api_version.empty() || made.kind.empty() || made.name.empty())
    annotations.refuse(key, "must be JSON with apiVersion, kind and name");
  return made;
}

result<subscription_manifest> read_trigger(const json::object& document) {
  auto filter = EVENTD_TRY(filter_of_spec(object_at(document, "spec")));
  std::optional<failure> problem;
  subscription_manifest made;
  auto ns = string_at(document, "metadata.namespace");
  strict_reader root{document, "", problem};
  auto spec = root.object("spec");
  made.channel = {broker_kind.api_version(), "Broker", std::string{ns},
                  broker_name_of(document)};
  if (!is_label(made.channel.name))
    spec.refuse("broker", std::string{label_rule});
  if (auto ref = spec.object("brokerRef");
      ref.present()
      && read_reference(ref, ns).run_name() != made.channel.run_name())
    ref.refuse("must name the Broker '" + made.channel.name + "'");
  auto subscriber = spec.object("subscriber");
  made.subscriber = subscriber.string("dnsName").value_or("").empty()
                      ? read_destination(subscriber, ns)
                      : read_old_subscriber(subscriber, ns);
  made.reply.emplace().ref = made.channel;
  made.delivery = read_delivery(spec.object("delivery"), ns);
  made.dependency
    = read_dependency(root.object("metadata").object("annotations"), ns);
  if (!filter.takes_all())
    made.spec.filter = std::make_shared<const event_filter>(std::move(filter));
  read_options(document, problem, made);
  made.spec.name = trigger_kind.run_name(made.spec.name);
  if (problem)
    return *problem;
  return made;
}

std::vector<std::string> warn_of_trigger(const json::object& document) {
  std::vector<std::string> found;
  if (!array_at(document, "spec.filters").empty()
      && !(object_at(document, "spec.filter.attributes").empty()
           && object_at(document, "spec.filter.sourceAndType").empty()))
    found.emplace_back(
      "spec.filter has no effect, because spec.filters is set");
  if (auto text = warning_about_replies(document); !text.empty())
    found.push_back(std::move(text));
  return found;
}

result<void> admit_trigger(const json::object& given,
                           const json::object* current) {
  if (current && broker_name_of(*current) != broker_name_of(given))
    return immutable("spec.broker", broker_name_of(*current),
                     broker_name_of(given));
  return admit_follower(read_trigger, given, current);
}

} // namespace

const resource_kind trigger_kind{
  .group = "eventing.knative.dev",
  .version = "v1",
  .name = "Trigger",
  .plural = "triggers",
  .about = "Delivers the matching events of one Broker to one subscriber.",
  .categories = shapes::eventing_categories,
  .aliases = broker_aliases,
  .since = feature::filters,
  .fields = &trigger_parts::whole,
  .columns = trigger_parts::columns,
  .role = kind_role::subscription,
  .has_own_names = true,
  .admit = admit_trigger,
  .complete = complete_trigger,
  .warn = warn_of_trigger,
  .read_subscription = read_trigger,
  .condition_names = trigger_parts::condition_names,
};

} // namespace eventd::actors
