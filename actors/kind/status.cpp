// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/status.hpp"

#include "actors/base/text/utf8.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

const char* text_of(condition_status x) {
  switch (x) {
  case condition_status::yes:
    return "True";
  case condition_status::no:
    return "False";
  case condition_status::unknown:
    return "Unknown";
  }
  return "Unknown";
}

condition yes(std::string type) {
  return {std::move(type), condition_status::yes};
}

condition no(std::string type, std::string reason, std::string message) {
  return {std::move(type), condition_status::no, std::move(reason),
          std::move(message)};
}

condition unknown(std::string type, std::string reason, std::string message) {
  return {std::move(type), condition_status::unknown, std::move(reason),
          std::move(message)};
}

json::object write_condition(const condition& x, const json::object& old_status,
                             int64_t now_ms) {
  json::object made;
  made["type"] = x.type;
  made["status"] = text_of(x.status);
  const auto& old = stored_condition(old_status, x.type);
  const auto* since = old.if_contains("lastTransitionTime");
  if (since && string_at(old, "status") == text_of(x.status))
    made["lastTransitionTime"] = *since;
  else
    made["lastTransitionTime"] = format_time(now_ms);
  if (!x.reason.empty())
    made["reason"] = x.reason;
  if (!x.message.empty())
    made["message"] = readable(x.message);
  if (x.info)
    made["severity"] = "Info";
  return made;
}

/// The conditions as their kind calls them.
std::vector<condition> renamed(const resource_kind& kind,
                               const std::vector<condition>& all) {
  std::vector<condition> made;
  for (const auto& x : all) {
    bool known = false;
    for (const auto& name : kind.condition_names) {
      if (name.from != x.type)
        continue;
      known = true;
      if (name.to.empty())
        continue;
      made.push_back(x);
      made.back().type = name.to;
    }
    if (!known)
      made.push_back(x);
  }
  return made;
}

/// What all kinds of status begin with. `Ready` also counts what the kind has
/// no name for.
json::object begin_status(const status_frame& in, std::vector<condition> all) {
  json::object made;
  if (in.generation > 0)
    made["observedGeneration"] = in.generation;
  else if (const auto* x = find_path(in.old_status, "observedGeneration"))
    made["observedGeneration"] = *x;
  auto ready = ready_of(all);
  all = renamed(in.kind, all);
  all.push_back(std::move(ready));
  made["conditions"] = write_conditions(all, in.old_status, in.now_ms);
  return made;
}

condition backing(const channel_facts& facts) {
  constexpr auto type = "BackingChannelReady";
  if (facts.deleting)
    return no(type, "Deleting", "the channel is being deleted");
  if (!facts.problem.empty())
    return no(type, "OpenFailed", facts.problem);
  if (!facts.no_log.empty())
    return no(type, facts.no_log_reason, facts.no_log);
  if (!is_true_at(facts.own, "opened"))
    return unknown(type, "Opening", "the channel's log is being opened");
  return yes(type);
}

std::optional<condition> settings_condition(const channel_facts& facts) {
  auto made = no(engine_settings, "SettingsIgnored", {});
  made.info = true;
  for (const auto& x : facts.warnings)
    made.message += (made.message.empty() ? "" : "; ") + x;
  if (facts.lacks != engine_kind::none) {
    made.reason = "EngineNotConfigured";
    made.message = "it could not use " + std::string{title_of(facts.lacks)}
                   + " when it was created, so its events are in eventd's own "
                     "log; to change that, configure the engine, and create "
                     "the object again";
  }
  return made.message.empty() ? std::nullopt : std::optional{made};
}

condition sink_condition(const resolution& sink) {
  constexpr auto type = "DeadLetterSinkResolved";
  return sink.ok() ? yes(type) : no(type, sink.reason, sink.message);
}

