// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Keeps the hosts that lead to workloads.

#include "actors/control/runner/workload_runner.hpp"
#include "actors/extensions/rollout/workload_status.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// How long deliveries to a host that is gone are given back to their senders.
constexpr int64_t host_lingers_ms = 5'000;

struct host_entry {
  /// Each host, and the owner by which `served_hosts` ranks it.
  std::map<std::string, std::string> hosts;
  served_host to;
};

host_entry host_entry_of(const stored_object* x) {
  auto document = parse_document(x ? x->document() : "");
  if (!x || !document)
    return {};
  auto space = x->namespace_name();
  const auto& own = object_at(*document, "status.eventd");
  host_entry made{{},
                  {x->key, std::string{space}, std::string{x->name()},
                   x->kind->group, x->kind == &job_sink_kind,
                   x->kind == &event_transform_kind,
                   static_cast<int64_t>(number_at(own, "timeoutMs")),
                   std::string{string_at(own, "sink")}}};
  made.to.is_cluster_local = is_cluster_local(*document);
  if (x->kind == &service_kind) {
    made.to.key = deployment_kind.key(space, deployment_of(*document));
    made.to.unserved_ports = unserved_ports_of(*document);
  }
  auto host = made.to.is_job ? job_host(space, x->name())
                             : std::string{served_host_of(*document)};
  if (host.empty())
    return {};
  made.hosts[host] = x->key;
  // A tag has its host before it is in effect, so that its events wait.
  auto labels = x->kind == &knative_service_kind ? host_labels_of(*document)
                                                 : std::vector<std::string>{};
  for (const auto* share : objects_at(own, "traffic"))
    if (auto tag = string_at(*share, "tag"); !tag.empty())
      labels.push_back(std::string{tag} + '-' + made.to.name);
  for (const auto& label : labels)
    made.hosts[cluster_host_of(*document, label)] = '-' + x->key;
  std::erase_if(made.hosts,
                [](const auto& y) { return is_broker_ingress(y.first); });
  return made;
}

} // namespace

/// Returns what stands for a host in `users_`, however a URL spells it: all up
/// to its namespace.
std::string workload_runner::start_of_host(std::string_view url) {
  return ascii::lower(url.substr(0, url.find('.', url.find('.') + 1)));
}

/// Also keeps the Services of each Deployment.
void workload_runner::note_host(const stored_object& x,
                                const table_row& before) {
  auto old = host_entry_of(before.deleting ? nullptr : before.object.get());
  auto now = host_entry_of(core.table.find_live(x.key) ? &x : nullptr);
  auto& hosts = *core.wiring.hosts;
  for (const auto& [host, owner] : now.hosts) {
    hosts.set(host, owner, now.to);
    if (old.hosts.erase(host) == 0)
      refresh_users(start_of_host("http://" + host));
  }
  for (const auto& [host, owner] : old.hosts) {
    auto nowhere = old.to;
    nowhere.key = x.key; // A `v1` Service no longer leads to its Deployment.
    hosts.linger(host, nowhere, steady_ms() + host_lingers_ms);
    hosts.erase(host, owner);
    refresh_users(start_of_host("http://" + host));
  }
  if (x.kind != &service_kind)
    return;
  services_.erase({old.to.key, x.key});
  if (!now.hosts.empty())
    services_.emplace(now.to.key, x.key);
  for (const auto& key : std::set{old.to.key, now.to.key})
    refresh(key);
}

} // namespace eventd::actors
