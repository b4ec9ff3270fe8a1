// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/replies.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/warnings.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit_defaults.hpp"
#include "actors/objects/store/edit_document.hpp"
#include "actors/objects/store/edit_managers.hpp"
#include "actors/objects/store/edit_wanted.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// Enough for a manifest, and as much again for its status and managers. A
/// larger object is refused with `ec::payload_too_large`.
constexpr size_t object_bytes_max = 2 * limits::manifest_bytes_max;

/// Returns "prod/orders", or "orders" for an object without a namespace.
std::string place(const object_request& x) {
  return (x.namespace_name.empty() ? "" : x.namespace_name + '/') + x.name;
}

std::string named(const resource_kind& kind, const object_request& x) {
  return std::string{kind.name} + " '" + place(x) + "'";
}

failure missing(const resource_kind& kind, const object_request& x) {
  return {ec::not_found, "there is no " + named(kind, x)};
}

failure conflicting(std::string why, std::string field = {}) {
  return {ec::conflict, std::move(why), std::move(field)};
}

/// Returns the fields whose change raises the generation: those of the kind,
/// and our annotations.
json::object meaning_of(const json::object& document) {
  json::object made;
  for (auto& [key, x] : document)
    if (!is_frame(key))
      made[key] = x;
  for (auto& [key, x] : object_at(document, "metadata.annotations"))
    if (key.starts_with("eventd.dev/"))
      made[key] = x;
  return made;
}

/// A client that reads an object and writes it back names the uid and version
/// that it has read. Checks that they are still current.
result<void> check_version(const object_request& request, const metadata& meta,
                           const stored_document& current) {
  auto version = std::to_string(current.version);
  if (!meta.resource_version.empty() && meta.resource_version != version)
    return conflicting("metadata.resourceVersion: is " + meta.resource_version
                         + ", but '" + place(request) + "' is at " + version
                         + "; read it again, or leave this field out to "
                           "apply the manifest as it is",
                       "metadata.resourceVersion");
  if (!meta.uid.empty()
      && meta.uid != string_at(*current.document, "metadata.uid"))
    return conflicting("metadata.uid: '" + place(request)
                         + "' is another object of the same name; leave this "
                           "field out to change it anyway",
                       "metadata.uid");
  return {};
}

/// Decides whether to write the object, remove it, or do nothing.
edit settled(const json::object* old, json::object made) {
  if (!old)
    return {edit_action::put, std::move(made), true};
  if (made == *old)
    return {edit_action::none, std::move(made)};
  if (meaning_of(*old) != meaning_of(made))
    made["metadata"].get_object()["generation"] = generation_of(*old) + 1;
  bool is_free = is_deleting(made) && !has_finalizers(made);
  return {is_free ? edit_action::remove : edit_action::put, std::move(made)};
}

/// Patches and managers can make an object grow. Checks that every node can
/// still read it.
result<void> check_extent(const json::object& document) {
  auto text = json::serialize(document);
  if (text.size() > object_bytes_max)
    return failure{ec::payload_too_large, "the object would have more than "
                                            + std::to_string(object_bytes_max)
                                            + " bytes"};
  if (!parse_document(text))
    return failure{ec::invalid_resource,
                   "the object would be nested deeper than "
                     + std::to_string(limits::json_depth_max)
                     + " levels, counting its managedFields"};
  return {};
}

/// An object that waits for its finalizers can be changed, but cannot get new
/// finalizers.
result<void> check_finalizers(const metadata& meta, const json::object& old) {
  if (!is_deleting(old) || !meta.finalizers)
    return {};
  const auto& before = array_at(old, "metadata.finalizers");
  for (auto& x : *meta.finalizers)
    if (std::find(before.begin(), before.end(), x) == before.end())
      return invalid_field(
        "metadata.finalizers",
        "cannot add a finalizer, because the object is being deleted");
  return {};
}

