// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/old_calls.hpp"

#include <string>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/kind/status.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

json::object with_version(const std::string& text, uint64_t version) {
  auto document = parse_document(text);
  if (!document)
    return {};
  if (auto* meta = document->if_contains("metadata");
      version > 0 && meta && meta->is_object())
    meta->get_object()["resourceVersion"] = std::to_string(version);
  return std::move(*document);
}

json::object with_statistics(const stored_object& x,
                             const object_statistics& statistics) {
  auto made = with_version(x.document(), x.version);
  auto* status = made.if_contains("status");
  if (!status || !status->is_object())
    return made;
  auto uid = std::string{string_at(made, "metadata.uid")};
  channel_id id{number_at(made, "status.eventd.id")};
  if (auto log = statistics.channels.find(id); log != statistics.channels.end())
    add_figures(status->get_object(), log->second);
  if (auto other = statistics.subscriptions.find(uid);
      other != statistics.subscriptions.end())
    add_figures(status->get_object(), other->second);
  return made;
}

/// Returns what Kubernetes answers when a removal is complete.
json::object removed_status(const json::object& document) {
  const auto* kind = kind_of_manifest(string_at(document, "apiVersion"),
                                      string_at(document, "kind"));
  json::object details{{"name", string_at(document, "metadata.name")},
                       {"group", kind ? kind->group : ""},
                       {"kind", kind ? kind->plural : ""},
                       {"uid", string_at(document, "metadata.uid")}};
  return {{"kind", "Status"},
          {"apiVersion", "v1"},
          {"metadata", json::object{}},
          {"status", "Success"},
          {"details", std::move(details)}};
}

} // namespace

std::optional<resource_request> as_old_call(const object_request& x) {
  auto found = find_kind(x.group, x.version, x.plural);
  const auto* kind = found ? *found : nullptr;
  if (!kind || kind->since > feature::first_release || !x.subresource.empty()
      || !x.uid.empty() || !x.version_wanted.empty())
    return {};
  // An old node would silently drop finalizers and owners.
  if (auto given = parse_document(x.body);
      given && !is_old_protocol_safe(*given))
    return {};
  resource_request made;
  switch (x.verb) {
  case object_verb::create:
    made.verb = resource_verb::create;
    break;
  case object_verb::replace:
    made.verb = resource_verb::replace;
    break;
  case object_verb::remove:
    made.verb = resource_verb::remove;
    break;
  case object_verb::patch:
    // An old node treats both as a whole manifest.
    if (x.patch != patch_kind::manifest && x.patch != patch_kind::apply)
      return {};
    made.verb = resource_verb::apply;
    break;
  }
  made.group = kind->group;
  made.version = kind->version;
  made.plural = kind->plural;
  made.namespace_name = x.namespace_name;
  made.name = x.name;
  made.body = x.body;
  made.dry_run = x.dry_run;
  return made;
}

result<object_response> from_old_answer(const resource_response& x) {
  auto document = EVENTD_TRY(parse_document(x.body));
  object_response made;
  made.created = x.created;
  made.gone = string_at(document, "kind") == "Status";
  made.version
    = parse_number(string_at(document, "metadata.resourceVersion")).value_or(0);
  made.body = x.body;
  return made;
}

std::optional<object_request> as_change(const resource_request& x) {
  object_request made;
  switch (x.verb) {
  case resource_verb::get:
  case resource_verb::list:
    return {};
  case resource_verb::create:
    made.verb = object_verb::create;
    break;
  case resource_verb::replace:
    made.verb = object_verb::replace;
    break;
  case resource_verb::apply:
    made.verb = object_verb::patch;
    break;
  case resource_verb::remove:
    made.verb = object_verb::remove;
    break;
  }
  made.group = x.group;
  made.version = x.version;
  made.plural = x.plural;
  made.namespace_name = x.namespace_name;
  made.name = x.name;
  made.body = made.verb == object_verb::remove ? std::string{} : x.body;
  made.dry_run = x.dry_run;
  return made;
}

result<resource_response> as_old_answer(const result<object_response>& x) {
  if (!x)
    return x.error();
  auto document = with_version(x->body, x->version);
  return resource_response{
    x->created, json::serialize(x->gone ? removed_status(document) : document)};
}

result<resource_response> old_read(const resource_request& request,
                                   const resource_kind& kind,
                                   const object_table& table,
                                   const object_statistics& statistics) {
  if (request.verb == resource_verb::get) {
    const auto* row
      = table.find(kind.key(request.namespace_name, request.name));
    if (!row)
      return failure{ec::not_found, "there is no " + std::string{kind.name}
                                      + " '" + request.namespace_name + '/'
                                      + request.name + "'"};
    return resource_response{
      false, json::serialize(with_statistics(*row->object, statistics))};
  }
  json::array items;
  for (const auto& x : table.list({&kind, request.namespace_name, {}}))
    items.push_back(with_statistics(*x, statistics));
  json::object list{
    {"apiVersion", kind.api_version()},
    {"kind", std::string{kind.name} + "List"},
    {"metadata", {{"resourceVersion", std::to_string(table.version())}}},
    {"items", std::move(items)}};
  return resource_response{false, json::serialize(list)};
}

} // namespace eventd::actors
