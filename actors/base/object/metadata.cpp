// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/metadata.hpp"

#include <algorithm>
#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/text/parsing.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Finalizers of one object, and also its owners. Past it:
/// `ec::invalid_resource`.
constexpr size_t list_max = 100;

constexpr auto reserved = std::to_array<std::string_view>(
  {"v1", "v2-beta", "v3", "api", "apis", "openapi", "healthz", "livez",
   "readyz", "startupz", "metrics", "version", "console", "nats"});

/// Name part of a label's key, and a label's value: at most 63 characters.
bool is_qualified(std::string_view x) {
  constexpr std::string_view marks = "-_.";
  return is_alnum_or(x, marks, 63) && marks.find(x.front()) == marks.npos
         && marks.find(x.back()) == marks.npos;
}

bool is_of_knative(std::string_view finalizer) {
  auto domain = finalizer.substr(0, finalizer.find('/'));
  return domain == "knative.dev" || domain == "kafka.eventing"
         || domain.ends_with(".knative.dev");
}

/// Key of a label or annotation: "name" or "sub.domain/name".
bool is_key(std::string_view x) {
  auto slash = x.find('/');
  if (slash == x.npos)
    return is_qualified(x);
  return is_subdomain(x.substr(0, slash)) && is_qualified(x.substr(slash + 1));
}

void check_labels(strict_reader& fields, const json::object& labels) {
  for (auto& [key, x] : labels) {
    std::string_view name{key.data(), key.size()};
    if (!is_key(name))
      fields.refuse("labels", "'" + std::string{name} + "' is not a label key");
    else if (x.is_string() && !x.get_string().empty()
             && !is_qualified(x.get_string()))
      fields.refuse("labels", "the value of '" + std::string{name}
                                + "' must be at most 63 letters, digits, '-', "
                                  "'_' or '.'");
  }
}

void check_annotations(strict_reader& fields, const json::object& given) {
  size_t bytes = 0;
  for (auto& [key, x] : given) {
    std::string_view name{key.data(), key.size()};
    if (!is_key(name))
      fields.refuse("annotations",
                    "'" + std::string{name} + "' is not an annotation key");
    bytes += name.size() + (x.is_string() ? x.get_string().size() : 0);
  }
  if (bytes > annotations_bytes_max)
    fields.refuse("annotations", "are larger than 256 KiB together");
}

std::optional<json::array> read_list(strict_reader& fields,
                                     std::string_view key) {
  auto* x = fields.any(key);
  if (!x)
    return {};
  if (!x->is_array()) {
    fields.refuse(key, mismatch("a list", *x));
    return {};
  }
  if (x->get_array().size() > list_max)
    fields.refuse(key,
                  "can have at most " + std::to_string(list_max) + " elements");
  return x->get_array();
}

std::optional<json::array> read_finalizers(strict_reader& fields) {
  auto made = read_list(fields, "finalizers");
  if (!made)
    return {};
  for (auto& x : *made)
    if (!x.is_string() || !is_key(x.get_string()))
      fields.refuse("finalizers", json::serialize(x)
                                    + " is not a finalizer; an example is "
                                      "\"example.com/clean-up\"");
  return made;
}

std::optional<json::array> read_owners(strict_reader& fields) {
  auto given = read_list(fields, "ownerReferences");
  if (!given)
    return {};
  json::array made;
  for (auto& x : *given) {
    auto owner = strict_reader::open(x, fields.path_of("ownerReferences"),
                                     fields.problem());
    json::object kept;
    bool is_complete = true;
    for (auto key : {"apiVersion", "kind", "name", "uid"}) {
      auto text = owner.string(key).value_or("");
      is_complete = is_complete && !text.empty();
      kept[key] = text;
    }
    for (auto key : {"controller", "blockOwnerDeletion"})
      if (auto* flag = owner.any(key); flag && flag->is_bool())
        kept[key] = *flag;
    if (is_complete)
      made.push_back(std::move(kept));
  }
  return made;
}

} // namespace

metadata read_names(strict_reader& fields) {
  metadata made;
  made.name = fields.string("name").value_or("");
  made.generate_name = fields.string("generateName").value_or("");
  made.namespace_name = fields.string("namespace").value_or("");
  return made;
}

metadata read_metadata(strict_reader fields) {
  auto made = read_names(fields);
  made.uid = fields.string("uid").value_or("");
  made.resource_version = fields.string("resourceVersion").value_or("");
  made.labels = fields.strings("labels");
  made.annotations = fields.strings("annotations");
  check_labels(fields, made.labels);
  check_annotations(fields, made.annotations);
  made.finalizers = read_finalizers(fields);
  made.owners = read_owners(fields);
  for (auto key : {"generation", "creationTimestamp", "deletionTimestamp",
                   "deletionGracePeriodSeconds", "selfLink", "managedFields"})
    fields.any(key);
  fields.done();
  return made;
}

bool is_reserved_namespace(std::string_view name) {
  return std::find(reserved.begin(), reserved.end(), name) != reserved.end();
}

void drop_finalizers_of_knative(json::object& document) {
  auto* meta = document.if_contains("metadata");
  auto* members = meta ? meta->if_object() : nullptr;
  auto* list = members ? members->if_contains("finalizers") : nullptr;
  if (!list || !list->is_array())
    return;
  json::array others;
  for (auto& x : list->get_array())
    if (!x.is_string() || !is_of_knative(x.get_string()))
      others.push_back(std::move(x));
  if (others.empty() && !list->get_array().empty())
    members->erase("finalizers");
  else
    *list = std::move(others);
}

result<void> check_namespace(std::string_view name) {
  auto refuse = [&](const std::string& why) {
    return invalid_field("metadata.namespace",
                         "'" + std::string{name} + "' " + why);
  };
  if (!is_label(name))
    return refuse(std::string{label_rule});
  if (is_reserved_namespace(name))
    return refuse("is reserved for eventd");
  return {};
}

uint64_t stable_hash(std::string_view text) {
  uint64_t x = 14695981039346656037u;
  for (auto c : text) {
    x ^= static_cast<unsigned char>(c);
    x *= 1099511628211u;
  }
  return x;
}

std::string generated_name(std::string_view prefix, std::string_view seed) {
  // Kubernetes' own alphabet: no vowels, so no words.
  constexpr std::string_view alphabet = "bcdfghjklmnpqrstvwxz2456789";
  std::string made{prefix};
  auto x = stable_hash(seed);
  for (int i = 0; i < 5; ++i, x /= alphabet.size())
    made += alphabet[x % alphabet.size()];
  return made;
}

json::object controlled_by(const json::object& owner) {
  json::object made;
  auto& meta = made["metadata"].emplace_object();
  meta["ownerReferences"].emplace_array().push_back(
    json::object{{"apiVersion", string_at(owner, "apiVersion")},
                 {"kind", string_at(owner, "kind")},
                 {"name", string_at(owner, "metadata.name")},
                 {"uid", string_at(owner, "metadata.uid")},
                 {"controller", true},
                 {"blockOwnerDeletion", true}});
  return made;
}

const json::object& controller_of(const json::object& document) {
  static const json::object none;
  for (const auto* x : objects_at(document, "metadata.ownerReferences"))
    if (is_true_at(*x, "controller"))
      return *x;
  return none;
}

} // namespace eventd::actors
