// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/resources.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "actors/kind/core/core.hpp"
#include "runtime/extensions/rancher/names.hpp"
#include "runtime/gateway/kube_api/shown.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::rancher {

namespace json = boost::json;
using actors::object_at, actors::string_at;

namespace {

constexpr std::string_view handler_key = "rancher.eventd.dev/handler";
constexpr std::string_view state_key = "rancher.eventd.dev/state";

/// Each action of an external handler, and the state that it leads to.
constexpr std::pair<std::string_view, std::string_view> handler_actions[]
  = {{"activate", "active"}, {"deactivate", "inactive"}, {"remove", "removed"}};

json::object annotating(json::object annotations) {
  json::object patch;
  patch["metadata"].emplace_object()["annotations"] = std::move(annotations);
  return patch;
}

/// Says in Rancher's words whether an object is ready.
void add_state(json::object& x, bool is_gone) {
  json::object ready;
  for (const auto* one : actors::objects_at(x, "status.conditions"))
    if (string_at(*one, "type") == "Ready")
      ready = *one;
  auto set = [&](const char* state, const char* transitioning) {
    x["state"] = state;
    x["transitioning"] = transitioning;
  };
  if (is_gone)
    set("removed", "no");
  else if (actors::find_path(x, "metadata.deletionTimestamp"))
    set("removing", "yes");
  else if (string_at(ready, "status") == "Unknown")
    set("activating", "yes");
  else if (string_at(ready, "status") == "False")
    set("error", "error");
  else
    set("active", "no");
  x["transitioningMessage"] = ready["message"];
}

} // namespace

json::object collection_of(std::string_view type, json::array data) {
  return {
    {"type", "collection"}, {"resourceType", type}, {"data", std::move(data)}};
}

json::object schemas_at(const std::string& url) {
  json::array all;
  auto add = [&](const char* id, const char* plural, json::array of_all,
                 json::array of_one) {
    all.push_back(json::object{{"id", id},
                               {"type", "schema"},
                               {"pluralName", plural},
                               {"links", {{"collection", url + '/' + plural}}},
                               {"collectionMethods", std::move(of_all)},
                               {"resourceMethods", std::move(of_one)}});
  };
  add("subscribe", "subscribe", {"GET", "POST"}, {});
  add("publish", "publish", {"POST"}, {});
  add("externalHandler", "externalhandlers", {"GET", "POST"},
      {"GET", "DELETE"});
  return collection_of("schema", std::move(all));
}

json::object root_at(const std::string& url, std::string_view type,
                     std::string_view id) {
  json::object links{{"self", url},
                     {"schemas", url + "/schemas"},
                     {"subscribe", url + "/subscribe"},
                     {"publish", url + "/publish"},
                     {"externalHandlers", url + "/externalhandlers"}};
  return {{"id", id},
          {"type", type},
          {"name", id},
          {"state", "active"},
          {"links", std::move(links)}};
}

bus_event change_event(const actors::object_change& x,
                       std::string_view base_url) {
  const auto& object = x.after ? *x.after : *x.before;
  bus_event made;
  made.id = object.key + '@' + std::to_string(x.version);
  made.name = "resource.change";
  made.resource_id = object.name();
  made.resource_type = object.kind->name;
  made.resource_type[0] = ascii::lower(made.resource_type[0]);
  json::object resource;
  // Even the annotations of a Secret may repeat its data.
  if (object.kind != &actors::secret_kind)
    resource = shown(object, base_url, nullptr);
  add_state(resource, !x.after);
  resource["id"] = made.resource_id;
  resource["name"] = made.resource_id;
  resource["type"] = made.resource_type;
  resource["accountId"] = object.namespace_name();
  resource["links"].emplace_object();
  made.data = json::serialize(
    json::object{{"resourceVersion", std::to_string(x.version)},
                 {"resource", std::move(resource)}});
  return made;
}

result<handler_patch> read_handler(std::string_view text) {
  auto given = EVENTD_TRY(actors::parse_document(text));
  std::optional<failure> problem;
  actors::strict_reader in{given, "", problem};
  auto name = read_name("*;handler=" + in.string("name").value_or(""));
  if (!name)
    in.refuse("name", "must be a short text of letters, digits and ._-:/");
  in.string("uuid");
  in.integer("priority");
  if (const auto* x = in.any("processConfigs"); x && !x->is_array())
    in.refuse("processConfigs", "must be a list");
  json::object delivery;
  if (auto n = in.integer("retries"); n && *n < 1)
    in.refuse("retries", "must be at least 1: it counts the first attempt");
  else if (n)
    delivery["retry"] = *n - 1;
  if (auto ms = in.integer("timeoutMillis"); ms && *ms < 1'000)
    in.refuse("timeoutMillis", "must be at least 1000");
  else if (ms)
    delivery["timeout"] = "PT" + std::to_string((*ms - 1) / 1'000 + 1) + 'S';
  if (problem)
    return failure{ec::invalid_request, problem->detail, problem->field};
  json::object kept;
  for (const auto* key : {"name", "uuid", "priority", "processConfigs",
                          "retries", "timeoutMillis"})
    kept[key] = given[key];
  auto patch
    = annotating({{handler_key, json::serialize(kept)}, {state_key, "active"}});
  patch["spec"].emplace_object()["delivery"] = std::move(delivery);
  return handler_patch{name->group, std::move(patch)};
}

result<json::object> patch_for_action(std::string_view action) {
  for (auto [name, state] : handler_actions)
    if (name == action)
      return annotating({{state_key, state}});
  return failure{ec::invalid_request,
                 "action must be activate, deactivate or remove", "action"};
}

std::optional<json::object> handler_in(std::string_view subscription,
                                       const std::string& url) {
  auto document = actors::parse_document(subscription);
  if (!document)
    return {};
  auto notes = object_at(*document, "metadata.annotations");
  const auto* text = notes[handler_key].if_string();
  auto handler = actors::parse_document(text ? std::string_view{*text} : "");
  if (!handler)
    return {};
  std::string id{string_at(*document, "spec.subscriber.ref.name")};
  auto self = url + "/externalhandlers/" + id;
  auto& x = *handler;
  x["id"] = id;
  x["type"] = "externalHandler";
  x["state"] = notes[state_key];
  x["transitioning"] = "no";
  x["links"].emplace_object()["self"] = self;
  auto& actions = x["actions"].emplace_object();
  for (auto [name, state] : handler_actions)
    if (state != string_at(x, "state"))
      actions[name] = self + "?action=" + std::string{name};
  return std::move(x);
}

} // namespace eventd::runtime::rancher
