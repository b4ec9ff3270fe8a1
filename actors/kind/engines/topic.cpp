// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/engines/topic.hpp"

#include <utility>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/engines/draft.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace engines {

void topic_draft::refuse(const std::string& why) {
  if (made.plan.problem.empty())
    made.plan.problem = why;
}

void topic_draft::warn(std::string what) {
  if (made.warnings.size() < warnings_max)
    made.warnings.push_back(std::move(what));
  else if (made.warnings.size() == warnings_max)
    made.warnings.emplace_back("more settings have no effect");
}

std::string topic_draft::take(const result<std::string>& text) {
  if (text)
    return *text;
  refuse(text.error().detail);
  return {};
}

const json::value* topic_draft::option(std::string_view path) const {
  const auto* x = find_path(document, spec_path + '.' + std::string{path});
  return x && !x->is_null() ? x : nullptr;
}

uint32_t topic_draft::count(std::string_view path, uint32_t most) {
  const auto* x = option(path);
  if (!x)
    return 0;
  if (x->is_int64() && x->get_int64() >= 0 && x->get_int64() <= most)
    return static_cast<uint32_t>(x->get_int64());
  refuse(spec_path + '.' + std::string{path}
         + " must be a whole number from 1 to " + std::to_string(most));
  return 0;
}

void topic_draft::ignore_annotation(std::string_view key,
                                    std::string_view why) {
  if (has_annotation(key))
    warn(std::string{key} + " has no effect: " + std::string{why});
}

void topic_draft::choose_name(std::string topic, const std::string& setting) {
  if (auto kept = string_at(document, "status.eventd.topic");
      !kept.empty() && kept != topic)
    warn(setting + " has no effect: the events stay in " + std::string{kept});
  made.plan.name = std::move(topic);
}

namespace {

std::string read_pubsub_topic(topic_draft& draft) {
  const auto& flags = draft.in.flags;
  auto& plan = draft.made.plan;
  std::string uid{string_at(draft.document, "metadata.uid")};
  draft.made.origin = "flag";
  plan.name = "knative-eventing-channel_" + draft.name + '_' + uid;
  plan.subject = "eventd-" + uid;
  if (flags.pubsub_project.empty())
    return "Pub/Sub is not configured: start eventd with --pubsub-project";
  if (!is_alnum_or(plan.name, "-_.", 255))
    draft.refuse("'" + plan.name + "' cannot be the name of a topic");
  if (!is_alnum_or(flags.pubsub_project, "-_.:", 255))
    draft.refuse("--pubsub-project is not the id of a project");
  plan.access.space = flags.pubsub_project;
  auto& url = plan.access.servers;
  url = flags.pubsub_url.empty() ? "https://pubsub.googleapis.com"
                                 : flags.pubsub_url;
  url.erase(url.find_last_not_of('/') + 1);
  plan.access.has_tls = url.starts_with("https:");
  std::string_view key = flags.pubsub_secret;
  if (key.empty() && flags.pubsub_url.empty())
    key = "knative-sources/gcppubsub-channel-key/key.json";
  if (!key.empty()) {
    auto space = take_word(key, '/');
    auto name = take_word(key, '/');
    plan.access.key_file
      = draft.take(find_secret_entry(space, name, key, draft.in.find));
  }
  draft.warn("this channel is a bridge to Pub/Sub: eventd also keeps its "
             "events in its own log, and they have no order");
  return {};
}

void read_rabbitmq_exchange(topic_draft& draft) {
  const auto& spec = object_at(draft.document, "spec");
  auto& plan = draft.made.plan;
  plan.name = string_at(spec, "exchange");
  plan.subject = string_at(spec, "routingKey");
  plan.may_create = false;
  auto access = read_rabbitmq_access(
    object_at(spec, "rabbitmqClusterReference"), string_at(spec, "vhost"),
    draft.namespace_name, draft.in.find);
  if (access)
    plan.access = std::move(*access);
  else
    draft.refuse(access.error().detail);
  for (const auto* key :
       {"eventd.dev/retention-age", "eventd.dev/retention-bytes",
        "eventd.dev/retention-events"})
    draft.ignore_annotation(key, "an exchange keeps no events");
}

void note_retention(topic_draft& draft) {
  const auto& plan = draft.made.plan;
  auto& made = draft.made.retention;
  auto note = [&](const char* name, const std::string& limit, auto value) {
    if (draft.has_annotation("eventd.dev/retention-" + limit))
      made[name] = std::to_string(value);
  };
  if (plan.access.kind == engine_kind::kafka) {
    note("retention.ms", "age", plan.retention_age_ms);
    note("retention.bytes", "bytes", plan.retention_bytes);
    if (draft.option("retentionDuration"))
      made["retention.ms"] = std::to_string(plan.retention_age_ms);
  } else if (plan.access.kind == engine_kind::jetstream) {
    note("max_age", "age",
         static_cast<uint64_t>(plan.retention_age_ms) * 1'000'000);
    note("max_bytes", "bytes", plan.retention_bytes);
    note("max_msgs", "events", plan.retention_events);
    if (draft.has_annotation("eventd.dev/dedup-window"))
      made["duplicate_window"] = std::to_string(
        static_cast<uint64_t>(plan.dedup_window_ms) * 1'000'000);
    if (plan.replicas > 0)
      made["num_replicas"] = std::to_string(plan.replicas);
    for (const auto& [name, value] : plan.options)
      made[name] = value;
  }
}

/// Reads what does not depend on the engine.
void read_common(topic_draft& draft, const resource_kind& kind) {
  auto& plan = draft.made.plan;
  plan.may_create = true;
  auto manifest = kind.read_log(draft.document);
  if (!manifest)
    return draft.refuse(manifest.error().detail);
  plan.retention_age_ms = manifest->settings.retention_age_ms;
  plan.retention_bytes = manifest->settings.retention_bytes;
  plan.retention_events = manifest->settings.retention_events;
  plan.dedup_window_ms = manifest->settings.dedup_window_ms;
  if (manifest->is_sink) {
    draft.made.origin = "spec";
    plan.is_sink = plan.access.is_guarded = true;
    plan.is_structured
      = string_at(draft.document, "spec.contentMode") == "structured";
  }
  if (draft.is_of_2019)
    draft.spec_path = "spec.arguments";
  else if (kind.name == "Channel" && manifest->engine == plan.access.kind)
    draft.spec_path = "spec.channelTemplate.spec";
  if (annotation_of(draft.document, "eventd.dev/durability") == "memory")
    draft.ignore_annotation("eventd.dev/durability",
                            "the events are in "
                              + std::string{title_of(plan.access.kind)});
  if (plan.access.kind != engine_kind::kafka || plan.is_sink)
    draft.ignore_annotation("kafka.eventing.knative.dev/external.topic",
                            "it is for Brokers and channels in Kafka");
  if (plan.access.kind != engine_kind::kafka)
    draft.ignore_annotation("eventd.dev/partitions",
                            "only Kafka has partitions");
}

} // namespace

} // namespace engines