condition references(const subscription_facts& facts) {
  constexpr auto type = "ReferencesResolved";
  if (!facts.found.channel_known)
    return no(type, "ChannelKindNotSupported",
              "spec.channel: " + facts.channel.api_version + ' '
                + facts.channel.kind + ' ' + facts.channel.name
                + " is not a Channel");
  struct row {
    const char* path;
    const resolution& found;
  };
  for (auto& [path, found] :
       {row{"spec.subscriber", facts.found.subscriber},
        row{"spec.reply", facts.found.reply},
        row{"spec.delivery.deadLetterSink", facts.found.dead_letter}})
    if (!found.ok())
      return no(type, found.reason, std::string{path} + ": " + found.message);
  return yes(type);
}

condition channel_ready(const subscription_facts& facts) {
  constexpr auto type = "ChannelReady";
  if (!facts.channel_problem.empty())
    return no(type, "ChannelNotReady", facts.channel_problem);
  if (!facts.found.channel_exists)
    return no(type, "ChannelNotFound",
              "there is no Channel '" + facts.channel.name
                + "' in this namespace");
  if (!facts.channel_opened)
    return unknown(type, "ChannelOpening", "the Channel is not ready yet");
  return yes(type);
}

condition added(const subscription_facts& facts) {
  constexpr auto type = "AddedToChannel";
  if (facts.deleting)
    return no(type, "Deleting", "the subscription is being deleted");
  if (!facts.problem.empty())
    return no(type, "FollowFailed", facts.problem);
  if (!facts.found.ok())
    return no(type, "NotResolved",
              "the subscription is waiting for the objects that it refers to");
  if (!facts.found.channel_exists && !facts.channel_problem.empty())
    return no(type, "ChannelNotReady", facts.channel_problem);
  if (!facts.found.channel_exists)
    return no(type, "NotResolved",
              "the subscription is waiting for the " + facts.channel.kind + " '"
                + facts.channel.name + "', which does not exist");
  if (!facts.report || !facts.report->ready)
    return unknown(type, "Starting", "the subscription is being started");
  return yes(type);
}

/// Ours: a subscription that is paused keeps its place. Paused on request it
/// stays ready, because it will get every event; paused by an error it waits
/// for a person.
std::optional<condition> delivering(const subscription_facts& facts) {
  constexpr auto type = "Delivering";
  bool asked = facts.found.spec.paused;
  if (!asked && (!facts.report || !facts.report->paused))
    return {};
  auto reason = facts.report && facts.report->paused
                  ? facts.report->paused_reason
                  : std::string{"Requested"};
  // Nobody has asked: it waits for a reference, or has just been resumed.
  if (!asked && reason == "Requested")
    return {};
  std::string message = "delivery is paused; resume it to continue";
  if (reason == "Gone")
    message
      = "the subscriber returned 410 Gone; resume the delivery to continue";
  else if (reason == "NodeFlag")
    message = "its node runs with --pause-deliveries; restart that without the "
              "flag to continue";
  else if (reason == "CorruptRecord")
    message = "the next event is damaged; seek past it to continue";
  auto made = no(type, reason.empty() ? "Paused" : reason, std::move(message));
  made.info = asked;
  return made;
}

void add_own_conditions(std::vector<condition>& all,
                        const subscription_facts& facts) {
  if (auto x = delivering(facts))
    all.push_back(std::move(*x));
  if (!facts.broken_order.empty())
    all.push_back({"OrderKept", condition_status::no, "SeveralPartitions",
                   facts.broken_order, /*info=*/true});
  if (facts.has_unused_secrets)
    all.push_back({"SecretsSent", condition_status::no, "NoServer",
                   "no token, signature or header is sent, because the events "
                   "go to a channel, a Group, a job, or a transform that has "
                   "no sink or is in another namespace; put the annotations on "
                   "a Subscription that calls the server",
                   true});
}

json::object trigger_status(const status_frame& in,
                            const subscription_facts& facts) {
  const auto& to = facts.found.subscriber;
  const auto& sink = facts.found.dead_letter;
  constexpr auto resolved = "SubscriberResolved";
  std::vector<condition> all{
    facts.broker.value_or(unknown("BrokerReady", {}, {})),
    to.ok() ? yes(resolved) : no(resolved, to.reason, to.message),
    sink_condition(sink),
    facts.dependency.value_or(yes("DependencyReady")),
    added(facts),
    yes("OIDCIdentityCreated")};
  add_own_conditions(all, facts);
  auto made = begin_status(in, std::move(all));
  if (!to.uri.empty())
    made["subscriberUri"] = to.uri;
  if (!sink.uri.empty())
    made["deadLetterSinkUri"] = sink.uri;
  return made;
}

} // namespace

