// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/kind.hpp"

#include <algorithm>
#include <array>

#include "actors/group/group_kind.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/eventing/event_type.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/other_channels.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/serving/serving.hpp"
#include "actors/object/metadata.hpp"
#include "actors/source/apiserver/apiserver.hpp"
#include "actors/source/container/container.hpp"
#include "actors/source/file/file_source.hpp"
#include "actors/source/github/github.hpp"
#include "actors/source/ping/ping.hpp"
#include "actors/source/pubsub/pubsub.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Discovery shows the groups in this order, and a word such as "channels" or
/// "services" means the first kind that has it.
constexpr auto table = std::to_array<const resource_kind*>({
  &namespace_kind,
  &config_map_kind,
  &secret_kind,
  &service_kind,
  &service_account_kind,
  &event_kind,
  &channel_kind,
  &in_memory_channel_kind,
  &kafka_channel_kind,
  &nats_jet_stream_channel_kind,
  &subscription_kind,
  &broker_kind,
  &trigger_kind,
  &event_type_kind,
  &old_channel_kind,
  &old_subscription_kind,
  &provisioner_kind,
  &sequence_kind,
  &parallel_kind,
  &knative_service_kind,
  &role_kind,
  &role_binding_kind,
  &cluster_role_kind,
  &cluster_role_binding_kind,
  &api_server_source_kind,
  &ping_source_kind,
  &container_source_kind,
  &sink_binding_kind,
  &cron_job_source_kind,
  &old_container_source_kind,
  &file_source_kind,
  &group_kind,
  &github_source_kind,
  &old_github_source_kind,
  &pubsub_source_kind,
  &old_api_server_source_kind,
  &kubernetes_event_source_kind,
});

/// Whether the kind is read and written in this version.
bool serves(const resource_kind& x, std::string_view version) {
  return x.version == version
         || std::ranges::find(x.aliases, version) != x.aliases.end();
}

std::string_view group_of(std::string_view api_version) {
  auto slash = api_version.find('/');
  return slash == api_version.npos ? "" : api_version.substr(0, slash);
}

void check_type(strict_reader& root, const resource_kind& kind) {
  auto check = [&](std::string_view key, const std::string& wanted, bool is_it,
                   const std::optional<std::string>& given) {
    if (!given)
      root.refuse(key, "is required; here it is " + wanted);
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

named_object named_by(kind_role role, std::string_view key) {
  auto first = key.find('/');
  auto last = key.rfind('/');
  if (first == std::string_view::npos)
    return {};
  for (const auto* row : table)
    if (row->role == role && row->has_own_names == (first != last)
        && (first == last
            || row->plural == key.substr(first + 1, last - first - 1)))
      return {row, key.substr(0, first), key.substr(last + 1)};
  return {};
}

std::vector<std::string> keys_of(kind_role role,
                                 std::string_view namespace_name,
                                 std::string_view run_name) {
  auto name = run_name.substr(run_name.find('/') + 1);
  std::vector<std::string> found;
  for (const auto* row : table)
    if (row->role == role && row->run_name(name) == run_name)
      found.push_back(row->key(namespace_name, name));
  return found;
}

std::span<const resource_kind* const> kinds() {
  return table;
}

const resource_kind& kind_of(kind_role role) {
  for (const auto* row : table)
    if (row->role == role)
      return *row;
  EVENTD_ASSERT(!"each role has its row");
  return *table.front();
}

result<const resource_kind*> find_kind(std::string_view group,
                                       std::string_view version,
                                       std::string_view plural) {
  std::string groups;
  std::string kinds;
  for (const auto* row : table) {
    if (row->group == group && row->plural == plural && serves(*row, version))
      return row;
    auto version_path = row->api_version();
    if (row->group == group)
      kinds += (kinds.empty() ? "" : ", ") + version_path + '/'
               + std::string{row->plural};
    if (groups.find(version_path) == groups.npos)
      groups += (groups.empty() ? "" : ", ") + version_path;
  }
  return failure{ec::not_found,
                 "there is no " + std::string{group}
                   + (group.empty() ? "" : "/") + std::string{version} + '/'
                   + std::string{plural}
                   + (kinds.empty() ? "; the groups are: " + groups
                                    : "; the kinds are: " + kinds)};
}

const resource_kind* kind_of_manifest(std::string_view api_version,
                                      std::string_view name) {
  auto group = group_of(api_version);
  auto version = api_version.substr(group.empty() ? 0 : group.size() + 1);
  for (const auto* row : table)
    if (row->group == group && row->name == name && serves(*row, version))
      return row;
  return nullptr;
}

const resource_kind* kind_of_key(std::string_view key) {
  auto whole = key.substr(0, key.find('/'));
  auto dot = std::min(whole.find('.'), whole.size());
  if (dot == whole.size() || whole.size() == key.size())
    return nullptr;
  for (const auto* row : table)
    if (row->plural == whole.substr(0, dot)
        && row->group == whole.substr(dot + 1))
      return row;
  return nullptr;
}

resolution address_of(const resource_kind& kind, const json::object& document,
                      const service_map& services) {
  if (kind.address)
    return kind.address(document, services);
  if (kind.role == kind_role::log)
    return {channel_url(string_at(document, "metadata.namespace"),
                        kind.run_name(string_at(document, "metadata.name"))),
            {},
            {}};
  return {{},
          "RefNotSupported",
          kind.api_version() + ' ' + std::string{kind.name}
            + " has no address; use a uri, or a ref to a Channel or Service"};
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
    return {to_uri({to.namespace_name + '/' + to.name}), {}, {}};
  if (document && kind->role == kind_role::log && !kind->address)
    return {channel_url(to.namespace_name, kind->run_name(to.name)), {}, {}};
  if (document)
    return address_of(*kind, *document, services);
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
  if (auto ok = check_names_of_fields(kind, given); !ok)
    return ok;
  if (auto ok = check(*kind.fields, given); !ok)
    return ok;
  if (kind.is_namespaced)
    if (auto ok = check_namespace(read.namespace_name); !ok)
      return ok;
  return kind.admit ? kind.admit(given, current) : result<void>{};
}

} // namespace eventd::actors
