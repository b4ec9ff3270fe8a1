// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/event_stream.hpp"
#include "runtime/gateway/http/router.hpp"

/// eventd's own routes: events, groups, hooks, the cluster and its health.
namespace eventd::runtime {

task<> handle_events(http_session& session);
task<> handle_hook(http_session& session);
task<> handle_read(http_session& session);

/// Sends all partitions as server-sent events, for a read that names none.
task<> stream_partitions(http_session& session, uint32_t partitions);

/// Goes on with them in a stream that has reached the end of a sealed log.
/// @param left the events that it may still send
task<> stream_after_move(http_session& session, event_stream& out,
                         failure moved, uint64_t left);
task<> handle_pause(http_session& session);
task<> handle_resume(http_session& session);
task<> handle_seek(http_session& session);
task<> handle_failed(http_session& session);
task<> handle_replays(http_session& session);
task<> handle_trace(http_session& session);
task<> handle_erase(http_session& session);
task<> handle_channel_move(http_session& session);
task<> handle_scheduled(http_session& session);
task<> handle_scheduled_event(http_session& session);
task<> handle_members(http_session& session);
task<> handle_member(http_session& session);
task<> handle_drain(http_session& session);
task<> handle_take(http_session& session);
task<> handle_ack(http_session& session);
task<> handle_call(http_session& session);
task<> handle_call_holder(http_session& session);
task<> handle_call_all(http_session& session);
task<> handle_progress(http_session& session);
task<> handle_kept(http_session& session);
task<> handle_operation(http_session& session);
task<> handle_cluster(http_session& session);
task<> handle_safe_to_stop(http_session& session);
task<> handle_backup(http_session& session);
task<> handle_backup_confirmation(http_session& session);
task<> handle_receipt(http_session& session);
task<> handle_reclaim(http_session& session);
task<> handle_audit(http_session& session);
task<> handle_log_level(http_session& session);
task<> handle_history(http_session& session);
task<> handle_openapi(http_session& session);
task<> handle_life(http_session& session);
task<> handle_ready(http_session& session);
task<> handle_balancer(http_session& session);
task<> handle_started(http_session& session);
task<> handle_metrics(http_session& session);

// For requests that match no row.
task<> handle_no_channel(http_session& session);
task<> handle_nothing(http_session& session);

inline constexpr auto rest_routes = std::to_array<http_route>({
  // The first row is the busiest.
  for_publishers({"/{namespace}/{name}", "POST, OPTIONS", handle_events,
                  route_kinds::logs, "events"}),
  for_publishers({"/{namespace}/{resource}/{name}", "POST, OPTIONS",
                  handle_events, route_kinds::logs, "events"}),
  for_publishers({"/{namespace}/{resource}/{name}", "POST, OPTIONS",
                  handle_events, route_kinds::flows, "events"}),
  for_everybody({"/{namespace}/{resource}/{name}", "GET, HEAD, POST, OPTIONS",
                 handle_hook, route_kinds::sources, "events"}),
  for_streams({"/v1/namespaces/{namespace}/{resource}/{name}/events", "GET",
               handle_read, route_kinds::logs, "events"}),
  {"/v1/namespaces/{namespace}/{resource}/{name}/pause", "POST", handle_pause,
   route_kinds::subscriptions, "pause"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/resume", "POST", handle_resume,
   route_kinds::subscriptions, "resume"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/seek", "POST", handle_seek,
   route_kinds::subscriptions, "seek"},
  // Listing them needs permission to read the channel. The handler checks that.
  for_identified_readers({"/v1/namespaces/{namespace}/{resource}/{name}/failed",
                          "GET, DELETE", handle_failed,
                          route_kinds::subscriptions, "seek"}),
  {"/v1/namespaces/{namespace}/{resource}/{name}/failed/retry", "POST",
   handle_failed, route_kinds::subscriptions, "seek"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/failed", "GET, DELETE",
   handle_failed, route_kinds::sources, "failed"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/failed/retry", "POST",
   handle_failed, route_kinds::sources, "failed"},
  for_identified_readers(
    {"/v1/namespaces/{namespace}/{resource}/{name}/replays", "GET, POST",
     handle_replays, route_kinds::subscriptions, "seek"}),
  for_identified_readers(
    {"/v1/namespaces/{namespace}/{resource}/{name}/replays/{item}",
     "GET, DELETE", handle_replays, route_kinds::subscriptions, "seek"}),
  {"/v1/namespaces/{namespace}/{resource}/{name}/trace", "GET", handle_trace,
   route_kinds::logs, "events"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/scheduled", "GET, DELETE",
   handle_scheduled, route_kinds::logs, "events"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/scheduled/event", "GET",
   handle_scheduled_event, route_kinds::logs, "events"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/scheduled/send", "POST",
   handle_scheduled_event, route_kinds::logs, "events"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/erase", "POST", handle_erase,
   route_kinds::logs, "erase"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/move", "POST",
   handle_channel_move, route_kinds::logs, "move"},
  {"/v1/namespaces/{namespace}/erase", "POST", handle_erase, route_kinds::logs,
   "erase"},
  for_identified({"/v1/namespaces/{namespace}/receipts/{name}", "GET",
                  handle_receipt, route_kinds::none, "", "receipts"}),

  for_streams({"/v1/namespaces/{namespace}/{resource}/{name}/members", "GET",
               handle_members, route_kinds::groups, "members"}),
  {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}", "PUT, DELETE",
   handle_member, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}/drain", "POST",
   handle_drain, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}/take", "POST",
   handle_take, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}/ack", "POST",
   handle_ack, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/holder/call", "POST",
   handle_call_holder, route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}/call", "POST",
   handle_call, route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/call", "POST", handle_call,
   route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/call-all", "POST",
   handle_call_all, route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/calls/{item}/progress", "POST",
   handle_progress, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/kept", "GET, DELETE",
   handle_kept, route_kinds::groups, "calls"},
  for_streams({"/v1/namespaces/{namespace}/operations/{name}", "GET, DELETE",
               handle_operation, route_kinds::none, "", "operations"}),

  {"/v1/cluster", "GET", handle_cluster, route_kinds::none, "", "cluster"},
  {"/v1/cluster/nodes", "POST", handle_cluster, route_kinds::none, "", "nodes"},
  {"/v1/cluster/nodes/{name}", "DELETE", handle_cluster, route_kinds::none, "",
   "nodes"},
  {"/v1/cluster/nodes/{name}/replace", "POST", handle_cluster,
   route_kinds::none, "replace", "nodes"},
  {"/v1/cluster/nodes/{name}/cordon", "POST, DELETE", handle_cluster,
   route_kinds::none, "cordon", "nodes"},
  for_probes({"/readyz/safe-to-stop", read_only, handle_safe_to_stop}),
  {"/v1/backup", "POST", handle_backup, route_kinds::none, "", "backups"},
  {"/v1/backup/confirm", "POST", handle_backup_confirmation, route_kinds::none,
   "", "backups"},
  {"/v1/reclaim", "POST", handle_reclaim, route_kinds::none, "", "reclaims"},
  {"/v1/log-level", "GET, PUT", handle_log_level, route_kinds::none, "",
   "loglevels"},
  {"/v1/audit", "GET", handle_audit, route_kinds::none, "", "auditlogs"},
  for_identified({"/v1/history", "GET", handle_history}),
  for_everybody({"/v1/openapi.json", read_only, handle_openapi}),
  from_the_start(for_probes({"/healthz", read_only, handle_life})),
  from_the_start(for_probes({"/livez", read_only, handle_life})),
  for_probes({"/readyz", read_only, handle_ready}),
  for_probes({"/readyz/balancer", read_only, handle_balancer}),
  for_probes({"/startupz", read_only, handle_started}),
  from_the_start({"/metrics", read_only, handle_metrics}),
});

} // namespace eventd::runtime
