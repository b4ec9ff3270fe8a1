// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/http/http_session.hpp"
#include "runtime/http/worker.hpp"
#include "runtime/net/response.hpp"
#include "runtime/rest/routes.hpp"

/// Health, metrics and version.
namespace eventd::runtime {

namespace {

result<void> readiness(gateway_shared& shared) {
  if (shared.draining)
    return failure{ec::shutting_down, "the node is shutting down"};
  auto ready = shared.wiring.ready ? shared.wiring.ready() : result<void>{};
  if (ready)
    shared.was_ready = true;
  return ready;
}

task<> answer_health(http_session& session, result<void> health) {
  // Whatever keeps a node from serving, the one who asks tries again.
  if (!health)
    co_return co_await session.fail(health.error(), 503);
  co_await session.answer_uncached("text/plain; charset=utf-8", "ok\n");
}

} // namespace

/// A node that can answer is alive.
task<> handle_life(http_session& session) {
  return answer_health(session, {});
}

task<> handle_ready(http_session& session) {
  return answer_health(session, readiness(session.worker().shared()));
}

task<> handle_started(http_session& session) {
  auto& shared = session.worker().shared();
  return answer_health(session,
                       shared.was_ready ? result<void>{} : readiness(shared));
}

task<> handle_metrics(http_session& session) {
  auto& shared = session.worker().shared();
  auto& asks = session.bus().asks();
  metrics_input input{shared.wiring.version, shared.publishes,
                      *shared.options.stats};
  input.requests = shared.requests.snapshot();
  // A supervisor that does not answer must not hide the other figures.
  auto channels
    = co_await asks.ask(shared.wiring.supervisor, actors::atom::chans_v);
  if (channels)
    input.channels = std::move(*channels);
  auto subscriptions
    = co_await asks.ask(shared.wiring.supervisor, actors::atom::subs_v);
  if (subscriptions)
    input.subscriptions = std::move(*subscriptions);
  auto sources
    = co_await asks.ask(shared.wiring.sources, actors::atom::sources_v, false);
  if (sources)
    for (const auto& text : *sources)
      if (auto x = actors::decode_source_report(text))
        input.sources.push_back(std::move(*x));
  input.process = read_process_figures();
  input.connections = shared.connections;
  input.refusals = shared.authority.audit.refusals();
  input.websockets = shared.websockets;
  input.group_requests = shared.group_asks;
  input.refused_for_all = shared.clients.refused_for_all();
  input.refused_for_address = shared.clients.refused_for_address();
  input.inflight_bytes = shared.bodies.used();
  co_await session.answer_uncached("text/plain; version=0.0.4; charset=utf-8",
                                   render_metrics(input));
}

task<> handle_nothing(http_session& session) {
  return session.refuse({ec::not_found, "there is nothing at this path"});
}

} // namespace eventd::runtime