condition_status status_in(const json::object& stored) {
  auto text = string_at(stored, "status");
  return text == "True"    ? condition_status::yes
         : text == "False" ? condition_status::no
                           : condition_status::unknown;
}

const json::object& stored_condition(const json::object& status,
                                     std::string_view type) {
  static const json::object none;
  for (const auto* x : objects_at(status, "conditions"))
    if (string_at(*x, "type") == type)
      return *x;
  return none;
}

void set_by_administrator(json::object& document, bool is_true) {
  if (is_true == is_true_at(document, by_administrator))
    return;
  auto& own = ensure_object(ensure_object(document["status"])["eventd"]);
  if (is_true)
    own["byAdministrator"] = true;
  else
    own.erase("byAdministrator");
}

const json::object& ready_in(const json::object& status) {
  return stored_condition(status, "Ready");
}

condition ready_of(const std::vector<condition>& dependent) {
  const condition* worst = nullptr;
  for (auto& x : dependent) {
    if (x.info || x.status == condition_status::yes)
      continue;
    if (!worst
        || (worst->status == condition_status::unknown
            && x.status == condition_status::no))
      worst = &x;
  }
  if (!worst)
    return yes("Ready");
  return {"Ready", worst->status, worst->reason, worst->message};
}

json::array write_conditions(const std::vector<condition>& all,
                             const json::object& old_status, int64_t now_ms) {
  json::array made;
  for (auto& x : all)
    made.push_back(write_condition(x, old_status, now_ms));
  return made;
}

json::object status_of(const status_frame& in, const channel_facts& facts,
                       std::string_view namespace_name, std::string_view name) {
  std::vector<condition> all{backing(facts)};
  for (const auto& x : {facts.engine, settings_condition(facts)})
    if (x)
      all.push_back(*x);
  if (facts.no_log.empty())
    all.push_back(yes("Addressable"));
  auto is_broker = &in.kind == &broker_kind;
  if (facts.dead_letter || is_broker)
    all.push_back(sink_condition(facts.dead_letter.value_or(resolution{})));
  if (is_broker)
    all.push_back(yes("EventPoliciesReady"));
  auto made = begin_status(in, std::move(all));
  if (facts.dead_letter && facts.dead_letter->ok())
    made["deadLetterSinkUri"] = facts.dead_letter->uri;
  if (!facts.own.empty())
    made["eventd"] = facts.own;
  if (!facts.no_log.empty())
    return made;
  made["address"] = json::object{
    {"url", channel_url(namespace_name, in.kind.run_name(name))}};
  ensure_object(made["eventd"]).emplace("opened", false);
  return made;
}

json::object status_of(const status_frame& in,
                       const subscription_facts& facts) {
  if (&in.kind == &trigger_kind)
    return trigger_status(in, facts);
  std::vector<condition> all{references(facts), added(facts),
                             channel_ready(facts)};
  add_own_conditions(all, facts);
  auto made = begin_status(in, std::move(all));
  json::object physical;
  // Emptied when anything is unresolved: half of it would be a lie.
  if (facts.found.ok()) {
    physical["subscriberUri"] = facts.found.subscriber.uri;
    if (!facts.found.reply.uri.empty())
      physical["replyUri"] = facts.found.reply.uri;
    if (!facts.found.dead_letter.uri.empty())
      physical["deadLetterSinkUri"] = facts.found.dead_letter.uri;
  }
  made["physicalSubscription"] = std::move(physical);
  return made;
}

json::object status_of(const status_frame& in, computed_status facts,
                       const std::optional<resolution>& address) {
  auto made = std::move(facts.status);
  if (!facts.conditions.empty())
    for (auto& member : begin_status(in, std::move(facts.conditions)))
      made[member.key()] = member.value();
  if (address && address->ok())
    made["address"] = json::object{{"url", address->uri}};
  return made;
}

} // namespace eventd::actors
