// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <utility>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/annotations.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/plan.hpp"
#include "actors/source/pubsub/pull_reader.hpp"
#include "actors/source/secret_value.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace pubsub_parts {

constexpr std::string_view google_url = "https://pubsub.googleapis.com";

constexpr object_schema spec({
  {"googleCloudProject", &schemas::text,
   "ID of the project that has the topic, such as my-project-1234.", 0, true},
  {"topic", &schemas::text,
   "ID of the topic, such as orders. eventd creates a subscription of its own.",
   0, true},
  {"gcpCredsSecret", &shapes::secret_key,
   "The key of a service account, as a JSON key file of Google Cloud. The "
   "account needs the role Pub/Sub Editor. This field is required unless the "
   "annotation eventd.dev/pubsub-url has the URL of an emulator, such as "
   "http://127.0.0.1:8085."},
  shapes::old_sink,
  shapes::overrides,
  shapes::unused_account,
});
constexpr shapes::source_document
  whole(spec, "Which messages come in, and where they go.");

constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"Deployed", "Deployed"},
  {"Deployed", "Subscribed"},
});

} // namespace pubsub_parts

/// The object, before its Secret is looked up.
struct pubsub_spec {
  pull_order order;   ///< Without the key.
  secret_key account; ///< Its name is empty if there is none.
};

/// Whether the API allows the name. Such a name cannot escape the URL's path.
bool is_google_name(std::string_view name) {
  auto first = name.empty() ? '\0' : ascii::lower(name[0]);
  return name.size() >= 3 && name.size() <= 255 && first >= 'a' && first <= 'z'
         && is_alnum_or(name, "-_.~+");
}

std::string read_google_name(strict_reader& spec, std::string_view key) {
  auto name = spec.string(key).value_or("");
  // A project can have a domain as its prefix: "example.com:shop".
  auto end = key == "topic" ? name.npos : name.find(':');
  if (!is_google_name(name.substr(end == name.npos ? 0 : end + 1))
      || (end != name.npos && !is_alnum_or(name.substr(0, end), "-.")))
    spec.refuse(key, "'" + name + "' must be an ID, such as "
                       + (key == "topic" ? "orders" : "my-project-1234")
                       + ", and not a path");
  return name;
}

result<pubsub_spec> read_pubsub(const json::object& document) {
  std::optional<failure> problem;
  pubsub_spec parsed;
  auto& order = parsed.order;
  auto spec = strict_reader{document, /*path=*/"", problem}.object("spec");
  annotation_reader own{object_at(document, "metadata.annotations"), problem};
  auto project = read_google_name(spec, "googleCloudProject");
  auto topic = read_google_name(spec, "topic");
  order.topic = "projects/" + project + "/topics/" + topic;
  order.subscription = "projects/" + project + "/subscriptions/eventd-"
                       + std::string{string_at(document, "metadata.uid")};
  order.source = "//pubsub.googleapis.com/" + project + "/topics/" + topic;
  auto url = own.text("pubsub-url");
  order.api = url.value_or(std::string{pubsub_parts::google_url});
  if (auto why = problem_of_url(order.api); !why.empty())
    own.refuse("pubsub-url", why);
  order.api = without_end_slashes(order.api);
  if (auto account = spec.object("gcpCredsSecret"); account.present())
    parsed.account = read_secret_key(account);
  else if (!url)
    spec.refuse(
      "gcpCredsSecret",
      "is required: name the Secret that has the key of the service account");
  if (problem)
    return *problem;
  return parsed;
}

result<std::shared_ptr<const source_plan>>
plan_pubsub(const json::object& document, const source_context& in) {
  auto spec = EVENTD_TRY(read_pubsub(document));
  if (!spec.account.name.empty()) {
    auto text = EVENTD_TRY(secret_value(
      in, string_at(document, "metadata.namespace"), spec.account));
    auto key = EVENTD_TRY(read_google_key(text));
    spec.order.key = std::move(key);
  }
  spec.order.sink_is_log = in.sink_is_log;
  auto order = std::make_shared<const pull_order>(std::move(spec.order));
  auto plan = std::make_shared<source_plan>();
  plan->begin = [order](const source_marks& marks, int64_t) {
    return one_reader(std::make_unique<pull_reader>(order, marks));
  };
  plan->farewell = [order](const source_marks&, int64_t now_ms) {
    return remove_subscription(*order, now_ms);
  };
  plan->attributes.emplace_back(pubsub_event_type, order->source);
  return plan;
}

/// The topic of a subscription cannot change.
result<void> admit_pubsub(const json::object& given,
                          const json::object* current) {
  EVENTD_TRY(read_pubsub(given));
  for (const auto* path : {"spec.googleCloudProject", "spec.topic"})
    if (current != nullptr
        && string_at(given, path) != string_at(*current, path))
      return immutable(path, std::string{string_at(*current, path)},
                       std::string{string_at(given, path)});
  return admit_source(given, current);
}

} // namespace

const resource_kind pubsub_source_kind = as_source({
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "GcpPubSubSource",
  .plural = "gcppubsubsources",
  .about = "Sends an event for each message of a Google Cloud Pub/Sub topic.",
  .fields = &pubsub_parts::whole,
  .admit = admit_pubsub,
  .read_source = plan_pubsub,
  .condition_names = pubsub_parts::condition_names,
});

} // namespace eventd::actors
