// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_wanted.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "actors/base/object/patch/json_patch.hpp"
#include "actors/base/object/patch/parts.hpp"
#include "actors/base/object/patch/strategic_patch.hpp"
#include "actors/kind/check.hpp"
#include "actors/objects/store/edit.hpp"
#include "actors/objects/store/edit_managers.hpp"
#include "actors/objects/store/edit_record.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// Each warning becomes a header of the response. Beyond this many, one last
/// warning counts the rest.
constexpr size_t warnings_max = 20;

constexpr std::string_view client_side_apply = "kubectl-client-side-apply";

/// Returns a name from the body or the URL, and refuses it if they differ.
std::string agreed(strict_reader& meta, std::string_view key,
                   const std::string& in_body, const std::string& in_url) {
  if (!in_body.empty() && !in_url.empty() && in_body != in_url)
    meta.refuse(key, "is '" + in_body + "', but the URL says '" + in_url + "'");
  return in_url.empty() ? in_body : in_url;
}

/// Fills in kind and apiVersion from the URL, because some clients omit them.
void complete_type(const resource_kind& kind, json::object& given) {
  auto is_missing = [&](std::string_view key) {
    auto* x = given.if_contains(key);
    return !x || x->is_null();
  };
  if (is_missing("kind"))
    given["kind"] = kind.name;
  // The store has one `apiVersion` for a kind, whichever alias a client uses.
  if (is_missing("apiVersion")
      || kind_of_manifest(string_at(given, "apiVersion"), kind.name) == &kind)
    given["apiVersion"] = kind.api_version();
}

/// Returns the object as the client would read it.
json::object shown(const resource_kind& kind, const object_request& request,
                   const stored_document& current) {
  auto made = *current.document;
  made["metadata"].get_object()["resourceVersion"]
    = std::to_string(current.version);
  if (!request.version.empty())
    made["apiVersion"]
      = (kind.group.empty() ? "" : std::string{kind.group} + '/')
        + request.version;
  return made;
}

result<void> change(const resource_kind& kind, const object_request& request,
                    json::value& document, const json::value& patch) {
  if (request.patch == patch_kind::json)
    return apply_json_patch(document, patch);
  if (!patch.is_object())
    return failure{ec::invalid_request, "the patch must be a JSON object"};
  if (request.patch == patch_kind::merge) {
    apply_merge_patch(document, patch);
    return {};
  }
  document_schema shape{*kind.fields};
  return apply_strategic_patch(document.get_object(), patch.get_object(),
                               shape.get());
}

/// `kubectl apply` sends only a patch, but that stores its whole manifest.
void restore_last_applied(const json::object& old, json::object& merged) {
  auto previous = parse_document(annotation_of(old, last_applied));
  if (auto manifest = parse_document(annotation_of(merged, last_applied)))
    restore_changed_settings(old, previous ? *previous : json::object{},
                             *manifest, merged);
}

/// Several managers that apply an object may share a setting on purpose.
bool has_one_applier(const json::object& document) {
  return std::ranges::count_if(objects_at(document, "metadata.managedFields"),
                               [](const json::object* manager) {
                                 return string_at(*manager, "operation")
                                        == "Apply";
                               })
         == 1;
}

result<json::object> patched(const resource_kind& kind,
                             const object_request& request,
                             const stored_document& current) {
  if (request.patch == patch_kind::strategic
      && !takes_strategic_patches(kind.group))
    return failure{
      ec::unsupported_media,
      "a " + std::string{kind.name}
        + " does not support strategic merge patches; use "
          "application/merge-patch+json (kubectl patch --type=merge)"};
  auto patch = EVENTD_TRY(parse_json(request.body));
  json::value made = shown(kind, request, current);
  EVENTD_TRY(change(kind, request, made, patch));
  if (!made.is_object())
    return failure{ec::invalid_resource,
                   "the result of the patch is not an object"};
  if (request.field_manager == client_side_apply)
    restore_last_applied(*current.document, made.get_object());
  return std::move(made.get_object());
}

/// Fills in the name and namespace from the URL.
void complete_name(const resource_kind& kind, const object_request& request,
                   json::object& given) {
  auto& meta = given["metadata"].get_object();
  meta["name"] = request.name;
  if (kind.is_namespaced)
    meta["namespace"] = request.namespace_name;
  else
    meta.erase("namespace");
}

/// Drops unknown fields, and returns warnings about them. With strict
/// validation it keeps them, so that `admit` refuses them.
std::vector<std::string> drop_unknown(const resource_kind& kind,
                                      field_validation validation,
                                      json::object& given) {
  std::vector<std::string> warnings;
  if (validation == field_validation::strict)
    return warnings;
  auto unknown = drop_unknown_fields(*kind.fields, given);
  if (validation == field_validation::ignore)
    return warnings;
  for (size_t i = 0; i < std::min(unknown.size(), warnings_max); ++i)
    warnings.push_back("unknown field \"" + unknown[i] + '"');
  if (unknown.size() > warnings_max)
    warnings.push_back(std::to_string(unknown.size() - warnings_max)
                       + " more unknown fields");
  return warnings;
}

