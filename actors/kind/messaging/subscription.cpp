// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/subscription.hpp"
#include "actors/base/protocol/partition.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <memory>
#include <string>

#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/protocol/group_hints.hpp"
#include "actors/kind/annotations.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/messaging/replies.hpp"
#include "actors/kind/shapes.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// The namespace has a name because a folder may be compiled as one unit.
namespace subscription_parts {

constexpr object_schema spec({
  {"channel", &shapes::reference,
   "The Channel whose events are delivered. It cannot be changed.", 0, true},
  {"subscriber", &shapes::destination, "Where the events are sent.", 0, true},
  {"reply", &shapes::destination, "Where the subscriber's replies are sent."},
  {"delivery", &shapes::delivery,
   "Retries, timeouts and the dead letter sink. If it is not set, the "
   "Channel's options apply."},
});

constexpr shapes::spec_and_status
  subscription_fields(spec, "Which events to deliver, and where.",
                      shapes::followed);

constexpr auto short_names = std::to_array<std::string_view>({"sub"});

/// Reads "0=12,1=7" or "sealed=40,0=3". Returns nothing for a mistake.
std::map<uint32_t, uint64_t> read_start_offsets(std::string_view text) {
  std::map<uint32_t, uint64_t> offsets;
  while (!text.empty()) {
    auto item = take_word(text, ',');
    while (item.starts_with(' '))
      item.remove_prefix(1);
    auto name = take_word(item, '=');
    auto partition = name == "sealed" ? sealed_partition
                                      : parse_number(name).value_or(INT64_MAX);
    auto offset = parse_number(item).value_or(UINT64_MAX);
    if ((partition >= partitions_max && name != "sealed") || offset > INT64_MAX
        || !offsets.emplace(partition, offset).second)
      return {};
  }
  return offsets;
}

} // namespace subscription_parts

void read_start(annotation_reader& own, subscription_spec& made) {
  auto text = own.text("start");
  if (!text || *text == "latest")
    return;
  if (*text == "earliest") {
    made.start = start_kind::earliest;
    return;
  }
  if (std::string_view name = *text; take_word(name, ':') == "group") {
    made.start = start_kind::group;
    made.start_group = name;
    // The name becomes part of a subject in NATS.
    if (name.empty() || name.size() > 255 || !is_host_name(name)
        || name.find_first_of("*>") != name.npos)
      own.refuse("start",
                 "must have the name of a consumer group after "
                 "'group:': 1 to 255 characters, without spaces, '*' and '>'");
    return;
  }
  if (text->find('=') != std::string::npos) {
    made.start = start_kind::offset;
    made.start_offsets = subscription_parts::read_start_offsets(*text);
    if (made.start_offsets.empty())
      own.refuse("start", "must name each partition once with its offset, as "
                          "in 0=12,1=7");
    return;
  }
  if (auto offset = parse_number(*text);
      offset && *offset <= std::numeric_limits<int64_t>::max()) {
    made.start = start_kind::offset;
    made.start_value = static_cast<int64_t>(*offset);
    return;
  }
  // The text is stored, and nodes of every version must be able to read it. So
  // a time in another form is refused, and the error shows it in RFC 3339.
  if (auto at = parse_rfc3339(*text); at && *at >= 0) {
    made.start = start_kind::time;
    made.start_value = *at;
    return;
  }
  auto typed = parse_time(*text);
  own.refuse("start",
             "'" + *text
               + "' must be latest, earliest, group:NAME, an offset or an "
                 "RFC 3339 time such as "
               + (typed ? to_rfc3339(std::max<int64_t>(*typed, 0))
                        : "2026-01-31T12:00:00Z"));
}

/// Our own annotation wins over those of Knative.
void read_ordering(annotation_reader& own, const json::object& document,
                   subscription_manifest& made) {
  constexpr std::array orderings{delivery_ordering::unordered,
                                 delivery_ordering::ordered,
                                 delivery_ordering::by_key};
  if (auto i = own.choice("ordering", {"unordered", "ordered", "by-key"}))
    made.delivery.ordering = made.spec.ordering = orderings[*i];
  else
    made.delivery.ordering = knative_ordering(document);
}

