// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/revision.hpp"

#include <boost/json/serialize.hpp>

#include "actors/kind/service_address.hpp"

namespace eventd::actors {

namespace {

/// A larger template is not kept for `with_ready_template`, because it would
/// take the room of the next one.
constexpr size_t ready_template_bytes_max = size_t{128} << 10;

/// Whether this member of the spec says what an instance runs. The Services of
/// 2019 have several such members.
bool is_of_template(const json::object& document, std::string_view key) {
  if (string_at(document, "kind") == "Service")
    return key != "traffic";
  return key == "template" || key == "job";
}

json::object template_members(const json::object& document) {
  json::object made;
  for (const auto& x : object_at(document, "spec"))
    if (is_of_template(document, x.key()))
      made[x.key()] = x.value();
  return made;
}

const char* word_of_author(template_author x) {
  return x == template_author::allowed       ? "Allowed"
         : x == template_author::lacks_right ? "LacksRight"
                                             : "NodeTooOld";
}

result<void> check_author(const json::object& document) {
  auto author = string_at(document, "status.eventd.author");
  if (author == word_of_author(template_author::allowed))
    return {};
  std::string advice
    = "somebody who may create ContainerSources must change "
      "the template, if only by an annotation inside it, or create the "
      "object again";
  if (author == word_of_author(template_author::lacks_right))
    return failure{ec::invalid_resource,
                   "whoever wrote its template may not create ContainerSources "
                   "in this namespace; "
                     + advice,
                   because{"AuthorNotAllowed"}};
  if (author.empty())
    return failure{ec::invalid_resource,
                   "an earlier version of eventd stored it, so the author of "
                   "its template is not known; "
                     + advice,
                   because{"AuthorUnknown"}};
  return failure{ec::invalid_resource,
                 "its template was written while a node ran an earlier version "
                 "of eventd; upgrade all nodes, and then "
                   + advice,
                 because{"NodeTooOld"}};
}

} // namespace

void note_template(json::object& document, const json::object* old,
                   template_author author) {
  auto before = old ? template_members(*old) : json::object{};
  if (old && before == template_members(document))
    return;
  auto revision = old ? revision_of(*old) : 0;
  auto& own = ensure_object(ensure_object(document["status"])["eventd"]);
  own["revision"] = revision + 1;
  own["author"] = word_of_author(author);
  if (!old || ready_revision_of(*old) != revision)
    return;
  // As a text, it cannot make the object too deep to be read.
  if (auto text = json::serialize(before);
      text.size() <= ready_template_bytes_max)
    own["readyTemplate"] = text;
}

json::object template_notes(const json::object& document) {
  json::object made;
  for (std::string key :
       {"revision", "author", "readyRevision", "readyTemplate"})
    if (const auto* x = find_path(document, "status.eventd." + key))
      made[key] = *x;
  return made;
}

result<workload_spec> startable(const resource_kind& kind,
                                const json::object& document,
                                const workload_policy& allowed,
                                const service_map& services) {
  if (kind.address == service_address && !own_url(document, services).empty())
    return failure{ec::invalid_resource, "it has an address of its own",
                   because{"RunsElsewhere"}};
  auto made = kind.read_workload(document);
  if (!made)
    return made;
  if (auto ok = check_allowed(allowed, made->program); !ok)
    return ok.error();
  if (has_revisions(kind))
    if (auto ok = check_author(document); !ok)
      return ok.error();
  return made;
}

std::optional<json::object> with_ready_template(const json::object& document) {
  auto text = string_at(document, "status.eventd.readyTemplate");
  if (text.empty())
    return {};
  auto spec = parse_document(text);
  if (!spec)
    return {};
  for (const auto& x : object_at(document, "spec"))
    if (!is_of_template(document, x.key()))
      (*spec)[x.key()] = x.value();
  auto made = document;
  made["spec"] = std::move(*spec);
  auto& own = ensure_object(ensure_object(made["status"])["eventd"]);
  own["revision"] = ready_revision_of(document);
  // Otherwise it would not have been started.
  own["author"] = word_of_author(template_author::allowed);
  own.erase("readyTemplate");
  return made;
}

} // namespace eventd::actors
