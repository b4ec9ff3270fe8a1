// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/binding_index.hpp"

#include "actors/extensions/workload/launch.hpp"

namespace eventd::actors {

namespace {

/// Returns what `binds` reads, and the rest of the spec.
json::object short_binding(const stored_object* x) {
  auto document = parse_document(x ? x->document() : "");
  if (!x || !document)
    return {};
  return {{"metadata", json::object{{"namespace", x->namespace_name()}}},
          {"spec", object_at(*document, "spec")}};
}

std::string subject_text(const resource_kind& kind, const json::object& beside,
                         std::string_view name) {
  return "bound " + kind.key(string_at(beside, "metadata.namespace"), name);
}

/// It is empty if eventd does not know the kind.
std::string subject_of_binding(const json::object& binding) {
  const auto& x = object_at(binding, "spec.subject");
  const auto* kind
    = kind_of_manifest(string_at(x, "apiVersion"), string_at(x, "kind"));
  const auto* selector = x.if_contains("selector");
  auto name = selector && selector->is_object() ? "" : string_at(x, "name");
  return kind ? subject_text(*kind, binding, name) : "";
}

} // namespace

std::set<std::string> binding_index::replace(const stored_object* old,
                                             const stored_object* now) {
  auto was = short_binding(old);
  auto is = short_binding(now);
  if (was == is)
    return {};
  std::set made{subject_of_binding(was), subject_of_binding(is)};
  if (old)
    bindings_.erase({subject_of_binding(was), old->key});
  if (now)
    bindings_[{subject_of_binding(is), now->key}] = is;
  return made;
}

std::array<std::string, 2>
binding_index::subjects_of(const resource_kind& kind,
                           const json::object& workload) {
  return {subject_text(kind, workload, string_at(workload, "metadata.name")),
          subject_text(kind, workload, "")};
}

std::set<std::string> binding_index::find(const resource_kind& kind,
                                          const json::object& workload) const {
  std::set<std::string> made;
  for (const auto& subject : subjects_of(kind, workload))
    for (auto i = bindings_.lower_bound({subject, {}});
         i != bindings_.end() && i->first.first == subject; ++i)
      if (binds(i->second, kind, workload))
        made.insert(i->first.second);
  return made;
}

} // namespace eventd::actors
