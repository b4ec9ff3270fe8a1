// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/flows/flow.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/kind/annotations.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

// The only annotations that a flow passes on. Never add one that names a
// Secret: the server writes the parts, so nobody's rights are checked then.
constexpr auto channel_options = std::to_array<std::string_view>(
  {"retention-age", "retention-bytes", "retention-events", "dedup-window",
   "durability", "protect"});
constexpr auto subscription_options
  = std::to_array<std::string_view>({"ordering", "max-in-flight", "rate"});

json::object options_of(const json::object& flow,
                        std::span<const std::string_view> names) {
  const auto& given = object_at(flow, "metadata.annotations");
  json::object made;
  for (auto name : names) {
    auto key = "eventd.dev/" + std::string{name};
    if (const auto* x = given.if_contains(key))
      made[key] = *x;
  }
  return made;
}

/// Returns a document that has nothing but these options of the flow.
json::object only_options(const json::object& flow,
                          std::span<const std::string_view> names) {
  json::object made;
  made["metadata"].emplace_object()["annotations"] = options_of(flow, names);
  return made;
}

/// Checks the values by the rules of Channels and Subscriptions.
result<void> admit_options(const json::object& given,
                           const json::object* current) {
  std::optional<failure> problem;
  annotation_reader own{object_at(given, "metadata.annotations"), problem};
  for (auto name : channel_options)
    own.text(name);
  for (auto name : subscription_options)
    own.text(name);
  own.done();
  subscription_manifest unused;
  read_options(only_options(given, subscription_options), problem, unused);
  if (problem)
    return *problem;
  EVENTD_TRY(admit_knative_ordering(given, current));
  auto before = only_options(current ? *current : given, channel_options);
  return admit_log(only_options(given, channel_options), &before);
}

size_t shared_bytes_of(const json::object& flow) {
  return json::serialize(object_at(flow, "spec.reply")).size()
         + json::serialize(object_at(flow, "spec.channelTemplate")).size()
         + json::serialize(options_of(flow, channel_options)).size()
         + json::serialize(options_of(flow, subscription_options)).size();
}

const resource_kind& kind_of_flow(const json::object& flow) {
  for (const auto* kind : {&parallel_kind, &job_sink_kind})
    if (string_at(flow, "kind") == kind->name)
      return *kind;
  return sequence_kind;
}

} // namespace

std::string stem_of_parts(const json::object& flow) {
  return std::string{string_at(flow, "metadata.name")} + "-kn-"
         + kind_of_flow(flow).singular();
}

bool has_engine_template(const json::object& flow) {
  auto kind = string_at(flow, "spec.channelTemplate.kind");
  return kind == "KafkaChannel" || kind == "NatsJetStreamChannel";
}

flow_part channel_part(const json::object& flow, std::string name,
                       std::string field, status_slot slot) {
  flow_part made{&channel_kind, std::move(name), std::move(field), slot,
                 options_of(flow, channel_options)};
  if (has_engine_template(flow))
    made.spec["channelTemplate"] = object_at(flow, "spec.channelTemplate");
  else if (!string_at(flow, "spec.channelTemplate.kind").empty())
    made.spec["channelTemplate"] = plain_template();
  return made;
}

flow_part subscription_part(const json::object& flow, std::string name,
                            std::string field, status_slot slot,
                            flow_link link) {
  flow_part made{&subscription_kind, std::move(name), std::move(field), slot,
                 options_of(flow, subscription_options)};
  if (knative_ordering(flow) == delivery_ordering::ordered)
    made.options.emplace("eventd.dev/ordering", "ordered");
  // This follows the rule of `inherit`. The Channel cannot carry these
  // defaults, because its spec can never be changed.
  const auto& shared = object_at(flow, "spec.channelTemplate.spec.delivery");
  if (link.delivery.empty())
    link.delivery = shared;
  else if (const auto* sink = shared.if_contains("deadLetterSink"))
    link.delivery.emplace("deadLetterSink", *sink);
  made.spec["channel"] = to_channel(link.channel)["ref"];
  made.spec["subscriber"] = std::move(link.subscriber);
  if (!link.reply.empty())
    made.spec["reply"] = std::move(link.reply);
  if (!link.delivery.empty())
    made.spec["delivery"] = std::move(link.delivery);
  return made;
}

json::object to_channel(const std::string& name) {
  return {{"ref",
           {{"apiVersion", channel_kind.api_version()},
            {"kind", channel_kind.name},
            {"name", name}}}};
}

std::vector<json::object> steps_of(const json::object& flow,
                                   std::string_view list) {
  std::vector<json::object> made;
  for (const auto& x : array_at(object_at(flow, "spec"), list))
    made.push_back(x.is_object() ? x.get_object() : json::object{});
  return made;
}

result<void> admit_flow(const json::object& given, const json::object* current,
                        std::string_view list, step_check check_step) {
  std::optional<failure> problem;
  strict_reader root{given, "", problem};
  auto space = string_at(given, "metadata.namespace");
  auto spec = root.object("spec");
  auto steps = steps_of(given, list);
  if (steps.empty() || steps.size() > flow_steps_max)
    spec.refuse(list, "must have 1 to " + std::to_string(flow_steps_max)
                        + " entries");
  for (size_t i = 0; i < steps.size() && !problem; ++i) {
    strict_reader step{
      steps[i], spec.path_of(list) + '[' + std::to_string(i) + ']', problem};
    check_step(step, space);
    read_delivery(step.object("delivery"), space);
  }
  read_destination(spec.object("reply"), space);
  read_delivery(
    spec.object("channelTemplate").object("spec").object("delivery"), space);
  if (shared_bytes_of(given) > flow_shared_bytes_max)
    spec.refuse("reply, channelTemplate and the options must have at most "
                + std::to_string(flow_shared_bytes_max) + " bytes together");
  if (problem)
    return *problem;
  return admit_name_and_options(given, current);
}

result<void> admit_name_and_options(const json::object& given,
                                    const json::object* current) {
  if (string_at(given, "metadata.name").size() > flow_name_max)
    return invalid_field("metadata.name",
                         "must have at most " + std::to_string(flow_name_max)
                           + " characters, because Channels are named after "
                             "it");
  return admit_options(given, current);
}

resolution flow_address(const json::object& flow, const service_map&) {
  const auto& kind = kind_of_flow(flow);
  std::string name{string_at(flow, "metadata.name")};
  if (string_at(flow, "status.address.url").empty())
    return {{},
            "AddressUnknown",
            std::string{kind.name} + " '" + name + "' has no address yet"};
  return {
    channel_url(string_at(flow, "metadata.namespace"), kind.run_name(name))};
}

std::vector<reference> flow_references(const json::object& flow) {
  std::vector<reference> made;
  for (const auto& x : kind_of_flow(flow).read_flow(flow))
    made.push_back({x.kind->api_version(), std::string{x.kind->name},
                    std::string{string_at(flow, "metadata.namespace")},
                    x.name});
  return made;
}

} // namespace eventd::actors