/// Lets the kind complete the object, but leaves out mere defaults. Otherwise
/// the manager would own fields that it has not applied.
void complete_applied(const resource_kind& kind, json::object& given) {
  if (!kind.complete)
    return;
  json::object defaults;
  defaults["spec"].emplace_object();
  kind.complete(defaults);
  auto spec_defaults = object_at(defaults, "spec");
  for (const auto& [key, x] : object_at(given, "spec"))
    spec_defaults.erase(key);
  for (const auto& [key, x] : given)
    defaults.erase(key);
  kind.complete(given);
  for (const auto& [key, x] : defaults)
    given.erase(key);
  if (auto* spec = given.if_contains("spec"); spec && spec->is_object())
    for (const auto& [key, x] : spec_defaults)
      spec->get_object().erase(key);
}

/// An exported manifest has the uid and version from another server. `kubectl
/// apply` sends them each time, but does not mean them as a precondition. So
/// this drops them.
void forget_export(const object_request& request, const json::object& old,
                   wanted_object& made) {
  if (request.field_manager != client_side_apply || made.meta.uid.empty()
      || made.meta.uid == string_at(old, "metadata.uid"))
    return;
  made.meta.uid.clear();
  made.meta.resource_version.clear();
  made.document["metadata"].get_object().erase("managedFields");
}

result<void> check_manager(const object_request& request) {
  const auto& name = request.field_manager;
  bool is_printable = std::none_of(name.begin(), name.end(), [](char c) {
    return static_cast<unsigned char>(c) < ' ' || c == 127;
  });
  if (name.size() <= 128 && is_printable)
    return {};
  return failure{ec::invalid_request,
                 "fieldManager must be at most 128 printable characters",
                 "fieldManager"};
}

} // namespace

bool has_manifest(const object_request& request) {
  return request.verb == object_verb::create
         || request.verb == object_verb::replace
         || (request.verb == object_verb::patch
             && (request.patch == patch_kind::manifest
                 || request.patch == patch_kind::apply));
}

bool is_manifest(const object_request& request) {
  return request.verb == object_verb::patch && has_manifest(request)
         && !is_apply(request);
}

result<object_place> place_of(const resource_kind& kind,
                              const json::object& document,
                              const object_place& in_url,
                              std::string_view uid) {
  std::optional<failure> problem;
  strict_reader root{document, "", problem};
  auto meta = root.object("metadata");
  if (!meta.present())
    root.refuse("metadata", "is required");
  auto read = read_names(meta);
  object_place made;
  if (kind.is_namespaced)
    made.namespace_name
      = agreed(meta, "namespace", read.namespace_name, in_url.namespace_name);
  made.name = agreed(meta, "name", read.name, in_url.name);
  if (made.name.empty() && !read.generate_name.empty())
    made.name = generated_name(read.generate_name, uid);
  if (problem)
    return *problem;
  return made;
}

result<wanted_object> read_wanted(const resource_kind& kind,
                                  const object_request& request,
                                  const stored_document& current,
                                  int64_t now_ms) {
  EVENTD_TRY(check_manager(request));
  auto given = has_manifest(request) ? parse_document(request.body)
                                     : patched(kind, request, current);
  if (!given)
    return given.error();
  wanted_object made;
  std::optional<failure> problem;
  object_place in_url{request.namespace_name, request.name};
  EVENTD_TRY(place_of(kind, *given, in_url, ""));
  complete_type(kind, *given);
  complete_name(kind, request, *given);
  if (has_manifest(request))
    drop_finalizers_of_knative(*given);
  made.warnings = drop_unknown(kind, request.validation, *given);
  auto read = [&] {
    return read_metadata(strict_reader{*given, "", problem}.object("metadata"));
  };
  made.meta = read();
  if (problem)
    return *problem;
  if (is_apply(request)) {
    complete_applied(kind, *given);
    auto manifest = std::move(*given);
    given = apply_fields(kind, request, current.document, manifest, now_ms);
    if (!given)
      return given.error();
    if (current.document && request.subresource.empty()
        && has_one_applier(*given))
      restore_changed_settings(*current.document, {}, manifest, *given);
    complete_type(kind, *given);
    made.meta = read();
    if (problem)
      return *problem;
  }
  if (is_manifest(request) || request.verb == object_verb::create) {
    if (wants_record(*given))
      complete_applied(kind, *given);
    merge_manifest(kind, current.document, *given);
    made.meta = read();
  }
  if (kind.complete)
    kind.complete(*given);
  made.document = std::move(*given);
  if (current.document)
    forget_export(request, *current.document, made);
  return made;
}

} // namespace eventd::actors
