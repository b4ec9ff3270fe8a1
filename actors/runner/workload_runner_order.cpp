// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Finds out what a WORKLOAD has to run, and which hosts lead to it.

#include "actors/delivery/channel_target.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/sink.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/protocol/group_target.hpp"
#include "actors/runner/workload_runner.hpp"
#include "actors/store/edit.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// Returns what stands for a host in `users_`, however a URL spells it.
std::string start_of_host(std::string_view url) {
  auto text = ascii::lower(url);
  return text.substr(0, text.find(".svc"));
}

/// How long deliveries to a host that is gone are given back to their senders.
constexpr int64_t host_lingers_ms = 5'000;

/// The port of a Deployment that names none, as long as no Service selects it.
/// Most samples use it, so that their Service then replaces no instance.
constexpr uint16_t usual_port = 8080;

struct host_entry {
  std::string host; ///< Empty if the object has none.
  served_host to;
};

host_entry host_entry_of(const stored_object* x) {
  auto document = parse_document(x ? x->document() : "");
  if (!x || !document)
    return {};
  auto space = x->namespace_name();
  served_host to{x->key, std::string{space}, std::string{x->name()},
                 x->kind->group, x->kind == &job_sink_kind};
  if (x->kind == &service_kind)
    to.key = deployment_kind.key(space, deployment_of(*document));
  auto host = to.is_job ? job_host(space, x->name())
                        : std::string{served_host_of(*document)};
  return host.empty() || is_broker_ingress(host)
           ? host_entry{}
           : host_entry{host, std::move(to)};
}

} // namespace

/// Keeps the hosts, and the Services of each Deployment.
void workload_runner::note_host(const stored_object& x,
                                const table_row& before) {
  auto old = host_entry_of(before.deleting ? nullptr : before.object.get());
  auto now = host_entry_of(core.table.find_live(x.key) ? &x : nullptr);
  if (!now.host.empty())
    core.wiring.hosts->set(now.host, x.key, now.to);
  if (old.host != now.host) {
    auto nowhere = old.to;
    nowhere.key = x.key; // A `v1` Service no longer leads to its Deployment.
    if (!old.host.empty())
      core.wiring.hosts->linger(old.host, nowhere,
                                steady_ms() + host_lingers_ms);
    core.wiring.hosts->erase(old.host, x.key);
    for (const auto& host : {old.host, now.host})
      refresh_users(start_of_host("http://" + host));
  }
  if (x.kind != &service_kind)
    return;
  services_.erase({old.to.key, x.key});
  if (!now.host.empty())
    services_.emplace(now.to.key, x.key);
  for (const auto& key : std::set{old.to.key, now.to.key})
    refresh(key);
}

/// Refreshes the workloads that a SinkBinding has bound, or may bind now.
void workload_runner::note_binding(const stored_object& x,
                                   const table_row& before) {
  const auto* old = before.deleting ? nullptr : before.object.get();
  const auto* now = core.table.find_live(x.key) ? &x : nullptr;
  for (const auto& subject : core.bindings.replace(old, now))
    refresh_users(subject);
}

void workload_runner::refresh_users(const std::string& key) {
  std::vector<std::string> found;
  for (auto i = users_.lower_bound({key, {}});
       i != users_.end() && i->first == key; ++i)
    found.push_back(i->second);
  for (const auto& user : found)
    refresh(user);
}

void workload_runner::depend_on(child& x, std::string key) {
  users_.emplace(key, x.key);
  x.asked.insert(std::move(key));
}

void workload_runner::forget_asked(child& x) {
  for (const auto& key : std::exchange(x.asked, {}))
    users_.erase({key, x.key});
}

std::optional<json::object> workload_runner::look_up(child& x,
                                                     const reference& to) {
  if (const auto* kind = kind_of_manifest(to.api_version, to.kind))
    depend_on(x, kind->key(to.namespace_name, to.name));
  auto found = document_in(core.table.find_live(to));
  return found ? std::optional{std::move(*found)} : std::nullopt;
}

result<workload_order>
workload_runner::make_order(child& x, const json::object& document) {
  const auto& w = core.wiring;
  auto spec = startable(*x.kind, document, w.allowed, w.services);
  workload_order made;
  made.is_exclusive = x.kind->role == kind_role::source;
  if (spec)
    made.wanted = make_blueprint(x, document, *spec);
  if (auto older = with_ready_template(document))
    if (auto old_spec = startable(*x.kind, *older, w.allowed, w.services)) {
      made.fallback = make_blueprint(x, *older, *old_spec);
      if (!spec)
        spec = std::move(old_spec);
    }
  if (!spec)
    return spec.error();
  if (!made.wanted)
    made.wanted = made.fallback;
  // A ContainerSource says in its own conditions what it lacks.
  if (made.is_exclusive && !made.wanted->launch)
    return made.wanted->launch.error();
  made.title
    = std::string{x.kind->name} + ' ' + x.namespace_name + '/' + x.name;
  made.generation = generation_of(document);
  made.shape = spec->shape;
  made.scale = spec->scale;
  made.timeout_ms = spec->timeout_ms;
  made.progress_deadline_ms = spec->progress_deadline_ms;
  made.is_proven = made.wanted->revision == ready_revision_of(document);
  return made;
}

