// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/kind.hpp"

#include <optional>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/service_address.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

void check_type(strict_reader& root, const resource_kind& kind) {
  auto check = [&](std::string_view key, const std::string& wanted, bool is_it,
                   const std::optional<std::string>& given) {
    if (!given)
      root.refuse(key, "is required, and must be " + wanted);
    else if (!is_it)
      root.refuse(key, "'" + *given + "' must be " + wanted);
  };
  auto version = root.string("apiVersion");
  check("apiVersion", kind.api_version(),
        kind_of_manifest(version.value_or(""), kind.name) == &kind, version);
  auto name = root.string("kind");
  check("kind", std::string{kind.name}, name == kind.name, name);
}

/// Refuses an object with fields that its kind does not have.
result<void> check_names_of_fields(const resource_kind& kind,
                                   const json::object& given) {
  auto unknown = unknown_fields(*kind.fields, given);
  if (unknown.empty())
    return {};
  auto why = unknown.front() + ": is not a field of this kind";
  for (size_t i = 1; i < unknown.size(); ++i)
    why += (i == 1 ? "; nor is " : ", ") + unknown[i];
  return failure{ec::invalid_resource, why, unknown.front()};
}

/// Whether a name can stand between two slashes of a URL.
bool is_segment(std::string_view x) {
  return !x.empty() && x != "." && x != ".." && x.size() <= 253
         && x.find_first_of("/%") == x.npos;
}

void check_name(strict_reader& meta, name_form form, const std::string& name) {
  if (name.empty())
    return meta.refuse("name", "is required");
  if (form == name_form::segment) {
    if (!is_segment(name))
      meta.refuse("name", "'" + name
                            + "' must be at most 253 characters, without '/' "
                              "and '%', and not '.' or '..'");
    return;
  }
  bool dots = form == name_form::subdomain;
  if (dots ? is_subdomain(name) : is_label(name))
    return;
  meta.refuse("name", "'" + name + "' must be lower case letters, digits, '-'"
                        + (dots ? " and '.', at most 253" : ", at most 63")
                        + ", and begin and end with a letter or digit");
}

} // namespace

std::string resource_kind::singular() const {
  return ascii::lower(name);
}

std::string resource_kind::api_version() const {
  return (group.empty() ? "" : std::string{group} + '/') + std::string{version};
}

std::string resource_kind::key_prefix() const {
  return std::string{plural} + '.' + std::string{group} + '/';
}

std::string resource_kind::key(std::string_view namespace_name,
                               std::string_view object_name) const {
  return key_prefix() + std::string{namespace_name} + '/'
         + std::string{object_name};
}

std::string resource_kind::run_name(std::string_view object_name) const {
  return (has_own_names ? std::string{plural} + '/' : "")
         + std::string{object_name} + std::string{log_suffix};
}

std::string run_key(const resource_kind& kind, std::string_view namespace_name,
                    std::string_view name) {
  return std::string{namespace_name} + '/' + kind.run_name(name);
}

resolution address_of(const reference& to, const json::object* document,
                      const service_map& services) {
  auto name
    = to.api_version + ' ' + to.kind + ' ' + to.namespace_name + '/' + to.name;
  const auto* kind = kind_of_manifest(to.api_version, to.kind);
  if (!kind)
    return {{},
            "RefNotSupported",
            "the address of " + name
              + " is not known; use a uri, or a ref to a Channel or Service"};
  // Its first member creates it; until then, events wait.
  if (kind->role == kind_role::group)
    return {to_uri({to.namespace_name + '/' + to.name})};
  if (document && kind->address)
    return kind->address(*document, services);
  if (document && kind->role == kind_role::log)
    return {channel_url(to.namespace_name, kind->run_name(to.name))};
  if (document)
    return {{},
            "RefNotSupported",
            kind->api_version() + ' ' + std::string{kind->name}
              + " has no address; use a uri, or a ref to a Channel or Service"};
  std::string hint;
  if (kind->address == service_address) {
    json::object only_names{
      {"metadata", {{"namespace", to.namespace_name}, {"name", to.name}}}};
    if (auto found = service_address(only_names, services); found.ok())
      return found;
    hint = "; create it with the annotation eventd.dev/url, or start eventd "
           "with --service "
           + to.namespace_name + '/' + to.name + "=URL";
  }
  return {{}, "RefNotFound", name + " does not exist" + hint};
}

result<void> admit(const resource_kind& kind, const json::object& given,
                   const json::object* current) {
  std::optional<failure> problem;
  strict_reader root{given, "", problem};
  check_type(root, kind);
  auto meta = root.object("metadata");
  auto read = read_metadata(meta);
  check_name(meta, kind.names, read.name);
  if (problem)
    return *problem;
  EVENTD_TRY(check_names_of_fields(kind, given));
  EVENTD_TRY(check(*kind.fields, given));
  if (kind.is_namespaced)
    EVENTD_TRY(check_namespace(read.namespace_name));
  return kind.admit ? kind.admit(given, current) : result<void>{};
}

} // namespace eventd::actors
