// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <utility>

#include "actors/base/filter/dialects.hpp"
#include "actors/base/text/parsing.hpp"
#include "actors/kind/label_selector.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/apiserver/watch_plan.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/plan.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace api_server_parts {

constexpr field api_version{"apiVersion", &schemas::text,
                            "Version of the objects, such as apps/v1.", 0,
                            true};
constexpr field kind{"kind", &schemas::text,
                     "Kind of the objects, such as Deployment.", 0, true};
constexpr field account{
  "serviceAccountName", &schemas::text,
  "The ServiceAccount whose token the source uses. Its secrets must name a "
  "Secret of the type kubernetes.io/service-account-token. By default, the "
  "account default. If that has no token and eventd has no authentication, the "
  "source uses the credentials that eventd is configured with."};

constexpr object_schema resource({
  api_version,
  kind,
  {"selector", &shapes::label_selector, "Labels that the objects must have."},
});
constexpr schema resources{value_type::list, {}, &resource};

constexpr open_schema owner({
  {"apiVersion", &schemas::text, "Version of the owner, such as apps/v1."},
  {"kind", &schemas::text, "Kind of the owner, such as ReplicaSet."},
});

constexpr word_schema mode({"Reference", "Resource"});

constexpr object_schema spec({
  {"resources", &resources, "The kinds of objects to watch.", 0, true},
  {"mode", &mode,
   "The data of each event: the whole object (Resource), or only a reference "
   "to it (Reference, the default)."},
  {"owner", &owner, "Selects only objects that such an owner controls."},
  {"namespaceSelector", &shapes::label_selector,
   "Selects the namespaces to watch by their labels. An empty selector selects "
   "all. By default, the source watches its own namespace."},
  account,
  {"filters", &schemas::filter_list,
   "The source sends only events that match all of these filters."},
  shapes::sink,
  shapes::overrides,
});

constexpr object_schema status(
  shapes::source_status,
  {{"namespaces", &schemas::texts,
    "The namespaces that the source watches. An empty name means all."}});
constexpr shapes::spec_and_status
  whole(spec, "Which objects to watch, and where the events go.", status);

// -- the form of 2019 ---------------------------------------------------------

constexpr object_schema old_resource({
  api_version,
  kind,
  {"labelSelector", &shapes::label_selector,
   "Labels that the objects must have."},
  {"controllerSelector", &owner,
   "Selects only objects that such an owner controls."},
  {"controller", &schemas::boolean,
   "In the mode Ref: whether an event refers to the controller of the object "
   "instead."},
});
constexpr schema old_resources{value_type::list, {}, &old_resource};
constexpr word_schema old_mode({"Ref", "Resource"});
constexpr object_schema old_spec({
  {"resources", &old_resources, "The kinds of objects to watch.", 0, true},
  {"mode", &old_mode,
   "The data of each event: the whole object (Resource), or only a reference "
   "to it (Ref, the default)."},
  account,
  shapes::old_sink,
  shapes::overrides,
});
constexpr shapes::source_document
  old_whole(old_spec, "Which objects to watch, and where the events go.");

} // namespace api_server_parts

wanted_owner read_owner(strict_reader fields) {
  return {fields.string("apiVersion").value_or(""),
          fields.string("kind").value_or("")};
}

/// Reads one element of `spec.resources`, in the old or the new form.
void read_resource(strict_reader fields, watch_order& order) {
  order.pattern.api_version = fields.string("apiVersion").value_or("");
  if (!is_api_version(order.pattern.api_version))
    fields.refuse("apiVersion", "'" + order.pattern.api_version
                                  + "' is not a version, such as apps/v1");
  order.pattern.kind = fields.string("kind").value_or("");
  if (!is_alnum_or(order.pattern.kind, /*others=*/""))
    fields.refuse("kind", "'" + order.pattern.kind
                            + "' is not a kind, such as Deployment");
  for (const auto* key : {"selector", "labelSelector"})
    if (fields.has(key))
      order.labels = read_label_selector(fields.object(key));
  if (fields.has("controllerSelector"))
    order.owner = read_owner(fields.object("controllerSelector"));
  const auto* controller = fields.any("controller");
  order.pattern.to_controller = controller && *controller == true;
}

result<std::vector<watch_order>> read_orders(const json::object& document) {
  std::optional<failure> problem;
  strict_reader root{document, /*path=*/"", problem};
  auto spec = root.object("spec");
  watch_order common;
  common.namespace_name = string_at(document, "metadata.namespace");
  common.pattern.form = spec.string("mode").value_or("") == "Resource"
                          ? event_form::resource
                          : event_form::reference;
  common.owner = read_owner(spec.object("owner"));
  if (auto spaces = spec.object("namespaceSelector"); spaces.present()) {
    common.namespace_name.clear();
    common.namespace_labels = read_label_selector(spaces);
  }
  auto filter = EVENTD_TRY(filter_of_spec(object_at(document, "spec")));
  common.pattern.filter = filter;
  std::vector<watch_order> orders;
  for_each_object(spec, "resources", [&](strict_reader x) {
    read_resource(std::move(x), orders.emplace_back(common));
  });
  if (orders.empty())
    spec.refuse("resources",
                "are required: list the kinds of objects to watch");
  if (problem)
    return *problem;
  return orders;
}

result<void> admit_api_server(const json::object& given,
                              const json::object* current) {
  EVENTD_TRY(admit_source(given, current));
  auto read = read_orders(given);
  return read ? result<void>{} : read.error();
}

result<std::shared_ptr<const source_plan>>
read_api_server(const json::object& document, const source_context& in) {
  auto orders = EVENTD_TRY(read_orders(document));
  // With a selector, the namespaces are not known before the source runs.
  json::object status;
  if (orders.front().namespace_labels.empty())
    status["namespaces"] = json::array{orders.front().namespace_name};
  return make_watch_plan(std::move(orders), document, in, std::move(status));
}

result<std::shared_ptr<const source_plan>>
read_old_api_server(const json::object& document, const source_context& in) {
  auto orders = EVENTD_TRY(read_orders(document));
  return make_watch_plan(std::move(orders), document, in);
}

} // namespace

const resource_kind api_server_source_kind = as_source({
  .group = "sources.knative.dev",
  .version = "v1",
  .name = "ApiServerSource",
  .plural = "apiserversources",
  .about = "Sends an event for each change of objects in a Kubernetes API.",
  .aliases = v1beta1_alias,
  .fields = &api_server_parts::whole,
  .admit = admit_api_server,
  .read_source = read_api_server,
});

const resource_kind old_api_server_source_kind = as_source({
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "ApiServerSource",
  .plural = "apiserversources",
  .about = "An ApiServerSource as Knative defined it in 2019.",
  .fields = &api_server_parts::old_whole,
  .admit = admit_api_server,
  .read_source = read_old_api_server,
});

} // namespace eventd::actors