void read_own(annotation_reader& own, bool is_for_group,
              subscription_spec& made) {
  made.max_in_flight = static_cast<uint32_t>(
    own.number("max-in-flight", 1, limits::in_flight_max)
      .value_or(is_for_group ? window_of_members : limits::in_flight_default));
  made.rate = static_cast<uint32_t>(
    own.number("rate", 0, std::numeric_limits<uint32_t>::max()).value_or(0));
  made.paused = own.choice("paused", {"false", "true"}) == size_t{1};
}

bool is_group(const std::optional<destination>& to) {
  const auto* kind = to && to->ref
                       ? kind_of_manifest(to->ref->api_version, to->ref->kind)
                       : nullptr;
  return kind && kind->role == kind_role::group;
}

void read_secrets(annotation_reader& own, subscription_manifest& made) {
  auto read = [&](std::string_view key) {
    auto name = own.text(key);
    if (name && !is_subdomain(*name))
      own.refuse(key, "must be the name of a Secret in the same namespace");
    else if (name && is_group(made.subscriber))
      own.refuse(key, "is not supported for the members of a Group");
    return name.value_or("");
  };
  made.spec.secrets
    = {read("token-secret"), read("signing-secret"), read("headers-secret")};
}

/// The profile counts as the object's own `delivery`, so that it does not
/// inherit the retries of its channel.
void read_profile(annotation_reader& own, subscription_manifest& made) {
  if (!own.choice("delivery-profile", {"webhook"}))
    return;
  if (is_group(made.subscriber))
    own.refuse("delivery-profile",
               "is not supported for the members of a Group");
  made.delivery.any = true;
  auto& policy = made.delivery.policy;
  policy.is_for_webhook = true;
  policy.retry = policy.retry.value_or(webhook_retries);
  if (policy.format != delivery_format::binary)
    policy.format = delivery_format::plain_json;
}

void read_mode(annotation_reader& own, subscription_manifest& made) {
  auto mode = own.choice("mode", {"shared", "by-key", "exclusive"});
  if (!mode)
    return;
  made.mode = static_cast<group_mode>(*mode);
  if (!is_group(made.subscriber))
    own.refuse("mode", "needs a Group of eventd.dev/v1 as spec.subscriber.ref");
  if (made.mode != group_mode::by_key)
    return;
  if (made.spec.ordering == delivery_ordering::ordered)
    own.refuse(
      "mode",
      "by-key orders the events of each key; remove eventd.dev/ordering");
  made.delivery.ordering = made.spec.ordering = delivery_ordering::by_key;
}

/// The annotation narrows the filter that a Trigger has in its spec.
void read_filter(annotation_reader& own, subscription_spec& made) {
  auto text = own.text("filter");
  if (!text)
    return;
  auto filter = parse_typed_filter(*text);
  if (filter && made.filter)
    filter = event_filter::both(*made.filter, *filter);
  if (filter)
    made.filter = std::make_shared<const event_filter>(std::move(*filter));
  else
    own.refuse("filter", filter.error().detail);
}

std::string path_of(const reference& x) {
  return x.api_version + '/' + x.kind + '/' + x.name;
}

std::string start_of(const json::object& document) {
  return annotation_of(document, "eventd.dev/start", "latest");
}

result<void> admit_subscription(const json::object& given,
                                const json::object* current) {
  return admit_follower(read_subscription, given, current);
}

std::vector<std::string> warn_of_subscription(const json::object& document) {
  if (annotation_of(document, accept_replies_key) != "true"
      || !object_at(document, "spec.reply").empty())
    return {};
  return {std::string{accept_replies_key}
          + " has no effect without spec.reply"};
}

} // namespace