result<topic_order> read_topic(engine_kind engine, const json::object& document,
                               const topic_context& in) {
  const auto* kind = kind_of_manifest(string_at(document, "apiVersion"),
                                      string_at(document, "kind"));
  if (!kind || !kind->read_log || engine == engine_kind::none)
    return failure{ec::not_found, "this object cannot have an engine"};
  engines::topic_draft draft{
    document,
    in,
    std::string{string_at(document, "metadata.namespace")},
    std::string{string_at(document, "metadata.name")},
    kind->name == "Broker",
    kind->name == "Channel" && kind->version == "v1alpha1"};
  auto& plan = draft.made.plan;
  plan.access.kind = engine;
  engines::read_common(draft, *kind);
  std::string missing;
  if (engine == engine_kind::kafka)
    missing = engines::read_kafka_topic(draft);
  else if (engine == engine_kind::jetstream)
    missing = engines::read_nats_stream(draft);
  else if (engine == engine_kind::pubsub)
    missing = engines::read_pubsub_topic(draft);
  else
    engines::read_rabbitmq_exchange(draft);
  if (!missing.empty() && !in.origin)
    return failure{ec::not_found, missing};
  if (!missing.empty())
    plan.problem = missing;
  plan.replicas = std::max(
    plan.replicas,
    static_cast<uint32_t>(number_at(document, "status.eventd.replicas")));
  engines::note_retention(draft);
  draft.made.origin = in.origin.value_or(draft.made.origin);
  auto topic = string_at(document, "status.eventd.topic");
  plan.source = "/apis/v1/namespaces/" + draft.namespace_name + '/'
                + std::string{kind->plural} + '/' + draft.name + '#'
                + (topic.empty() ? plan.name : std::string{topic});
  return std::move(draft.made);
}

} // namespace eventd::actors
