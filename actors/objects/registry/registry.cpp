// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/registry/registry.hpp"

#include <algorithm>
#include <array>

#include "actors/group/group_kind.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/eventing/event_type.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/queues/policy.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/kind/rbac/token.hpp"
#include "actors/kind/rbac/user.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// Discovery shows the groups in this order. A word such as "channels" or
/// "services" means the first kind that has it.
constexpr auto table = std::to_array<const resource_kind*>({
  &namespace_kind,
  &config_map_kind,
  &secret_kind,
  &service_kind,
  &service_account_kind,
  &event_kind,
  &resource_quota_kind,
  &pod_kind,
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
  &event_transform_kind,
  &kafka_sink_kind,
  &rabbitmq_broker_config_kind,
  &sequence_kind,
  &parallel_kind,
  &job_sink_kind,
  &knative_service_kind,
  &configuration_kind,
  &revision_kind,
  &route_kind,
  &deployment_kind,
  &replica_set_kind,
  &role_kind,
  &role_binding_kind,
  &cluster_role_kind,
  &cluster_role_binding_kind,
  &api_server_source_kind,
  &ping_source_kind,
  &container_source_kind,
  &sink_binding_kind,
  &kafka_source_kind,
  &rabbitmq_source_kind,
  &cron_job_source_kind,
  &old_container_source_kind,
  &file_source_kind,
  &webhook_source_kind,
  &group_kind,
  &queue_kind,
  &queue_policy_kind,
  &replay_kind,
  &rabbitmq_sink_kind,
  &user_kind,
  &token_kind,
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

} // namespace

named_object named_by(kind_role role, std::string_view key) {
  auto first = key.find('/');
  auto last = key.rfind('/');
  if (first == std::string_view::npos)
    return {};
  if (role == kind_role::log && first == last) // Each publish asks twice.
    return {&channel_kind, key.substr(0, first), key.substr(first + 1)};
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
  for (const auto* row : table)
    if (row->group == group && row->plural == plural && serves(*row, version))
      return row;
  std::string groups;
  std::string kinds;
  for (const auto* row : table) {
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

} // namespace eventd::actors
