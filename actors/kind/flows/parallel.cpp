// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <utility>

#include "actors/kind/flows/flow.hpp"
#include "actors/kind/flows/part_numbers.hpp"
#include "actors/kind/messaging/channel.hpp"

namespace eventd::actors {

namespace {

namespace parallel_parts {

constexpr object_schema branch({
  {"filter", &shapes::destination,
   "A service that gets each event first. Only its replies are passed to the "
   "subscriber."},
  {"subscriber", &shapes::destination, "Where the events are sent.", 0, true},
  {"reply", &shapes::destination, "Where the subscriber's replies are sent."},
  {"delivery", &shapes::delivery,
   "Retries, timeouts and the dead letter sink, for both the filter and the "
   "subscriber."},
});
constexpr schema branches{value_type::list, {}, &branch};

constexpr object_schema spec({
  {"branches", &branches, "The branches. Each of them gets every event.", 0,
   true},
  {"reply", &shapes::destination,
   "Where replies are sent, for each branch that does not set its own reply."},
  flow_shapes::channel_template,
});

constexpr object_schema branch_status({
  {"filterSubscriptionStatus", &flow_shapes::part,
   "The Subscription that delivers to the filter."},
  {"filterChannelStatus", &flow_shapes::part,
   "The Channel between the filter and the subscriber."},
  {"subscriberSubscriptionStatus", &flow_shapes::part,
   "The Subscription that delivers to the subscriber."},
});
constexpr schema branch_statuses{value_type::list, {}, &branch_status};
constexpr object_schema status({
  {"address", &shapes::address, "Where to send events for the Parallel."},
  shapes::judged.fields[0],
  shapes::judged.fields[1],
  {"ingressChannelStatus", &flow_shapes::part,
   "The Channel from which all branches read."},
  {"branchStatuses", &branch_statuses,
   "The Channel and the Subscriptions of each branch."},
  {"eventd", &schemas::open_object,
   "The numbers in the names of the branches' parts, and the position from "
   "which each branch began to read."},
});

constexpr shapes::spec_and_status
  whole(spec, "The branches, and where their replies go.", status);

} // namespace parallel_parts

void check_branch(strict_reader& branch, std::string_view space) {
  if (!branch.has("subscriber"))
    branch.refuse("subscriber", "is required");
  for (const auto* key : {"filter", "subscriber", "reply"})
    read_destination(branch.object(key), space);
}

result<void> admit_parallel(const json::object& given,
                            const json::object* current) {
  return admit_flow(given, current, "branches", check_branch);
}

/// A branch has the same parts with and without a filter, so that it keeps its
/// position when somebody adds or removes the filter.
void add_branch(std::vector<flow_part>& out, const json::object& flow,
                const json::object& branch, size_t i, uint64_t own_number) {
  constexpr std::string_view list = "branchStatuses";
  auto entry = stem_of_parts(flow);
  auto number = std::to_string(own_number);
  auto name = entry + '-' + number;
  auto path = "spec.branches[" + std::to_string(i) + ']';
  const auto& delivery = object_at(branch, "delivery");
  const auto& reply = object_at(branch, "reply");
  out.push_back(
    channel_part(flow, name, path, {list, i, "filterChannelStatus"}));
  out.push_back(subscription_part(
    flow, name, path, {list, i, "subscriberSubscriptionStatus"},
    {name, object_at(branch, "subscriber"),
     reply.empty() ? object_at(flow, "spec.reply") : reply, delivery}));
  flow_link link{entry, object_at(branch, "filter"), to_channel(name),
                 delivery};
  auto has_filter = !link.subscriber.empty();
  if (!has_filter)
    link.subscriber.swap(link.reply);
  auto fork = subscription_part(
    flow, entry + "-filter-" + number, has_filter ? path + ".filter" : path,
    {list, i, "filterSubscriptionStatus"}, std::move(link));
  fork.is_fork = true;
  if (!has_filter)
    fork.spec.erase("delivery"); // A plain copy is retried until it succeeds.
  out.push_back(std::move(fork));
}

std::vector<flow_part> read_parallel(const json::object& flow) {
  std::vector<flow_part> made;
  made.push_back(channel_part(flow, stem_of_parts(flow), "spec.branches",
                              {{}, 0, "ingressChannelStatus"}));
  auto branches = steps_of(flow, "branches");
  auto numbers = part_numbers_of(flow);
  for (size_t i = 0; i < branches.size(); ++i)
    add_branch(made, flow, branches[i], i, numbers[i]);
  return made;
}

} // namespace

const resource_kind parallel_kind{
  .group = "flows.knative.dev",
  .version = "v1",
  .name = "Parallel",
  .plural = "parallels",
  .about = "Sends each event to several branches, which run independently.",
  .categories = flow_shapes::categories,
  .aliases = v1beta1_alias,
  .names = name_form::label,
  .since = feature::flows,
  .fields = &parallel_parts::whole,
  .columns = shapes::channel_columns,
  .role = kind_role::flow,
  .log_suffix = "-kn-parallel",
  .admit = admit_parallel,
  .warn = warn_of_backend,
  .read_flow = read_parallel,
  .refers_to = flow_references,
  .address = flow_address,
};

} // namespace eventd::actors
