// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/openapi_paths.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <boost/json/array.hpp>

#include "actors/base/object/patch/strategic_patch.hpp"
#include "runtime/gateway/kube_api/discovery.hpp"

namespace eventd::runtime {

namespace {

namespace json = boost::json;

/// Named, because the files of a folder may be compiled as one.
namespace path_parts {

struct parameter {
  std::string_view name;
  std::string_view type;
  std::string_view about;
};

constexpr parameter dry_run{
  "dryRun", "string",
  "With All, the request is checked and nothing is stored."};
constexpr parameter namespace_name{"namespace", "string",
                                   "Namespace of the objects."};
constexpr parameter object_name{"name", "string", "Name of the object."};

constexpr auto writing = std::to_array<parameter>({
  dry_run,
  {"fieldManager", "string", "Who makes the change, such as kubectl."},
  {"fieldValidation", "string",
   "What happens to fields that the kind does not have: Strict refuses the "
   "object, Warn drops them with a warning, and Ignore drops them silently."},
});
constexpr auto patching = std::to_array<parameter>({
  writing[0],
  writing[1],
  writing[2],
  {"force", "boolean",
   "Server-side apply: take over fields that others have set."},
});
constexpr auto removing = std::to_array<parameter>({
  dry_run,
  {"propagationPolicy", "string",
   "What happens to the objects that belong to it: Background, Foreground or "
   "Orphan."},
  {"gracePeriodSeconds", "integer", "Accepted, but has no effect."},
});
constexpr auto listing = std::to_array<parameter>({
  {"labelSelector", "string", "Only objects with these labels: app=shop."},
  {"fieldSelector", "string",
   "Only objects with these values: metadata.name=orders."},
  {"limit", "integer", "How many objects a page has at most."},
  {"continue", "string",
   "Where the page begins: metadata.continue of the previous page."},
  {"resourceVersion", "string",
   "The version after which a watch begins. A list is at least this new."},
  {"resourceVersionMatch", "string", "NotOlderThan or Exact."},
  {"watch", "boolean", "Send every change, until the client disconnects."},
  {"allowWatchBookmarks", "boolean",
   "Also send the current version while nothing changes."},
  {"sendInitialEvents", "boolean",
   "Begin the watch with the objects that already exist."},
  {"timeoutSeconds", "integer", "Seconds after which the watch ends."},
});

/// What the body of a request or an answer holds.
enum class body : uint8_t { none, object, list, patch, options, status };

/// The HTTP operation for a verb of a Role.
struct operation {
  std::string_view verb;
  std::string_view method;
  bool named; ///< It applies to one object, not to the collection.
  body request;
  body response;
  std::span<const parameter> parameters;
};

constexpr auto operations = std::to_array<operation>({
  {"list", "get", false, body::none, body::list, listing},
  {"create", "post", false, body::object, body::object, writing},
  {"deletecollection", "delete", false, body::options, body::status, removing},
  {"get", "get", true, body::none, body::object, {}},
  {"update", "put", true, body::object, body::object, writing},
  {"patch", "patch", true, body::patch, body::object, patching},
  {"delete", "delete", true, body::options, body::status, removing},
});

/// kubectl sends the last type only if the document lists it.
constexpr auto patch_types = std::to_array<std::string_view>({
  "application/apply-patch+yaml",
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/strategic-merge-patch+json",
});
constexpr auto object_types
  = std::to_array<std::string_view>({"application/json", "application/yaml"});

} // namespace path_parts

using path_parts::body;
using path_parts::operation;
using path_parts::parameter;

json::object parameter_entry(const parameter& x, std::string_view in,
                             openapi form) {
  json::object made{{"name", x.name}, {"in", in}, {"description", x.about}};
  if (in == "path")
    made["required"] = true;
  if (form == openapi::v2)
    made["type"] = x.type;
  else
    made["schema"] = {{"type", x.type}};
  return made;
}

json::object body_schema(body what, const std::string& name, openapi form) {
  switch (what) {
  case body::list:
    return schema_reference(name + "List", form);
  case body::patch:
    return schema_reference(schema_names::patch, form);
  case body::options:
    return schema_reference(schema_names::delete_options, form);
  case body::status:
    return schema_reference(schema_names::status, form);
  case body::none:
  case body::object:
    break;
  }
  return schema_reference(name, form);
}

json::object content(std::span<const std::string_view> types,
                     const json::object& schema) {
  json::object made;
  for (auto type : types)
    made[type] = {{"schema", schema}};
  return made;
}

json::array query_parameters(const operation& x, openapi form) {
  json::array made;
  for (const auto& row : x.parameters)
    made.push_back(parameter_entry(row, "query", form));
  return made;
}

std::span<const std::string_view> types_of(const operation& x,
                                           std::string_view group) {
  if (x.request != body::patch)
    return path_parts::object_types;
  std::span<const std::string_view> all = path_parts::patch_types;
  return actors::takes_strategic_patches(group) ? all
                                                : all.first(all.size() - 1);
}

void add_request(json::object& out, const operation& x, const api_version& at,
                 const std::string& name, openapi form) {
  auto parameters = query_parameters(x, form);
  if (x.request != body::none) {
    bool required = x.request != body::options;
    auto schema = body_schema(x.request, name, form);
    auto types = types_of(x, at.group);
    if (form == openapi::v3) {
      out["requestBody"]
        = {{"content", content(types, schema)}, {"required", required}};
    } else {
      out["consumes"] = json::array(types.begin(), types.end());
      parameters.push_back({{"name", "body"},
                            {"in", "body"},
                            {"required", required},
                            {"schema", std::move(schema)}});
    }
  }
  if (!parameters.empty())
    out["parameters"] = std::move(parameters);
}

json::object response(std::string_view about, json::object schema,
                      openapi form) {
  json::object made{{"description", about}};
  if (form == openapi::v2)
    made["schema"] = std::move(schema);
  else
    made["content"]
      = content(std::span{path_parts::object_types}.first(1), schema);
  return made;
}

json::object operation_entry(const operation& x, const api_version& at,
                             const api_resource& resource, openapi form) {
  auto name = schema_name(at, resource);
  json::object made;
  add_request(made, x, at, name, form);
  auto done = x.method == "post" ? "201" : "200";
  made["responses"]
    = {{done, response("Done.", body_schema(x.response, name, form), form)},
       {"default",
        response("An error.", body_schema(body::status, name, form), form)}};
  made["x-kubernetes-action"] = x.verb;
  made["x-kubernetes-group-version-kind"] = body_kind(at, resource);
  return made;
}

/// Returns the operations at one path, which may be none.
json::object path_entry(const api_version& at, const api_resource& resource,
                        bool named, bool only_list, openapi form) {
  json::object made;
  for (const auto& x : path_parts::operations)
    if (x.named == named && (!only_list || x.verb == "list")
        && std::ranges::find(resource.verbs, x.verb) != resource.verbs.end())
      made[x.method] = operation_entry(x, at, resource, form);
  return made;
}

} // namespace

void add_paths(json::object& out, const api_version& at, openapi form) {
  auto add = [&](const std::string& path, json::object entry) {
    if (entry.empty())
      return;
    json::array parameters;
    for (const auto& x : {path_parts::namespace_name, path_parts::object_name})
      if (path.find('{' + std::string{x.name} + '}') != path.npos)
        parameters.push_back(parameter_entry(x, "path", form));
    if (!parameters.empty())
      entry["parameters"] = std::move(parameters);
    out[path] = std::move(entry);
  };
  for (const auto& x : at.resources) {
    auto root = '/' + at.path() + '/';
    auto plural = std::string{x.plural};
    auto all
      = root + (x.is_namespaced ? "namespaces/{namespace}/" : "") + plural;
    if (!x.below.empty()) {
      // A token is created with POST, like an object in a collection.
      bool named = std::ranges::find(x.verbs, "create") == x.verbs.end();
      add(all + "/{name}/" + std::string{x.below},
          path_entry(at, x, named, false, form));
      continue;
    }
    if (x.is_namespaced)
      add(root + plural, path_entry(at, x, false, true, form));
    add(all, path_entry(at, x, false, false, form));
    add(all + "/{name}", path_entry(at, x, true, false, form));
  }
}

} // namespace eventd::runtime