blueprint_ptr workload_runner::make_blueprint(child& x,
                                              const json::object& document,
                                              const workload_spec& spec) {
  auto is_source = x.kind->role == kind_role::source;
  launch_context context;
  context.find = [&](const reference& to) { return look_up(x, to); };
  context.as_image = runs_as_image(core.wiring.allowed, spec.program);
  result<bound_sink> sink;
  // A SinkBinding whose sink has no address says so itself, and binds nothing.
  if (auto owner = is_source ? document : binding_of(x, document)) {
    sink = find_sink(x, *owner, context.as_image);
    if (sink)
      context.sink = *sink;
  }
  auto launch = is_source && !sink ? sink.error() : make_launch(spec, context);
  auto needs_port = spec.shape == workload_shape::on_demand;
  if (launch && x.kind == &deployment_kind)
    needs_port = choose_port(x, spec, *launch);
  else if (launch && !needs_port)
    launch->port = 0;
  const auto& program = spec.program;
  return std::make_shared<const blueprint>(blueprint{
    is_source ? generation_of(document) : revision_of(document),
    spec.pod_stem,
    {x.kind, x.namespace_name, x.name, x.uid, program.name,
     context.as_image || program.command.empty() ? program.image
                                                 : program.command.front(),
     spec.labels, spec.annotations, spec.pod_spec, core.wiring.map->self()},
    std::move(launch),
    needs_port});
}

/// Sets the port of a Deployment.
/// @returns whether its instances are ready only once they listen
bool workload_runner::choose_port(const child& x, const workload_spec& spec,
                                  run_program& launch) const {
  auto first = services_.lower_bound({x.key, {}});
  auto service = document_in(first != services_.end() && first->first == x.key
                               ? core.table.find(first->second)
                               : nullptr);
  if (service)
    launch.port = target_port_of(*service, spec);
  // A program gets a port of HOST's choice, whatever the number.
  if (launch.port == 0 || launch.image.empty())
    launch.port = usual_port;
  return service || !launch.probe_path.empty();
}

/// Returns the first SinkBinding whose subject the workload is.
std::optional<json::object>
workload_runner::binding_of(child& x, const json::object& document) {
  for (auto& subject : binding_index::subjects_of(*x.kind, document))
    depend_on(x, std::move(subject));
  auto keys = core.bindings.find(*x.kind, document);
  auto found
    = document_in(keys.empty() ? nullptr : core.table.find_live(*keys.begin()));
  return found ? std::optional{std::move(*found)} : std::nullopt;
}

/// A program posts straight to a channel of its namespace, and that of a
/// ContainerSource also to a plain URL. All other events go through a URL of
/// this node that leads only to the sink, and there targets are checked.
/// @param owner the ContainerSource or the SinkBinding
result<bound_sink>
workload_runner::find_sink(child& x, const json::object& owner, bool as_image) {
  auto manifest = read_sink(owner);
  if (!manifest)
    return failure{ec::invalid_resource, manifest.error().detail,
                   because{"BadSink"}};
  if (manifest->sink.ref)
    look_up(x, *manifest->sink.ref);
  else
    depend_on(x, start_of_host(manifest->sink.uri));
  auto sink = resolve(manifest->sink, core.finder(owner));
  if (!sink.ok())
    return failure{ec::invalid_resource, sink.message, because{sink.reason}};
  const auto& node = core.wiring.outlets;
  bound_sink made{sink.uri, sink.uri, overrides_of(owner)};
  auto log = channel_target_of(sink.uri, {});
  if (!as_image && log && log->path == "/" && !log->may_be_elsewhere
      && log->key.starts_with(x.namespace_name + '/')) {
    made.url = made.plain_url = node.own_url + '/' + log->key;
    if (node.tokens)
      made.url += "?access_token=" + node.tokens->for_sink(log->key);
  } else if (node.sink_url
             && (as_image || x.kind->role != kind_role::source || log
                 || group_target_of(sink.uri)
                 || core.wiring.hosts->find_url(sink.uri))) {
    made.url = made.plain_url
      = node.sink_url(x.namespace_name, sink.uri, as_image);
  }
  return made;
}

} // namespace eventd::actors