result<edit> plan_remove(const object_request& request,
                         const stored_document& current, int64_t now_ms) {
  metadata expected;
  expected.uid = request.uid;
  expected.resource_version = request.version_wanted;
  EVENTD_TRY(check_version(request, expected, current));
  edit made{edit_action::remove, *current.document};
  drop_finalizers_of_knative(made.document);
  if (!is_deleting(made.document))
    made.document["metadata"].get_object()["deletionTimestamp"]
      = format_time(now_ms);
  if (has_finalizers(made.document))
    made.action = made.document == *current.document ? edit_action::none
                                                     : edit_action::put;
  return made;
}

/// Checks that the object's current state allows this request.
result<void> check_state(const resource_kind& kind,
                         const object_request& request,
                         const json::object* old) {
  bool is_status = request.subresource == "status";
  if (!request.subresource.empty() && !is_status)
    return failure{ec::not_found, named(kind, request) + " has no '"
                                    + request.subresource + "'"};
  bool makes_new
    = request.verb != object_verb::replace && has_manifest(request);
  if (!old)
    return makes_new && !is_status ? result<void>{} : missing(kind, request);
  if (request.verb == object_verb::create)
    return failure{ec::already_exists,
                   named(kind, request) + " exists already"
                     + (is_deleting(*old) ? ", and is being deleted" : "")};
  if (is_deleting(*old) && (is_manifest(request) || !has_finalizers(*old)))
    return conflicting(named(kind, request)
                       + " is being deleted; try again when it is gone");
  return {};
}

/// Returns the fields that a new object has got as defaults.
json::object add_defaults(const resource_kind& kind, wanted_object& wanted,
                          const json::object* old, const default_source* from,
                          std::vector<std::string>& warnings) {
  json::object filled;
  if (old)
    keep_defaults(kind, wanted.document, *old);
  else if (from)
    filled = fill_defaults(kind, wanted.document, *from, warnings);
  std::optional<failure> problem; // Admission finds it, too.
  auto meta = strict_reader{wanted.document, "", problem}.object("metadata");
  wanted.meta.labels = meta.strings("labels");
  wanted.meta.annotations = meta.strings("annotations");
  if (from && &kind == &config_map_kind)
    warnings = check_defaults(wanted.document, *from);
  return filled;
}

/// Only an explicit value lifts a protection or shortens a retention, because
/// tools differ in what they leave out.
/// @returns whether it has kept any
bool keep_safeguards(const resource_kind& kind, const json::object& old,
                     json::object& next, std::vector<std::string>& warnings) {
  auto omitted = omitted_safeguards(kind, old, next);
  set_annotations(next, omitted);
  for (const auto& [key, value] : omitted)
    warnings.push_back(
      std::string{key} + " stays " + json::serialize(value) + "; "
      + (key == protect_key ? "only \"false\" lifts the protection"
                            : "only an explicit value shortens the retention"));
  return !omitted.empty();
}

bool has_empty_dialect(const json::value& filter) {
  if (const auto* list = filter.if_array())
    return std::ranges::any_of(*list, has_empty_dialect);
  return filter.is_object()
         && std::ranges::any_of(filter.get_object(), [](const auto& x) {
              return (!x.value().is_null() && says_nothing(x.value()))
                     || has_empty_dialect(x.value());
            });
}

} // namespace

result<object_request> prepare(const resource_kind& kind,
                               object_request request, std::string_view uid) {
  if (!kind.is_namespaced)
    request.namespace_name.clear();
  if (has_manifest(request)) {
    auto given = EVENTD_TRY(parse_document(request.body));
    auto place = EVENTD_TRY(
      place_of(kind, given, {request.namespace_name, request.name}, uid));
    request.namespace_name = std::move(place.namespace_name);
    request.name = std::move(place.name);
  }
  if (kind.is_namespaced && request.namespace_name.empty())
    request.namespace_name = "default";
  return request;
}

