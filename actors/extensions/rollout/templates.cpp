// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/templates.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <span>

#include <boost/json/serialize.hpp>

#include "actors/base/text/quantity.hpp"
#include "actors/kind/warnings.hpp"

namespace eventd::actors {

namespace {

/// The Services of 2019 have several such members.
bool is_of_template(const json::object& workload, std::string_view key) {
  if (string_at(workload, "kind") == "Service")
    return key != "traffic";
  return key == "template" || key == "job" || key == "jsonata"
         || key == "reply";
}

/// Returns the same for 0.5 and "500m", and for "1Gi" and "1024Mi".
json::value plain_amount(const json::value& x) {
  auto text = x.is_string() ? std::string{x.get_string()} : json::serialize(x);
  char* end = nullptr;
  auto number = std::strtod(text.c_str(), &end);
  if (std::string_view unit = end; unit.empty() || unit == "m")
    return unit.empty() ? number : number / 1'000;
  auto whole = parse_quantity(text);
  return whole ? json::value(static_cast<double>(*whole)) : x;
}

/// Whether kubectl may add or drop such a member.
bool is_filler(std::string_view key, const json::value& x) {
  constexpr auto zero_by_default = std::to_array<std::string_view>(
    {"readOnly", "stdin", "stdinOnce", "tty", "hostNetwork", "hostPID",
     "hostIPC", "hostPort", "initialDelaySeconds", "periodSeconds", "port"});
  return says_nothing(x)
         || ((x == false || x == 0)
             && std::ranges::count(zero_by_default, key) > 0);
}

/// The parser has bounded the depth.
json::value plain_form(json::value x, std::string_view key = {}) {
  if (auto* list = x.if_array())
    for (auto& item : *list)
      item = plain_form(std::move(item));
  if (!x.is_object())
    return key == "sizeLimit" ? plain_amount(x) : x;
  json::object made;
  for (auto& each : x.get_object()) {
    auto value = key == "limits" || key == "requests"
                   ? plain_amount(each.value())
                   : plain_form(std::move(each.value()), each.key());
    if (key == "labels" || key == "annotations"
          ? each.key() != unapproved_key
          : each.key() == "emptyDir" || !is_filler(each.key(), value))
      made[each.key()] = std::move(value);
  }
  return made;
}

} // namespace

json::object template_members(const json::object& workload) {
  json::object made;
  for (const auto& x : object_at(workload, "spec"))
    if (is_of_template(workload, x.key()))
      made[x.key()] = x.value();
  // In 2019, these said where the traffic goes.
  for (const auto* mode : {"release", "pinned"})
    if (auto* x = made.if_contains(mode); x && x->is_object())
      for (const auto* key : {"revisions", "rolloutPercent", "revisionName"})
        x->get_object().erase(key);
  return made;
}

json::object with_members(const json::object& workload, json::object members) {
  for (const auto& x : object_at(workload, "spec"))
    if (!is_of_template(workload, x.key()))
      members[x.key()] = x.value();
  return {{"apiVersion", string_at(workload, "apiVersion")},
          {"kind", string_at(workload, "kind")},
          {"metadata", object_at(workload, "metadata")},
          {"spec", std::move(members)}};
}

bool is_marked_unapproved(const json::object& members) {
  return object_at(members, "template.metadata.annotations")
    .contains(unapproved_key);
}

bool is_same_template(json::object x, json::object y) {
  return plain_form(std::move(x)) == plain_form(std::move(y));
}

void drop_new_fields(json::object& members) {
  const auto* get = find_path(members, "readinessProbe.httpGet");
  auto has_get = get && get->is_object();
  std::string path{string_at(members, "readinessProbe.httpGet.path")};
  for (const auto* key : {"livenessProbe", "startupProbe", "readinessProbe",
                          "defaultMode", "mode"})
    members.erase(key);
  for (auto& x : members) {
    auto* list = x.value().if_array();
    for (auto& inner : list ? std::span{list->data(), list->size()}
                            : std::span{&x.value(), 1})
      if (inner.is_object() && x.key() != "metadata")
        drop_new_fields(inner.get_object());
  }
  if (!has_get)
    return;
  auto& probe = members["readinessProbe"].emplace_object();
  probe["httpGet"].emplace_object()["path"] = path;
  probe["timeoutSeconds"] = 5;
}

} // namespace eventd::actors
