// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/change.hpp"

#include "storage/model/ascii.hpp"
#include "tools/eventctl/applied_fields.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

/// What of a resource the user decides.
json::object intent_of(std::string_view text) {
  auto whole = parse_answer(text);
  json::object out;
  if (!whole || !whole->is_object())
    return out;
  if (auto* metadata = whole->get_object()["metadata"].if_object())
    erase_record(*metadata);
  for (auto& member : whole->get_object())
    if (member.key() != "status" && member.key() != "metadata")
      out.emplace(member.key(), member.value());
  for (auto key : {"labels", "annotations", "finalizers", "ownerReferences"})
    if (auto x = find_at(*whole, {"metadata", key}))
      out.emplace(std::string{"metadata."} + key, *x);
  return out;
}

/// Two kinds are called Service, and people mix them up.
std::string advice_on(const json::value& object, const json::value& ready) {
  if (!text_at(ready, {"message"}).starts_with("spec.subscriber")
      || text_at(object, {"spec", "subscriber", "ref", "apiVersion"}) != "v1")
    return {};
  return "; a Knative Service is ksvc:NAME, or has the apiVersion "
         "serving.knative.dev/v1";
}

} // namespace

change change_of(std::string_view before, unsigned status,
                 std::string_view after) {
  if (status == 201 || before.empty())
    return change::created;
  return intent_of(before) == intent_of(after) ? change::unchanged
                                               : change::configured;
}

std::string warning_of(std::string_view resource) {
  auto whole = parse_answer(resource);
  if (!whole)
    return {};
  for (auto& x : array_at(*whole, {"status", "conditions"}))
    if (text_at(x, {"type"}) == "Ready" && text_at(x, {"status"}) == "False")
      return text_at(x, {"message"}) + advice_on(*whole, x);
  return {};
}

void make_manifest(json::value& object) {
  if (!object.is_object())
    return;
  if (auto items = object.get_object().if_contains("items");
      items && items->is_array())
    for (auto& x : items->get_array())
      make_manifest(x);
  object.get_object().stable_erase("status");
  auto metadata = object.get_object().if_contains("metadata");
  if (metadata == nullptr || !metadata->is_object())
    return;
  for (auto key :
       {"uid", "resourceVersion", "generation", "creationTimestamp",
        "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink",
        "managedFields", "ownerReferences", "finalizers"})
    metadata->get_object().stable_erase(key);
  erase_record(metadata->get_object());
}

std::vector<std::string> warnings_in(const tools::header_list& headers) {
  std::vector<std::string> out;
  for (auto& [name, value] : headers) {
    auto quote = value.find('"');
    if (!ascii::iequals(name, "warning") || quote == value.npos)
      continue;
    auto& text = out.emplace_back();
    for (auto i = quote + 1; i < value.size() && value[i] != '"'; ++i)
      text += value[i] == '\\' && i + 1 < value.size() ? value[++i] : value[i];
  }
  return out;
}

} // namespace eventd::eventctl