result<edit> plan(const resource_kind& kind, const object_request& request,
                  const stored_document& current, std::string_view uid,
                  int64_t now_ms, const default_source* defaults) {
  const auto* old = current.document;
  if (request.verb == object_verb::remove) {
    if (!old)
      return missing(kind, request);
    return plan_remove(request, current, now_ms);
  }
  EVENTD_TRY(check_state(kind, request, old));
  if (!request.version_wanted.empty()
      && request.version_wanted != std::to_string(old ? current.version : 0))
    return conflicting(named(kind, request) + " has just changed; try again");
  auto wanted = EVENTD_TRY(read_wanted(kind, request, current, now_ms));
  if (old) {
    EVENTD_TRY(check_version(request, wanted.meta, current));
    EVENTD_TRY(check_finalizers(wanted.meta, *old));
  }
  std::vector<std::string> warnings;
  auto filled = add_defaults(kind, wanted, old, defaults, warnings);
  auto made = EVENTD_TRY(object_after(kind, request, wanted, old, uid, now_ms));
  auto keeps = old && kind.has_log() && request.subresource.empty()
               && keep_safeguards(kind, *old, made, wanted.warnings);
  if (kind.name == "Trigger" && request.subresource.empty())
    mark_replies(old, made);
  note_managers(kind, request, old, wanted.document, made, now_ms, filled);
  EVENTD_TRY(check_extent(made));
  auto done = settled(old, std::move(made));
  done.warnings = std::move(wanted.warnings);
  done.keeps_safeguards = keeps;
  if (!request.subresource.empty() || is_deleting(done.document))
    return done;
  for (auto& x : warnings_of(kind, done.document))
    warnings.push_back(std::move(x));
  for (auto& x : bounded_warnings(std::move(warnings)))
    done.warnings.push_back(std::move(x));
  return done;
}

result<edit> plan_pause(std::string_view namespace_name, std::string_view name,
                        bool paused, const stored_document& current) {
  auto key = std::string{namespace_name} + '/' + std::string{name};
  auto object = named_by(kind_role::subscription, key);
  const auto& kind
    = object.kind ? *object.kind : kind_of(kind_role::subscription);
  object_request wanted;
  wanted.namespace_name = namespace_name;
  wanted.name = object.name;
  if (!current.document)
    return missing(kind, wanted);
  if (is_deleting(*current.document))
    return conflicting(named(kind, wanted) + " is being deleted");
  auto made = *current.document;
  auto& meta = made["metadata"].get_object();
  auto annotations = object_at(made, "metadata.annotations");
  if (paused)
    annotations[paused_key] = "true";
  else
    annotations.erase(paused_key);
  if (annotations.empty())
    meta.erase("annotations");
  else
    meta["annotations"] = std::move(annotations);
  if (made == *current.document)
    return edit{edit_action::none, std::move(made)};
  meta["generation"] = generation_of(made) + 1;
  return edit{edit_action::put, std::move(made)};
}

bool is_deleting(const json::object& document) {
  return find_path(document, "metadata.deletionTimestamp") != nullptr;
}

bool has_finalizers(const json::object& document) {
  return !array_at(document, "metadata.finalizers").empty();
}

uint64_t generation_of(const json::object& document) {
  auto n = number_at(document, "metadata.generation");
  return n > 0 ? n : 1;
}

std::string_view newer_form_in(const json::object& document) {
  auto kind = string_at(document, "kind");
  if (refers_to_other_namespace(document))
    return "references to other namespaces";
  if (kind == "Trigger"
      && (find_path(document, "spec.filter.sourceAndType")
          || find_path(document, "spec.subscriber.dnsName")))
    return "Triggers of 2019";
  if (const auto* x = find_path(document, "spec.filters");
      x && has_empty_dialect(*x))
    return "filters with an empty dialect";
  if (const auto* x = find_path(document, "spec.reply");
      x && kind == "Subscription" && *x == json::object{})
    return "an empty spec.reply";
  return {};
}

bool is_old_protocol_safe(const json::object& document) {
  return !has_finalizers(document)
         && !find_path(document, "metadata.ownerReferences");
}

} // namespace eventd::actors
