// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <utility>

#include "actors/kind/flows/flow.hpp"
#include "actors/kind/flows/part_numbers.hpp"
#include "actors/kind/messaging/channel.hpp"

namespace eventd::actors {

namespace {

namespace sequence_parts {

/// A step is a Destination with one more field.
constexpr object_schema
  step(shapes::destination,
       {{"delivery", &shapes::delivery,
         "Retries, timeouts and the dead letter sink for this step."}});
constexpr schema steps{value_type::list, {}, &step};

constexpr object_schema spec({
  {"steps", &steps,
   "The subscribers, in order. Each gets the replies of the previous one.", 0,
   true},
  {"reply", &shapes::destination,
   "Where the replies of the last step are sent."},
  flow_shapes::channel_template,
});

constexpr schema parts{value_type::list, {}, &flow_shapes::part};
constexpr object_schema status({
  {"address", &shapes::address, "Where to send events for the Sequence."},
  shapes::judged.fields[0],
  shapes::judged.fields[1],
  {"channelStatuses", &parts, "The Channel of each step."},
  {"subscriptionStatuses", &parts, "The Subscription of each step."},
  {"eventd", &schemas::open_object,
   "The numbers in the names of the steps' parts, and the removed parts that "
   "still have events."},
});

constexpr shapes::spec_and_status
  whole(spec, "The steps, and where the last reply goes.", status);

} // namespace sequence_parts

result<void> admit_sequence(const json::object& given,
                            const json::object* current) {
  return admit_flow(given, current, "steps",
                    [](strict_reader& step, std::string_view space) {
                      read_destination(step, space);
                    });
}

/// Each step reads from its own Channel, and replies to that of the next step.
std::vector<flow_part> read_sequence(const json::object& flow) {
  std::vector<flow_part> made;
  auto stem = stem_of_parts(flow) + '-';
  auto steps = steps_of(flow, "steps");
  auto numbers = part_numbers_of(flow);
  for (size_t i = 0; i < steps.size(); ++i) {
    auto name = stem + std::to_string(numbers[i]);
    auto path = "spec.steps[" + std::to_string(i) + ']';
    flow_link link{name, steps[i],
                   i + 1 < steps.size()
                     ? to_channel(stem + std::to_string(numbers[i + 1]))
                     : object_at(flow, "spec.reply"),
                   object_at(steps[i], "delivery")};
    link.subscriber.erase("delivery");
    made.push_back(channel_part(flow, name, path, {"channelStatuses", i}));
    made.push_back(subscription_part(
      flow, name, path, {"subscriptionStatuses", i}, std::move(link)));
  }
  return made;
}

} // namespace

const resource_kind sequence_kind{
  .group = "flows.knative.dev",
  .version = "v1",
  .name = "Sequence",
  .plural = "sequences",
  .about = "Passes each event through several subscribers, one after another.",
  .categories = flow_shapes::categories,
  .aliases = v1beta1_alias,
  .names = name_form::label,
  .since = feature::flows,
  .fields = &sequence_parts::whole,
  .columns = shapes::channel_columns,
  .role = kind_role::flow,
  .log_suffix = "-kn-sequence-0",
  .admit = admit_sequence,
  .warn = warn_of_backend,
  .read_flow = read_sequence,
  .refers_to = flow_references,
  .address = flow_address,
};

} // namespace eventd::actors
