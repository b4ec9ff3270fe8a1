// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include "actors/base/object/duration.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"
#include "tools/eventctl/creation.hpp"
#include "tools/eventctl/references.hpp"
#include "tools/eventctl/shorthand.hpp"
#include "tools/eventctl/table.hpp"
#include <algorithm>

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

constexpr auto messaging_api = "messaging.knative.dev/v1";
constexpr auto eventing_api = "eventing.knative.dev/v1";

field_value duration_field(const std::string& text) {
  return as_field(iso_duration(text));
}

field_value size_field(const std::string& text) {
  if (auto bytes = parse_size(text))
    return json::value(std::to_string(*bytes));
  return failure{ec::invalid_config,
                 "'" + text + "' is not a size such as 500M or 10Gi"};
}

/// Reads the Channel or Broker to follow. `word` is the kind of a bare name.
result<json::object> log_beside(const creation& x, const std::string& word,
                                const std::string& text) {
  auto name
    = text.starts_with(x.ns + '/') ? text.substr(x.ns.size() + 1) : text;
  auto is_bare = name.find_first_of(":/") == name.npos;
  auto ref = parse_reference(is_bare ? word + ':' + name : name, x.ns);
  auto ns = ref ? text_at(*ref, {"namespace"}) : "";
  if (!ref || (!ns.empty() && ns != x.ns))
    return failure{
      ec::invalid_config,
      "'" + text + "' is not NAME or " + x.ns
        + "/NAME, in lower-case letters, digits and '-'; it must be "
          "in the namespace of the "
        + x.what.name};
  ref->erase("namespace");
  return ref;
}

field_value broker_field(const creation& x, const std::string& text) {
  auto ref = log_beside(x, "broker", text);
  if (ref && ref->at("kind") != "Broker")
    return failure{ec::invalid_config, "'" + text + "' is not a Broker"};
  return ref ? field_value{ref->at("name")} : ref.error();
}

manifest_flags::path setting(const std::string& name) {
  return {"metadata", "annotations", "eventd.dev/" + name};
}

void add_delivery_flags(creation& x) {
  auto& flags = x.flags;
  flags.add("--sink-dead-letter,--dl-sink",
            {"spec", "delivery", "deadLetterSink"},
            "Dead letter sink (DLQ) for undeliverable events", sink_reader(x));
  flags.add("--retry", {"spec", "delivery", "retry"},
            "Number of retries after the first attempt; default: no limit, or "
            "0 with --sink-dead-letter",
            count_field);
  flags.add("--backoff-delay", {"spec", "delivery", "backoffDelay"},
            "Base delay of the backoff, such as 500ms", duration_field);
  flags
    .add("--backoff-policy", {"spec", "delivery", "backoffPolicy"},
         "Backoff policy between retries")
    .one_of({"exponential", "linear"});
  flags.add("--timeout", {"spec", "delivery", "timeout"},
            "Timeout of each attempt; default: 30s", duration_field);
}

void add_log_flags(creation& x) {
  add_retention_flags(x, "7d, and longer until they are delivered");
  x.flags
    .add("--durability", setting("durability"),
         "memory loses the events when the node stops; default: fsync")
    .one_of({"fsync", "memory"});
  add_delivery_flags(x);
}

void add_broker_flags(creation& x) {
  x.flags.add("--class",
              {"metadata", "annotations", "eventing.knative.dev/broker.class"},
              "Class of the Broker, such as Kafka");
  add_log_flags(x);
}

/// --filter may go into each of these fields, so it replaces them together.
void erase_filter(const creation& x, json::object& stored) {
  if (x.command.has("--filter") || std::ranges::count(x.unset, "filter") > 0
      || std::ranges::count(x.unset, "--filter") > 0)
    for (const auto& field : std::vector<manifest_flags::path>{
           {"spec", "filter"}, {"spec", "filters"}, setting("filter")})
      erase_field(stored, field);
}

void add_filter_flags(creation& x) {
  x.flags.add_list(
    "--filter", {"spec", "filter"},
    std::string{"Deliver only events that match KEY=VALUE, or CloudEvents SQL "
                "such as 'data.total > 100'; may be repeated"}
      + (x.is_update ? ". It replaces the whole filter" : ""),
    [](const std::string& text, json::value& all) {
      (all.is_array() ? all.get_array() : all.emplace_array())
        .emplace_back(text);
      return result<void>{};
    });
  x.flags.add("--filter-sql", setting("filter"), "The same, for SQL only");
  x.prepare = [&x](json::object& stored) { erase_filter(x, stored); };
}

