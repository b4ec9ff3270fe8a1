// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/object_event.hpp"

#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/source/event_text.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Guesses the plural as Kubernetes' clients do.
std::string plural_of(const std::string& word) {
  if (word.ends_with("endpoints"))
    return word;
  if (word.ends_with('s'))
    return word + "es";
  return word.ends_with('y') ? word.substr(0, word.size() - 1) + "ies"
                             : word + 's';
}

/// Returns an ObjectReference, with its members in Kubernetes' order.
std::string reference_text(const event_pattern& pattern,
                           const json::object& object) {
  auto api_version = std::string_view{pattern.api_version};
  auto kind = std::string_view{pattern.kind};
  auto name = string_at(object, "metadata.name");
  const auto& owner = controller_of(object);
  if (pattern.to_controller && !owner.empty()) {
    api_version = string_at(owner, "apiVersion");
    kind = string_at(owner, "kind");
    name = string_at(owner, "name");
  }
  json::object reference{{"kind", kind}};
  if (auto space = string_at(object, "metadata.namespace"); !space.empty())
    reference["namespace"] = space;
  reference["name"] = name;
  reference["apiVersion"] = api_version;
  return json::serialize(reference);
}

/// Adds `apiVersion` and `kind`, because the objects in a list lack them.
std::string resource_text(const event_pattern& pattern,
                          const json::object& object) {
  json::object resource{{"apiVersion", pattern.api_version},
                        {"kind", pattern.kind}};
  for (const auto& x : object)
    if (x.key() != "apiVersion" && x.key() != "kind")
      resource.insert(x);
  return json::serialize(resource);
}

/// A change has the same id whether it comes from a list or from a watch.
std::string id_of(const event_pattern& pattern, change_type change,
                  const json::object& object) {
  std::string id{string_at(object, "metadata.uid")};
  if (change == change_type::remove)
    id += ".deleted";
  if (change != change_type::remove || pattern.is_selective)
    id.append(".").append(string_at(object, "metadata.resourceVersion"));
  // The ids of the two modes differ, so that one channel can store both.
  return pattern.form == event_form::reference ? id + ".ref" : id;
}

source_event kubernetes_event_of(const event_pattern& pattern,
                                 const json::object& object) {
  source_event event;
  event.id = string_at(object, "metadata.uid");
  auto api_version
    = std::string{string_at(object, "involvedObject.apiVersion")};
  // Some components name only the group.
  if (api_version.find('.') != api_version.npos
      && api_version.find('/') == api_version.npos)
    api_version += "/versionUnknown";
  event.source = "/apis/" + api_version + "/namespaces/"
                 + std::string{string_at(object, "involvedObject.namespace")}
                 + '/' + ascii::lower(string_at(object, "involvedObject.kind"))
                 + "s/" + std::string{string_at(object, "involvedObject.name")};
  event.type = type_of(event_form::kubernetes_event, change_type::add);
  if (auto time = string_at(object, "metadata.creationTimestamp");
      !time.empty())
    event.attributes.emplace_back("time", time);
  event.attributes.emplace_back("datacontenttype", "application/json");
  event.kind = data_kind::json;
  event.data = resource_text(pattern, object);
  return event;
}

source_event change_of(const event_pattern& pattern, change_type change,
                       const json::object& object, int64_t now_ms) {
  auto name = string_at(object, "metadata.name");
  auto space = string_at(object, "metadata.namespace");
  source_event event;
  event.id = id_of(pattern, change, object);
  event.source = pattern.source;
  event.type = type_of(pattern.form, change);
  event.attributes = {
    {"subject", path_of_object(pattern.api_version, pattern.kind, space, name)},
    {"time", to_rfc3339(now_ms)},
    {"datacontenttype", "application/json"},
    {"apiversion", pattern.api_version},
    {"kind", pattern.kind},
    {"name", std::string{name}}};
  if (!space.empty())
    event.attributes.emplace_back("namespace", space);
  event.kind = data_kind::json;
  event.data = pattern.form == event_form::reference
                 ? reference_text(pattern, object)
                 : resource_text(pattern, object);
  return event;
}

} // namespace

std::string type_of(event_form form, change_type change) {
  constexpr auto verbs
    = std::to_array<std::string_view>({"add", "update", "delete"});
  if (form == event_form::kubernetes_event)
    return "dev.knative.k8s.event";
  return std::string{"dev.knative.apiserver."}
         + (form == event_form::reference ? "ref." : "resource.")
         + std::string{verbs[static_cast<size_t>(change)]};
}

bool wanted_owner::owns(const json::object& object) const {
  if (api_version.empty() && kind.empty())
    return true;
  const auto& owner = controller_of(object);
  return !owner.empty()
         && (api_version.empty()
             || string_at(owner, "apiVersion") == api_version)
         && (kind.empty() || string_at(owner, "kind") == kind);
}

std::string path_of_object(std::string_view api_version, std::string_view kind,
                           std::string_view namespace_name,
                           std::string_view name) {
  return "/apis/" + std::string{api_version} + "/namespaces/"
         + std::string{namespace_name} + '/' + plural_of(ascii::lower(kind))
         + '/' + std::string{name};
}

std::optional<source_event> event_of(const event_pattern& pattern,
                                     change_type change,
                                     const json::object& object,
                                     int64_t now_ms) {
  if (pattern.form == event_form::kubernetes_event) {
    if (change == change_type::remove)
      return {};
    return kubernetes_event_of(pattern, object);
  }
  auto event = change_of(pattern, change, object, now_ms);
  if (!pattern.filter.takes_all()
      && !pattern.filter.matches(
        to_batch({&event, 1}, /*overrides=*/{}, /*position=*/{})[0]))
    return {};
  return event;
}

} // namespace eventd::actors
