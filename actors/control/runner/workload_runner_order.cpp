// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Finds out what a WORKLOAD has to run.

#include "actors/base/protocol/group_target.hpp"
#include "actors/control/runner/source_status.hpp"
#include "actors/control/runner/workload_runner.hpp"
#include "actors/extensions/rollout/workload_status.hpp"
#include "actors/extensions/workload/source_view.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/sink.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/store/edit.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// The port of a Deployment that names none, as long as no Service selects it.
/// Most samples use it, so that their Service then replaces no instance.
constexpr uint16_t usual_port = 8080;

pool_order pool_for(const workload_spec& spec, blueprint wanted) {
  pool_order made;
  made.shape = spec.shape;
  made.scale = spec.scale;
  made.timeout_ms = spec.timeout_ms;
  made.has_own_timeout = spec.has_own_timeout;
  made.progress_deadline_ms = spec.progress_deadline_ms;
  made.wanted = std::make_shared<const blueprint>(std::move(wanted));
  return made;
}

/// Without an `imagePullPolicy`, Knative looks up each tag, and Kubernetes only
/// `latest`.
bool is_looked_up_anew(const resource_kind& kind, std::string_view image) {
  auto name = image.substr(image.rfind('/') + 1);
  return !name.empty() && name.find('@') == name.npos
         && (&kind == &knative_service_kind || name.ends_with(":latest")
             || name.find(':') == name.npos);
}

/// The program gets nothing but its expressions.
run_program transform_launch(const transform_spec& x,
                             const program_spec& limits) {
  run_program made{{}, {}, {}, limits.memory_bytes_max};
  made.is_transform = true;
  made.port = usual_port;
  made.files.push_back({"/transform/expression", x.expression});
  if (!x.reply.empty())
    made.files.push_back({"/transform/reply", x.reply});
  return made;
}

} // namespace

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
  workload_order made;
  made.title
    = std::string{x.kind->name} + ' ' + x.namespace_name + '/' + x.name;
  made.generation = generation_of(document);
  history past{*x.kind, document, core.histories()};
  if (x.kind == &knative_service_kind) {
    add_revisions(x, past, made);
    // Its WORKLOAD tells senders at once if nothing can run.
    if (made.pools.empty() && served_host_of(document).empty())
      return failure{ec::invalid_resource, "no revision may start"};
  } else {
    auto pool
      = EVENTD_TRY(has_revisions(*x.kind) ? rolling_pool(x, past)
                                          : changing_source_pool(x, document));
    made.pools[0] = std::move(pool);
  }
  for (auto& [number, pool] : made.pools) {
    pool.title = made.pools.size() == 1 ? made.title
                                        : "Revision " + x.namespace_name + '/'
                                            + past.find(number)->name;
    made.shape = pool.shape;
  }
  if (x.kind == &deployment_kind)
    add_unserved(x, past, made);
  if (x.kind == &event_transform_kind)
    made.transform = relay_order(x, past);
  return made;
}

result<pool_order> workload_runner::source_pool(child& x,
                                                const json::object& document) {
  auto spec
    = EVENTD_TRY(allowed_workload(*x.kind, document, core.wiring.allowed));
  auto made = pool_for(spec, make_blueprint(x, document, spec));
  made.is_exclusive = true;
  // A ContainerSource says in its own conditions what it lacks.
  if (!made.wanted->launch)
    return made.wanted->launch.error();
  return made;
}

/// The last template that has run stays until the new one can be started. But
/// it must not send to a sink that the user has replaced.
result<pool_order>
workload_runner::changing_source_pool(child& x, const json::object& document) {
  auto made = source_pool(x, document);
  x.refusal = made ? std::nullopt : std::optional{made.error()};
  if (x.started.empty() || generation_of(x.started) == generation_of(document)
      || object_at(x.started, "spec.sink") != object_at(document, "spec.sink"))
    return made;
  auto old = source_pool(x, x.started);
  if (old && x.refusal)
    x.refusal->detail += old_template_stays;
  else if (old)
    made->fallback = old->wanted;
  return made ? made : old;
}

result<pool_order> workload_runner::revision_pool(child& x, const history& past,
                                                  const revision& of) {
  auto spec = EVENTD_TRY(past.startable(of));
  auto wanted = make_blueprint(x, past.document_of(of), spec);
  if (auto& launch = wanted.launch; launch && kind_of_revisions(*x.kind)) {
    wanted.pin = of.pin;
    launch->refreshes_image
      = !of.is_inherited && is_looked_up_anew(*x.kind, launch->image);
  }
  if (wanted.launch)
    wanted.launch->limits_each_process = of.is_inherited;
  auto made = pool_for(spec, std::move(wanted));
  made.is_proven = of.is_ready();
  made.trial_ms = trial_ms_of(past, of, spec);
  made.has_standby = past.latest_ready(&of) != nullptr;
  return made;
}

/// Returns one pool in which the present template replaces the last good one.
result<pool_order> workload_runner::rolling_pool(child& x,
                                                 const history& past) {
  auto made = revision_pool(x, past, past.present());
  const auto* ready = past.latest_ready();
  if (!ready || ready == &past.present())
    return made;
  auto old = revision_pool(x, past, *ready);
  if (made && old)
    made->fallback = old->wanted;
  return made ? made : old;
}