void add_follower_flags(creation& x) {
  x.require_to_create(
    x.flags.add("-s,--sink", {"spec", "subscriber"},
                "Subscriber: a URL, channel:NAME, broker:NAME, group:NAME, "
                "queue:NAME, sequence:NAME, parallel:NAME, service:NAME, "
                "ksvc:NAME for a Knative Service, or the NAME of one that "
                "exists",
                sink_reader(x)));
  add_filter_flags(x);
  x.flags.add("--start", setting("start"),
              "First event: latest (default), earliest, OFFSET or a time such "
              "as 2026-01-31T12:00:00Z");
  x.flags
    .add("--ordering", setting("ordering"),
         "Delivery ordering; default: unordered")
    .one_of({"unordered", "ordered", "by-key"});
  x.flags.add("--max-in-flight", setting("max-in-flight"),
              "Concurrent requests; default: 32");
  x.flags.add("--rate", setting("rate"),
              "Requests a second; default: no limit");
  x.flags
    .add("--delivery-profile", setting("delivery-profile"),
         "webhook sends application/json, and retries each failure for three "
         "days")
    .one_of({"webhook"});
  x.flags
    .add("--accept-replies", setting("accept-replies"),
         "Whether an event in the answer is passed on; default: true, but "
         "false for a Trigger with the profile webhook")
    .one_of({"true", "false"});
  x.flags.add("--token-secret", setting("token-secret"),
              "Secret with a bearer token for each request");
  x.flags.add("--signing-secret", setting("signing-secret"),
              "Secret with keys that sign each request");
  x.flags.add("--headers-secret", setting("headers-secret"),
              "Secret whose keys are headers of each request, such as "
              "X-Api-Key");
  add_delivery_flags(x);
}

void add_subscription_flags(creation& x) {
  x.require_to_create(x.flags.add(
    "--channel", {"spec", "channel"},
    "Channel to subscribe to, in the same namespace: NAME, or imc:NAME",
    [&x](const std::string& text) {
      return as_field(log_beside(x, "channel", text));
    }));
  add_follower_flags(x);
  x.flags.add("--sink-reply", {"spec", "reply"},
              "Sink for the subscriber's replies", sink_reader(x));
  x.finish = [](json::object& manifest) {
    return place_filters(manifest, /*is_trigger=*/false);
  };
  x.command.alias("sub");
}

void add_trigger_flags(creation& x) {
  x.flags.add("--broker", {"spec", "broker"},
              "Broker to subscribe to, in the same namespace; default: default",
              [&x](const std::string& text) { return broker_field(x, text); });
  add_follower_flags(x);
  x.finish = [&x](json::object& manifest) {
    if (!x.is_update)
      manifest["spec"].as_object().emplace("broker", "default");
    return place_filters(manifest, /*is_trigger=*/true);
  };
}

