// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_managers.hpp"

#include <string>
#include <string_view>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/base/object/patch/json_patch.hpp"
#include "actors/base/object/patch/managers.hpp"
#include "actors/base/object/patch/parts.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// Kubernetes' name for the manager of what existed before the first apply.
constexpr std::string_view first_manager = "before-first-apply";
/// The name for a client that changes a managed object without naming itself.
constexpr std::string_view unknown_manager = "unknown";

field_manager manager_of(const resource_kind& kind,
                         const object_request& request, int64_t now_ms) {
  return {request.field_manager.empty() ? std::string{unknown_manager}
                                        : request.field_manager,
          is_apply(request), request.subresource, kind.api_version(),
          format_time(now_ms)};
}

/// Whether it is null or empty. Stored metadata leaves such members out.
bool is_nothing(const json::value& x) {
  return x.is_null() || x == json::value(json::object{})
         || x == json::value(json::array{});
}

/// Returns the fields of a document that can have a manager, without nulls.
json::value managed_part(const json::object& document, bool is_status) {
  json::object all;
  if (is_status) {
    if (auto* status = document.if_contains("status"))
      all["status"] = *status;
  } else {
    all = document;
    for (auto key : {"apiVersion", "kind", "metadata", "status"})
      all.erase(key);
    json::object meta;
    for (auto key : {"labels", "annotations", "finalizers", "ownerReferences"})
      if (auto* x = find_path(document, "metadata." + std::string{key});
          x && !is_nothing(*x))
        meta[key] = *x;
    if (!meta.empty())
      all["metadata"] = std::move(meta);
  }
  json::value made = json::object{};
  apply_merge_patch(made, all);
  return made;
}

field_managers managers_in(const json::object* document) {
  auto* list
    = document ? find_path(*document, "metadata.managedFields") : nullptr;
  auto read = list ? field_managers::read(*list) : std::nullopt;
  return read ? std::move(*read) : field_managers{};
}

/// Clients may also write `managedFields`; kubectl does when a user switches to
/// server-side apply. An empty list, or one with a single empty entry, turns
/// the tracking off.
field_managers managers_before(const json::object& old,
                               const json::object& given) {
  auto* list = find_path(given, "metadata.managedFields");
  if (!list || !list->is_array())
    return managers_in(&old);
  const auto& entries = list->get_array();
  if (entries.empty()
      || (entries.size() == 1 && entries[0] == json::value(json::object{})))
    return {};
  auto read = field_managers::read(*list);
  return read && !read->empty() ? std::move(*read) : managers_in(&old);
}

void write(json::object& document, const field_managers& all) {
  auto& meta = document["metadata"].get_object();
  if (all.empty())
    meta.erase("managedFields");
  else
    meta["managedFields"] = all.write();
}

/// Returns the fields that a client-side `kubectl apply` has set, and that
/// nobody has changed since.
field_set applied_by_client(const schema& shape, const json::object& old,
                            const json::value& live) {
  auto& annotations = object_at(old, "metadata.annotations");
  auto* text = annotations.if_contains(last_applied);
  if (!text || !text->is_string())
    return {};
  auto applied = parse_document(text->get_string());
  if (!applied)
    return {};
  auto part = managed_part(*applied, false);
  auto made = fields_of(shape, part);
  auto changes = compare(shape, part, live);
  made.remove(changes.set);
  made.remove(changes.gone);
  return made;
}

/// Returns the annotations of a document, or null if it has none.
json::object* annotations_in(json::object& document) {
  if (!find_path(document, "metadata.annotations"))
    return nullptr;
  return document["metadata"].get_object()["annotations"].if_object();
}

/// Keeps the annotation current, for users who return to client-side apply.
void write_last_applied(json::object& made, json::object wanted) {
  auto* annotations = annotations_in(made);
  if (!annotations || !annotations->contains(last_applied))
    return;
  if (auto* own = annotations_in(wanted))
    own->erase(last_applied);
  // A client-side apply writes the same manifest with empty annotations, and
  // with the version that the user has named.
  if (auto was = parse_document(annotation_of(made, last_applied))) {
    auto same = wanted;
    ensure_object(ensure_object(same["metadata"])["annotations"]);
    same["apiVersion"] = string_at(*was, "apiVersion");
    if (*was == same)
      return;
  }
  auto text = json::serialize(wanted) + '\n';
  if (text.size() < annotations_bytes_max)
    (*annotations)[last_applied] = text;
  else
    annotations->erase(last_applied);
}

} // namespace

bool is_apply(const object_request& request) {
  return request.verb == object_verb::patch
         && request.patch == patch_kind::apply
         && !request.field_manager.empty();
}

result<json::object> apply_fields(const resource_kind& kind,
                                  const object_request& request,
                                  const json::object* old,
                                  const json::object& wanted, int64_t now_ms) {
  document_schema shape{*kind.fields};
  bool is_status = !request.subresource.empty();
  auto live = old ? managed_part(*old, is_status) : json::object{};
  auto all = managers_in(old);
  if (old && all.empty()) {
    auto first = manager_of(kind, request, now_ms);
    first.name = first_manager;
    first.applies = false;
    all.update(std::move(first), compare(shape.get(), json::object{}, live));
  }
  // kubectl may take over what it has applied on the client side before.
  bool is_kubectl = old && request.field_manager == "kubectl";
  auto free
    = is_kubectl ? applied_by_client(shape.get(), *old, live) : field_set{};
  auto merged = EVENTD_TRY(
    all.apply(manager_of(kind, request, now_ms), shape.get(), live,
              managed_part(wanted, is_status), free, request.force));
  auto made = std::move(merged.get_object());
  auto& meta = ensure_object(made["metadata"]);
  for (auto key : {"name", "namespace", "uid", "resourceVersion"})
    if (auto* x = find_path(wanted, "metadata." + std::string{key}))
      meta[key] = *x;
  write(made, all);
  if (is_kubectl)
    write_last_applied(made, wanted);
  return made;
}

void note_managers(const resource_kind& kind, const object_request& request,
                   const json::object* old, const json::object& given,
                   json::object& made, int64_t now_ms,
                   const json::object& filled) {
  if (is_apply(request)) {
    write(made, managers_in(&given));
    return;
  }
  bool is_status = !request.subresource.empty();
  auto all
    = old && !is_status ? managers_before(*old, given) : managers_in(old);
  if (old ? !all.empty() : !request.field_manager.empty()) {
    document_schema shape{*kind.fields};
    auto before = managed_part(old ? *old : filled, is_status);
    all.update(manager_of(kind, request, now_ms),
               compare(shape.get(), before, managed_part(made, is_status)));
  }
  write(made, all);
}

} // namespace eventd::actors