result<subscription_manifest> read_subscription(const json::object& document) {
  std::optional<failure> problem;
  subscription_manifest made;
  auto ns = string_at(document, "metadata.namespace");
  strict_reader root{document, "", problem};
  auto spec = root.object("spec");
  made.channel = read_reference(spec.object("channel"), ns);
  if (auto subscriber = spec.object("subscriber"); subscriber.present())
    made.subscriber = read_destination(subscriber, ns);
  if (auto reply = spec.object("reply");
      !object_at(document, "spec.reply").empty())
    made.reply = read_destination(reply, ns);
  made.delivery = read_delivery(spec.object("delivery"), ns);
  read_options(document, problem, made);
  if (problem)
    return *problem;
  return made;
}

void read_options(const json::object& document, std::optional<failure>& problem,
                  subscription_manifest& made) {
  annotation_reader own{object_at(document, "metadata.annotations"), problem};
  read_start(own, made.spec);
  read_ordering(own, document, made);
  read_own(own, is_group(made.subscriber), made.spec);
  read_secrets(own, made);
  read_profile(own, made);
  own.choice("accept-replies", {"false", "true"});
  if (made.subscriber && ignores_replies(document))
    made.reply.reset();
  read_filter(own, made.spec);
  read_mode(own, made);
  own.done();
  made.spec.uid = string_at(document, "metadata.uid");
  made.spec.namespace_name = string_at(document, "metadata.namespace");
  made.spec.name = string_at(document, "metadata.name");
  made.spec.channel = made.channel.run_name();
}

result<void>
admit_follower(result<subscription_manifest> (*read)(const json::object&),
               const json::object& given, const json::object* current) {
  auto wanted = EVENTD_TRY(read(given));
  EVENTD_TRY(admit_knative_ordering(given, current));
  if (!current)
    return {};
  auto stored = read(*current);
  if (stored && path_of(stored->channel) != path_of(wanted.channel))
    return immutable("spec.channel", path_of(stored->channel),
                     path_of(wanted.channel));
  if (start_of(given) != start_of(*current))
    return immutable("metadata.annotations[eventd.dev/start]",
                     start_of(*current),
                     start_of(given) + "; use seek to move a subscription");
  return {};
}

resolved_subscription resolve(const subscription_manifest& manifest,
                              const delivery_fields* inherited,
                              const target_finder& find) {
  resolved_subscription made;
  auto delivery = manifest.delivery;
  if (inherited)
    delivery = inherit(delivery, *inherited);
  delivery_cas cas;
  auto look_up = [&](const std::optional<destination>& to, std::string& ca) {
    if (to)
      ca = to->ca_certs;
    return to ? resolve(*to, find) : resolution{};
  };
  made.subscriber = look_up(manifest.subscriber, cas.subscriber);
  if (auto to = group_target_of(made.subscriber.uri))
    made.subscriber.uri = to_uri({to->group, manifest.mode});
  made.reply = look_up(manifest.reply, cas.reply);
  made.dead_letter = look_up(delivery.dead_letter, cas.dead_letter);
  made.spec = manifest.spec;
  made.spec.subscriber_uri = made.subscriber.uri;
  made.spec.reply_uri = made.reply.uri;
  if (!manifest.subscriber) {
    made.spec.subscriber_uri.swap(made.spec.reply_uri);
    cas.subscriber.swap(cas.reply);
  }
  made.spec.cas = std::make_shared<const delivery_cas>(std::move(cas));
  made.spec.dead_letter_uri = made.dead_letter.uri;
  made.spec.delivery = delivery.policy;
  made.spec.ordering = delivery.ordering.value_or(made.spec.ordering);
  return made;
}

const resource_kind subscription_kind{
  .group = "messaging.knative.dev",
  .version = "v1",
  .name = "Subscription",
  .plural = "subscriptions",
  .about = "Delivers the events of one Channel to one subscriber.",
  .short_names = subscription_parts::short_names,
  .categories = shapes::eventing_categories,
  .aliases = v1beta1_alias,
  .since = feature::first_release,
  .fields = &subscription_parts::subscription_fields,
  .columns = subscription_columns,
  .role = kind_role::subscription,
  .admit = admit_subscription,
  .warn = warn_of_subscription,
  .read_subscription = read_subscription,
};

} // namespace eventd::actors
