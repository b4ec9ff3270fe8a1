// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/tracing/span.hpp"
#include "runtime/base/observe/metrics.hpp"
#include "runtime/cluster/backup/backup_maker.hpp"
#include "runtime/gateway/bus/queue_view.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"

/// Health, metrics and version.
namespace eventd::runtime {

namespace {

result<void> readiness(server_shared& shared) {
  if (shared.stopping)
    return node_stops();
  auto ready = shared.wiring.ready ? shared.wiring.ready() : result<void>{};
  if (ready)
    shared.was_ready = true;
  return ready;
}

/// After this long without a probe, the node assumes that it has no balancer.
constexpr int64_t balancer_silence_us = 40'000'000;

/// Returns why a balancer should send its clients to other nodes.
result<void> takes_clients(server_shared& shared) {
  if (shared.stopping)
    return node_stops();
  // The map's count lags by a second, and a ready node must not fail for that.
  if (const auto& map = shared.wiring.map;
      map
      && (map->is_cut_off() || map->place() != actors::belonging::member
          || (map->seems_cut_off() && !readiness(shared))))
    return failure{ec::not_ready, shared.why_cut_off()};
  return shared.wiring.started();
}

task<> answer_health(http_session& session, result<void> health) {
  // Every failure gets 503, so that the caller tries again.
  if (!health)
    co_return co_await session.fail(health.error(), 503);
  co_await session.answer_uncached("text/plain; charset=utf-8", "ok\n");
}

/// How long a scrape waits for one actor.
constexpr uint64_t scrape_timeout_s = 2;

task<bool> ask_queues(bus& on, metrics_input& out) {
  const auto& view = on.shared().wiring.queue_view;
  if (!view)
    co_return true;
  for (const auto& queue : view->local_queues()) {
    if (!view->is_local(queue))
      continue;
    auto report = co_await view->report_of(on, queue, scrape_timeout_s);
    if (report)
      out.queues.push_back({*report, queue.namespace_name + '/' + queue.name});
    else if (!can_be_found_later(report.error()))
      co_return false;
  }
  co_return true;
}

/// Asks only actors of this node, so it needs no majority. It stops at the
/// first actor that fails to answer. The other statistics are still shown.
task<bool> ask_for_metrics(http_session& session, metrics_input& out) {
  const auto& wiring = session.shared().wiring;
  auto ask = [&asks = session.bus().asks()](const auto& whom, auto... what) {
    return asks.ask_within(scrape_timeout_s, whom, what...);
  };
  auto channels = co_await ask(wiring.supervisor, actors::atom::chans_v);
  if (!channels)
    co_return false;
  out.channels = std::move(*channels);
  auto subscriptions = co_await ask(wiring.supervisor, actors::atom::subs_v);
  if (!subscriptions)
    co_return false;
  out.subscriptions = std::move(*subscriptions);
  for (const auto& replica : wiring.replicas) {
    auto status = co_await ask(replica, actors::atom::status_v);
    if (!status)
      co_return false;
    out.replicas.push_back(std::move(*status));
  }
  auto sources = co_await ask(wiring.sources, actors::atom::sources_v, false);
  if (!sources)
    co_return false;
  out.sources = std::move(*sources);
  co_return co_await ask_queues(session.bus(), out);
}

task<std::string> metrics_text(http_session& session) {
  auto& shared = session.shared();
  metrics_input input{EVENTD_VERSION, shared.publishes, *shared.options.stats};
  input.requests = session.protocol().load->requests.snapshot();
  input.cluster.leaders.resize(shared.options.shards);
  if (shared.serving) { // Until then, there are no actors to ask.
    input.version = shared.wiring.version;
    input.is_complete = co_await ask_for_metrics(session, input);
    input.is_ready = readiness(shared).has_value();
    if (shared.wiring.figures)
      input.cluster = shared.wiring.figures();
    if (shared.wiring.backups)
      input.backup_s = shared.wiring.backups->last().time_s();
  }
  input.node = shared.options.node_id;
  co_await shared.disk.refresh();
  input.disk = shared.disk.last();
  input.is_complete = input.is_complete && !shared.disk.hangs();
  if (!input.cluster.tls)
    input.certificates = shared.options.cluster_certificates;
  add_expiry(input.certificates, input.cluster.tls.get(), "cluster",
             "cluster-ca");
  if (auto trusted = shared.authority.now().trusted) {
    add_expiry(input.certificates, trusted->tls.get(), "server", "client-ca");
    if (trusted->previous_ca_end_s != 0)
      input.certificates["previous-ca"] = trusted->previous_ca_end_s;
  }
  co_await shared.process.refresh();
  input.process = shared.process.last();
  input.wall_ms = shared.options.wall_ms();
  input.connections = shared.clients.size();
  input.refusals = shared.authority.audit.refusals();
  input.websockets = session.protocol().websockets;
  input.group_requests = shared.group_asks;
  input.refused_for_all = shared.clients.refused_for_all();
  input.refused_for_address = shared.clients.refused_for_address();
  input.amqp_refused = shared.amqp_refused;
  if (const auto* spans = actors::span_output.load()) {
    input.spans_exported = spans->exported;
    input.spans_dropped = spans->dropped;
  }
  input.inflight_bytes = shared.bodies.used();
  co_return render_metrics(input);
}

} // namespace

/// A node that can answer is alive.
task<> handle_life(http_session& session) {
  return answer_health(session, {});
}

task<> handle_ready(http_session& session) {
  return answer_health(session, readiness(session.shared()));
}

task<> handle_balancer(http_session& session) {
  auto& shared = session.shared();
  auto health = takes_clients(shared);
  if (health)
    shared.balanced_until_us = shared.mono_us() + balancer_silence_us;
  return answer_health(session, std::move(health));
}

task<> handle_started(http_session& session) {
  auto& shared = session.shared();
  return answer_health(session,
                       shared.was_ready ? result<void>{} : readiness(shared));
}

task<> handle_metrics(http_session& session) {
  // The statistics need about as much memory as their text.
  auto& page_bytes = session.protocol().metrics_bytes;
  if (auto ok = co_await session.reserve_answer(2 * page_bytes); !ok)
    co_return co_await session.fail_as_node(ok.error());
  auto text = co_await metrics_text(session);
  page_bytes = text.size();
  auto sending
    = session.answer_uncached(metrics_media_type, std::exchange(text, {}));
  co_await std::move(sending);
}

task<> handle_nothing(http_session& session) {
  const auto& services = session.protocol().services;
  return session.fail({ec::not_found, "there is nothing at this path"
                                        + services.hint_about(session.host())});
}

} // namespace eventd::runtime
