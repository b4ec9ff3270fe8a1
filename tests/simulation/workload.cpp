// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/workload.hpp"

#include <map>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/kind/kind.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

constexpr int64_t repeat_pause_ms = 40;

const std::string& api_version_of(const std::string& kind) {
  static const std::map<std::string, std::string> all{
    {"ApiServerSource", "sources.knative.dev/v1"},
    {"Channel", "messaging.knative.dev/v1"},
    {"ConfigMap", "v1"},
    {"Group", "eventd.dev/v1"},
    {"Queue", "eventd.dev/v1"},
    {"Replay", "eventd.dev/v1"},
    {"ResourceQuota", "v1"},
    {"Service", "serving.knative.dev/v1"},
    {"Subscription", "messaging.knative.dev/v1"},
  };
  return all.at(kind);
}

} // namespace

json::object workload::manifest(const std::string& kind,
                                const std::string& name,
                                json::object annotations, json::object spec) {
  json::object made{
    {"apiVersion", api_version_of(kind)},
    {"kind", kind},
    {"metadata", {{"name", name}, {"annotations", std::move(annotations)}}}};
  if (!spec.empty())
    made["spec"] = std::move(spec);
  return made;
}

json::object workload::reference(const std::string& kind,
                                 const std::string& name) {
  return {{"apiVersion", api_version_of(kind)}, {"kind", kind}, {"name", name}};
}

void workload::apply(const json::object& manifest, std::function<void()> then) {
  const auto& kind = *kind_of_manifest(string_at(manifest, "apiVersion"),
                                       string_at(manifest, "kind"));
  object_request what;
  what.verb = object_verb::patch;
  what.group = kind.group;
  what.version = kind.version;
  what.plural = kind.plural;
  what.namespace_name = "default";
  what.name = string_at(manifest, "metadata.name");
  what.body = json::serialize(manifest);
  what.may_run_programs = may_run_programs_;
  auto node = cluster_.any_node();
  auto title = "node " + std::to_string(node + 1) + " answers to " + what.body;
  cluster_.change(
    node, std::move(what),
    [this, manifest, title, then](const result<object_response>& x) {
      cluster_.tell(title + ": " + (x ? "done" : x.error().detail));
      if (x)
        then();
      else if (is_retryable(x.error()))
        cluster_.after(repeat_pause_ms,
                       [this, manifest, then] { apply(manifest, then); });
      else
        cluster_.fail(title + " with " + std::string{name_of(x.error().code)}
                      + ", which no client repeats: " + x.error().detail);
    });
}

void workload::publish(const std::string& channel, const event_batch& events,
                       std::function<void()> then) {
  cluster_.append(
    cluster_.any_node(), channel, events,
    [this, channel, events, then](const result<append_result>& x) {
      if (x)
        return then();
      cluster_.after(repeat_pause_ms, [this, channel, events, then] {
        publish(channel, events, then);
      });
    });
}

} // namespace eventd::tests
