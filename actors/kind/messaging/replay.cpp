// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/replay.hpp"

#include <algorithm>
#include <array>

#include "actors/base/filter/filter.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/shapes.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace replay_parts {

constexpr schema number{value_type::integer, {}, nullptr, "int64"};

constexpr object_schema range({
  {"partition", &schemas::integer,
   "The partition, if the events are stored in an engine."},
  {"epoch", &number, "The epoch that the offsets belong to."},
  {"from", &number, "The offset of the first event."},
  {"to", &number, "The offset after the last event."},
});

constexpr schema ranges{value_type::list, {}, &range};

constexpr object_schema spec({
  {"through", &shapes::reference,
   "The Subscription or Trigger whose settings apply.", 0, true},
  {"channel", &shapes::reference, "The Channel or Broker that has the events.",
   0, true},
  {"ranges", &ranges, "The events to send."},
  {"removed", &number,
   "How many events retention may have removed from the range before the "
   "replay began."},
  {"filter", &schemas::text,
   "CloudEvents SQL that an event must match, besides the filter of the "
   "Subscription or Trigger."},
  {"parallel", &schemas::integer,
   "The maximum number of concurrent deliveries."},
  {"rate", &schemas::integer, "The rate limit, in requests per second."},
  {"request", &schemas::text,
   "A hash by which eventd recognises a duplicate request."},
  {"requestedAt", &schemas::time,
   "When the request was received, to the millisecond."},
});

constexpr shapes::spec_and_status whole(spec, "Which events to redeliver.",
                                        shapes::followed);

std::string delivery(const json::object& document) {
  const auto& statistics = object_at(document, "status.eventd");
  auto is_done
    = statistics.contains("lag") && number_at(statistics, "lag") == 0;
  return is_done ? "Done" : std::string{string_at(statistics, "delivery")};
}

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Through", "spec.through.name", "The Subscription or Trigger."},
  age_column,
  {"Delivered", "status.eventd.delivered", "The events that were delivered."},
  failed_column,
  {"Lost", "status.eventd.skipped",
   "The events that the channel removed before they were sent."},
  pending_column,
  {"Delivery", "status.eventd.delivery",
   "Done, OK, or why events fail or wait.", false, false, delivery},
});

reference reference_at(const json::object& document, std::string_view path) {
  const auto& to = object_at(document, path);
  return {std::string{string_at(to, "apiVersion")},
          std::string{string_at(to, "kind")},
          std::string{string_at(document, "metadata.namespace")},
          std::string{string_at(to, "name")}};
}

/// Returns only the part that the Replay itself decides.
result<subscription_manifest> read(const json::object& document) {
  std::optional<failure> problem;
  subscription_manifest own;
  own.channel = reference_at(document, "spec.channel");
  own.dependency = through_of(document);
  read_options(document, problem, own);
  own.spec.name = replay_kind.run_name(own.spec.name);
  if (problem)
    return *problem;
  return own;
}

} // namespace replay_parts

} // namespace

reference through_of(const json::object& replay) {
  return replay_parts::reference_at(replay, "spec.through");
}

replay_ranges ranges_of(const json::object& replay) {
  replay_ranges found;
  for (const auto* x : objects_at(replay, "spec.ranges"))
    found[x->contains("partition")
            ? std::optional<uint32_t>{number_at(*x, "partition")}
            : std::nullopt]
      = {incarnation{number_at(*x, "epoch")}, log_offset{number_at(*x, "from")},
         log_offset{number_at(*x, "to")}};
  return found;
}

result<subscription_manifest> manifest_of_replay(const json::object& replay,
                                                 const json::object& through) {
  auto owner = through_of(replay);
  const auto* kind = kind_of_manifest(owner.api_version, owner.kind);
  if (!kind || !kind->read_subscription
      || string_at(through, "metadata.uid")
           != string_at(controller_of(replay), "uid"))
    return failure{ec::not_found,
                   owner.kind + " '" + owner.name + "' was deleted"};
  auto own = replay_parts::read(replay);
  auto manifest = EVENTD_TRY(own ? kind->read_subscription(through) : own);
  auto& spec = manifest.spec;
  spec.replay = replay_spec{{}, std::exchange(spec.name, own->spec.name)};
  spec.uid = own->spec.uid;
  spec.paused = spec.paused || own->spec.paused;
  // A Replay cannot lift a limit that protects the subscriber.
  if (uint32_t rate = number_at(replay, "spec.rate"); rate > 0)
    spec.rate = spec.rate > 0 ? std::min(rate, spec.rate) : rate;
  if (uint32_t parallel = number_at(replay, "spec.parallel"); parallel > 0)
    spec.max_in_flight
      = annotation_of(through, "eventd.dev/max-in-flight").empty()
          ? parallel
          : std::min(parallel, spec.max_in_flight);
  if (auto text = string_at(replay, "spec.filter"); !text.empty()) {
    auto filter = event_filter::parse(text);
    if (filter && spec.filter)
      filter = event_filter::both(*spec.filter, *filter);
    if (!filter)
      return filter.error();
    spec.filter = std::make_shared<const event_filter>(std::move(*filter));
  }
  return manifest;
}

const resource_kind replay_kind{
  .group = "eventd.dev",
  .version = "v1",
  .name = "Replay",
  .plural = "replays",
  .about
  = "Redelivers stored events to the subscriber of a Subscription or Trigger.",
  .since = feature::replays,
  .is_derived = true,
  .fields = &replay_parts::whole,
  .columns = replay_parts::columns,
  .role = kind_role::subscription,
  .has_own_names = true,
  .read_subscription = replay_parts::read,
  .create_subresource = replay_start,
  .needs_owner_and_channel = true,
};

} // namespace eventd::actors