/// Adds a pool for each revision that has traffic, is about to get some, or has
/// to prove itself.
void workload_runner::add_revisions(child& x, const history& past,
                                    workload_order& order) {
  order.service = x.name;
  order.moves = moves_of(past);
  std::set<uint64_t> needed;
  std::set<uint64_t> awaited;
  for (const auto& move : order.moves) {
    awaited.insert(move.awaits.begin(), move.awaits.end());
    for (const auto& share : move.to)
      needed.insert(share.revision);
  }
  if (!past.present().is_ready())
    needed.insert(past.present().number);
  for (auto number : needed)
    if (auto pool = revision_pool(x, past, *past.find(number))) {
      pool->is_proven = pool->is_proven && !awaited.contains(number);
      order.pools[number] = std::move(*pool);
    }
}

transform_order workload_runner::relay_order(child& x, const history& past) {
  transform_order made{x.uid, x.namespace_name, x.name};
  if (auto to = sink_of_transform(past.document)) {
    if (to->ref)
      look_up(x, *to->ref);
    made.sink = resolve(*to, core.finder(past.document));
    made.ca = std::make_shared<const std::string>(to->ca_certs);
  }
  const auto* ready = past.latest_ready();
  made.discards_reply
    = is_true_at((ready ? *ready : past.present()).members, "reply.discard");
  // An instance without such an expression returns the reply as it is.
  made.changes_reply = std::ranges::any_of(past.all, [](const revision& y) {
    return find_path(y.members, "reply.jsonata") != nullptr;
  });
  return made;
}

blueprint workload_runner::make_blueprint(child& x,
                                          const json::object& document,
                                          const workload_spec& spec) {
  auto is_source = x.kind->role == kind_role::source;
  launch_context context;
  context.find = [&](const reference& to) { return look_up(x, to); };
  context.as_image = runs_as_image(core.wiring.allowed, spec.program);
  context.node_name = std::to_string(core.wiring.map->self());
  context.node_port = core.wiring.outlets.own_port;
  result<bound_sink> sink;
  // A SinkBinding whose sink has no address says so itself, and binds nothing.
  if (auto owner = is_source ? document : binding_of(x, document)) {
    sink = find_sink(x, *owner, context.as_image);
    if (sink)
      context.sink = *sink;
  }
  auto launch = spec.transform ? transform_launch(*spec.transform, spec.program)
                               : make_launch(spec, context);
  if (is_source && !sink)
    launch = sink.error();
  if (launch)
    launch->limits_each_process = is_source;
  auto needs_port = spec.shape == workload_shape::on_demand;
  if (launch && x.kind == &deployment_kind)
    needs_port = choose_port(x, spec, *launch);
  else if (launch && !needs_port)
    launch->port = 0;
  const auto& program = spec.program;
  return {
    is_source ? generation_of(document) : revision_of(document),
    spec.pod_stem,
    {x.kind, x.namespace_name, x.name, x.uid, program.name,
     context.as_image || program.command.empty() ? program.image
                                                 : program.command.front(),
     spec.labels, spec.annotations, spec.pod_spec, core.wiring.map->self()},
    std::move(launch),
    needs_port};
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
  // A program gets a port of HOST's choice, whatever the number. Only its
  // probes can refer to that.
  if (launch.port == 0 || (launch.image.empty() && launch.probes.all().empty()))
    launch.port = usual_port;
  return static_cast<bool>(service);
}

/// A program has only one port, whatever number its Services name.
void workload_runner::add_unserved(const child& x, const history& past,
                                   workload_order& order) const {
  auto spec = past.startable(past.present());
  const auto& launch = order.pools.at(0).wanted->launch;
  if (!spec || !launch || launch->image.empty())
    return;
  for (auto i = services_.lower_bound({x.key, {}});
       i != services_.end() && i->first == x.key; ++i)
    if (auto service = document_in(core.table.find(i->second));
        service && target_port_of(*service, *spec) != launch->port)
      order.unserved.emplace(string_at(*service, "metadata.name"));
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

/// Whether the ContainerSource, or the workload's SinkBinding, awaits its
/// Subscriptions.
bool workload_runner::must_wait(child& x, const json::object& document) {
  if (x.kind->role == kind_role::source)
    return awaits_subscriptions(document);
  auto binding = binding_of(x, document);
  if (!binding || !awaits_subscriptions(*binding))
    return false;
  depend_on(x, sink_binding_kind.key(x.namespace_name,
                                     string_at(*binding, "metadata.name")));
  // Until its sink exists, it binds nothing.
  auto manifest = read_sink(*binding);
  return manifest && resolve(manifest->sink, core.finder(*binding)).ok();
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
                 || core.wiring.hosts->find_url(sink.uri, x.namespace_name))) {
    made.url = made.plain_url
      = node.sink_url(x.namespace_name, sink.uri, as_image);
  }
  return made;
}

} // namespace eventd::actors