void add_token(tools::command parent, const globals& shared) {
  auto x = add_creation(
    parent.add_subcommand("token", "Print a new token of a ServiceAccount"),
    shared, {"v1", "TokenRequest", "serviceaccounts", "serviceaccount"},
    "  eventctl create serviceaccount shop\n"
    "  eventctl create token shop --duration 24h >shop.token");
  x->flags.add("--duration", {"spec", "expirationSeconds"},
               "Lifetime of the token, such as 10m or 30d; default: 1h",
               [](const std::string& text) -> field_value {
                 auto ms = actors::parse_typed_duration(text);
                 if (!ms)
                   return failure{ec::invalid_config, ms.error().detail};
                 return json::value((*ms + 999) / 1'000);
               });
  x->flags.add("--audience", {"spec", "audiences"},
               "Audience of the token; default: eventd",
               [](const std::string& text) -> field_value {
                 return json::value(json::array(1, json::value(text)));
               });
  x->command
    .add_flag("--dry-run{client}", x->dry_run,
              "Print the request, and do not send it")
    .one_of({"client", "none"});
  x->finish = [](json::object& request) {
    request["apiVersion"] = "authentication.k8s.io/v1";
    request.emplace("spec", json::object{});
    return result<void>{};
  };
}

std::vector<creatable> creatable_kinds() {
  return {
    {messaging_api, "Channel", "a Channel, which stores events in order",
     "  eventctl create channel orders -n shop\n"
     "  eventctl create channel shop/clicks --retention-age 12h "
     "--retention-bytes 10Gi",
     "  eventctl update channel orders --retention-age 30d --protect true",
     add_log_flags},
    {messaging_api, "Subscription",
     "a Subscription, which delivers the events of a Channel",
     "  eventctl create subscription billing --channel orders \\\n"
     "    --sink http://127.0.0.1:9101/\n"
     "  eventctl create subscription jobs --channel orders --start "
     "earliest \\\n    --sink group:workers --retry 5 --sink-dead-letter "
     "channel:dead",
     "  eventctl update subscription billing --sink http://127.0.0.1:9102/\n"
     "  eventctl update subscription billing --rate 50 --unset filter",
     add_subscription_flags},
    {eventing_api, "Broker",
     "a Broker, whose Triggers select events by their attributes",
     "  eventctl create broker default --retention-age 30d",
     "  eventctl update broker default --retention-age forever",
     add_broker_flags},
    {eventing_api, "Trigger",
     "a Trigger, which delivers matching events of a Broker",
     "  eventctl create trigger paid --filter type=order.paid \\\n"
     "    --sink http://127.0.0.1:9101/\n"
     "  eventctl create trigger large --broker shop --sink channel:large "
     "\\\n    --filter 'data.total > 100'",
     "  eventctl update trigger paid --filter type=order.settled",
     add_trigger_flags},
    webhook_source_kind(),
    queue_kind(),
    secret_kind(),
    {"v1", "ServiceAccount", "an identity for an application",
     "  eventctl create serviceaccount shop",
     "  eventctl update serviceaccount shop --label team=sales",
     [](creation&) {}}};
}

} // namespace

field_value count_field(const std::string& text) {
  if (auto count = parse_number(text))
    return json::value(*count);
  return failure{ec::invalid_config,
                 "'" + text + "' is not a number from 0 up"};
}

void add_retention_flags(creation& x, const std::string& default_age) {
  x.flags.add("--retention-age,--retention", setting("retention-age"),
              "How long to keep events, such as 12h or forever; default: "
                + default_age,
              [](const std::string& text) {
                return ascii::iequals(text, "forever")
                         ? field_value{json::value("forever")}
                         : duration_field(text);
              });
  x.flags.add("--retention-bytes", setting("retention-bytes"),
              "How much data to keep, such as 10Gi", size_field);
  x.flags.add("--retention-events", setting("retention-events"),
              "How many events to keep");
  x.flags.add(
    "--dedup-window", setting("dedup-window"),
    "Dedup window: how long to drop duplicates, by source and id; default: 2m",
    duration_field);
  x.flags
    .add("--protect", setting("protect"),
         "true refuses to delete it, or to shorten its retention")
    .one_of({"true", "false"});
}

void add_create(tools::command app, const globals& shared) {
  auto parent
    = app.add_subcommand("create", "Create an object without a manifest");
  parent.require_subcommand();
  parent.footer(
    "Examples:\n  eventctl create channel orders\n"
    "  eventctl create subscription billing --channel orders --sink "
    "http://HOST/\n"
    "  eventctl create broker default --dry-run >broker.yaml");
  for (const auto& kind : creatable_kinds())
    add_kind(parent, shared, kind, /*is_update=*/false);
  add_token(parent, shared);
  add_create_user(parent, shared);
}

void add_update(tools::command app, const globals& shared) {
  auto parent = app.add_subcommand(
    "update", "Change some settings of an object, and keep all others");
  parent.require_subcommand();
  parent.footer("Examples:\n"
                "  eventctl update channel orders --retention-age 30d\n"
                "  eventctl update subscription billing --retry 5\n\n"
                "For other kinds, edit the output of 'eventctl get KIND NAME "
                "--export -o yaml',\nand pass it to 'eventctl apply -f'.");
  for (const auto& kind : creatable_kinds())
    add_kind(parent, shared, kind, /*is_update=*/true);
}

} // namespace eventd::eventctl
