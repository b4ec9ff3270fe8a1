// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_document.hpp"

#include <optional>
#include <string>
#include <utility>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// A manifest in a file does not mention what others have added to the live
/// object, so this keeps those fields.
void keep_unnamed(const json::object& old, metadata& meta) {
  auto& annotations = object_at(old, "metadata.annotations");
  if (auto* paused = annotations.if_contains(paused_key);
      paused && !meta.annotations.contains(paused_key))
    meta.annotations[paused_key] = *paused;
  if (!meta.finalizers)
    meta.finalizers = array_at(old, "metadata.finalizers");
  if (!meta.owners)
    meta.owners = array_at(old, "metadata.ownerReferences");
}

/// Combines the client's fields with the server's metadata.
json::object merged(const resource_kind& kind, const json::object& given,
                    metadata meta, json::object server) {
  server["name"] = meta.name;
  if (kind.is_namespaced)
    server["namespace"] = meta.namespace_name;
  if (!meta.labels.empty())
    server["labels"] = std::move(meta.labels);
  if (!meta.annotations.empty())
    server["annotations"] = std::move(meta.annotations);
  if (meta.finalizers && !meta.finalizers->empty())
    server["finalizers"] = std::move(*meta.finalizers);
  if (meta.owners && !meta.owners->empty())
    server["ownerReferences"] = std::move(*meta.owners);
  json::object made;
  made["apiVersion"] = kind.api_version();
  made["kind"] = kind.name;
  made["metadata"] = std::move(server);
  for (const auto& field : kind.fields->fields)
    if (field.name == "spec")
      made["spec"] = json::object{};
  for (auto& [key, x] : given)
    if (!is_frame(key) && !x.is_null())
      made[key] = x;
  return made;
}

/// Returns the metadata that only the server writes.
json::object server_metadata(const json::object* old, std::string_view uid,
                             int64_t now_ms) {
  if (!old)
    return {{"uid", uid},
            {"creationTimestamp", format_time(now_ms)},
            {"generation", 1}};
  json::object made;
  for (auto key :
       {"uid", "creationTimestamp", "generation", "deletionTimestamp"})
    if (auto* x = find_path(*old, "metadata." + std::string{key}))
      made[key] = *x;
  return made;
}

/// Returns the object with the given status. It keeps `status.eventd`, which
/// belongs to the server.
result<json::object> with_status(const json::object& old,
                                 const json::object& given) {
  std::optional<failure> problem;
  strict_reader{given, "", problem}.object("status");
  if (problem)
    return *problem;
  auto status = object_at(given, "status");
  status.erase("eventd");
  if (auto* own = find_path(old, "status.eventd"))
    status["eventd"] = *own;
  auto made = old;
  made["status"] = std::move(status);
  return made;
}

} // namespace

bool is_frame(std::string_view key) {
  return key == "apiVersion" || key == "kind" || key == "metadata"
         || key == "status";
}

result<json::object> object_after(const resource_kind& kind,
                                  const object_request& request,
                                  wanted_object wanted, const json::object* old,
                                  std::string_view uid, int64_t now_ms) {
  if (!request.subresource.empty())
    return with_status(*old, wanted.document);
  EVENTD_TRY(admit(kind, wanted.document, old));
  auto& meta = wanted.meta;
  if (old && is_manifest(request))
    keep_unnamed(*old, meta);
  if (auto own = old && &kind == &deployment_kind
                   ? annotation_of(*old, revision_annotation)
                   : "";
      !own.empty())
    meta.annotations[revision_annotation] = own; // Only eventd changes it.
  auto made = merged(kind, wanted.document, std::move(meta),
                     server_metadata(old, uid, now_ms));
  if (auto* status = old ? old->if_contains("status") : nullptr)
    made["status"] = *status;
  return made;
}

} // namespace eventd::actors
