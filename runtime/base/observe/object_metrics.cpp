// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The metrics whose number depends on what users create.

#include <algorithm>
#include <bit>
#include <functional>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/partition.hpp"
#include "runtime/base/observe/metric_rows.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

namespace {

std::string rest_labels(const std::string& first, const std::string& second) {
  return text_label(first, other_label) + ',' + text_label(second, other_label);
}

std::string name_label(const std::string& label, const std::string& space,
                       std::string_view name) {
  return text_label(label, space + '/' + std::string{actors::whole_name(name)});
}

std::string partition_label(std::string_view name) {
  auto number = actors::partition_in(name);
  return number ? ',' + text_label("partition", std::to_string(*number)) : "";
}

uint64_t waited_s(int64_t since_ms, int64_t wall_ms) {
  return since_ms > 0 && since_ms < wall_ms ? (wall_ms - since_ms) / 1'000 : 0;
}

void hold_metrics(metric_rows<actors::channel_status>& rows) {
  using status = actors::channel_status;
  auto of_first = [](uint64_t actors::log_holder::* amount) {
    return [amount](const status& x) {
      const auto* holder = x.held.first();
      return holder ? holder->*amount : 0;
    };
  };
  rows.write("eventd_channel_held_events",
             "Events that outlive the default retention.",
             of_first(&actors::log_holder::events));
  rows.write("eventd_channel_held_bytes", "Payload bytes of those events.",
             of_first(&actors::log_holder::bytes));
  rows.write_label("eventd_channel_holder",
                   "Who holds the oldest of those events.", "holder",
                   [](const status& x) {
                     const auto* holder = x.held.first();
                     return holder ? actors::title_of(*holder) : std::string{};
                   });
  rows.write_label(
    "eventd_channel_hold_release", "The command that releases them.", "command",
    [](const status& x) {
      const auto* holder = x.held.first();
      return holder
               ? release_command(*holder, x.info.namespace_name, x.info.name,
                                 /*is_timeless=*/true)
               : std::string{};
    });
}

size_t channel_metrics(metrics_page& out,
                       const std::vector<actors::channel_status>& all,
                       int64_t wall_ms) {
  auto rank = [wall_ms](const auto& x) {
    return std::pair{!x.scheduled.problem.empty()
                       || x.dedup.falls_short(wall_ms) || x.held.first(),
                     std::bit_width(x.bytes >> 20U)};
  };
  auto labels = [](const auto& x) {
    return name_label("channel", x.info.namespace_name, x.info.name)
           + partition_label(x.info.name);
  };
  metric_rows rows{out,  all,    limits::metric_channels_max,
                   rank, labels, text_label("channel", other_label)};
  rows.write("eventd_channel_end_offset", "Offset of the next event.",
             [](const auto& x) { return x.end.value; });
  rows.write("eventd_channel_earliest_offset", "First readable offset.",
             [](const auto& x) { return x.earliest.value; });
  // Only an engine knows the size of its partitions.
  rows.write("eventd_channel_stored_bytes", "Payload bytes readable.",
             [](const auto& x) {
               return x.info.id == actors::whole_id(x.info.id)
                        ? std::optional{x.bytes}
                        : std::nullopt;
             });
  rows.write("eventd_channel_dedup_shortfall_seconds",
             "How much shorter the dedup window is than configured.",
             [wall_ms](const auto& x) {
               uint64_t seconds = x.dedup.shortfall_ms(wall_ms) / 1'000;
               return x.dedup.wanted_ms() > 0 ? std::optional{seconds}
                                              : std::nullopt;
             });
  hold_metrics(rows);
  auto if_any = [](const auto& x, uint64_t number) {
    return x.scheduled.count > 0 ? std::optional{number} : std::nullopt;
  };
  rows.write("eventd_channel_scheduled_events",
             "Pending delayed events, if there are any.",
             [&](const auto& x) { return if_any(x, x.scheduled.count); });
  rows.write("eventd_channel_overdue_seconds",
             "How long the earliest delayed event is overdue; 0 if it is not.",
             [&](const auto& x) {
               return if_any(x, x.scheduled.problem.empty()
                                  ? 0
                                  : waited_s(x.scheduled.first_ms, wall_ms));
             });
  return rows.left_out();
}

uint64_t lag_in(const actors::subscription_status& x) {
  return x.end > x.low ? x.end - x.low : 0;
}

uint64_t failed_in(const actors::subscription_status& x) {
  return x.failed + x.failed_lacking;
}

void backlog_metrics(metric_rows<actors::subscription_status>& rows,
                     int64_t wall_ms) {
  rows.write("eventd_subscription_pending_events",
             "Pending events (the backlog).",
             [](const auto& x) { return x.oldest.pending; });
  rows.write("eventd_subscription_retrying_events",
             "Events that have failed an attempt, and will be retried.",
             [](const auto& x) { return x.oldest.retrying; });
  rows.write("eventd_subscription_oldest_waiting_seconds",
             "Age of the oldest pending event; 0 if there is none.",
             [wall_ms](const auto& x) {
               const auto& own = x.oldest;
               auto is_planned
                 = own.reason == actors::wait_reason::postponed && !own.is_late;
               return waited_s(is_planned ? 0 : own.since_ms, wall_ms);
             });
  rows.write_label(
    "eventd_subscription_waiting_reason",
    "Why the oldest pending event is waiting.", "reason",
    [](const auto& x) { return words_of(x.oldest.reason).name; });
}

size_t subscription_metrics(metrics_page& out,
                            const std::vector<actors::subscription_status>& all,
                            int64_t wall_ms) {
  using status = actors::subscription_status;
  auto rank = [](const status& x) {
    return std::tuple{
      x.failures_in_row > 0 || (x.paused && x.paused_reason != "Requested")
        || x.oldest.is_late || x.oldest.is_losing,
      std::bit_width(lag_in(x) >> 10U),
      failed_in(x) + x.skipped + x.filter_errors > 0, x.attempts_failed > 0};
  };
  auto labels = [](const status& x) {
    return name_label("subscription", x.namespace_name, x.name) + ','
           + name_label("channel", x.namespace_name, x.channel)
           + partition_label(x.name);
  };
  metric_rows rows{out,  all,    metric_subscriptions_max,
                   rank, labels, rest_labels("subscription", "channel")};
  rows.write("eventd_subscription_lag_events",
             "Events stored and not yet delivered or given up.", lag_in);
  rows.write("eventd_subscription_in_flight_events",
             "Delivery attempts in progress.", &status::in_flight);
  rows.write("eventd_subscription_waiting_events",
             "Events waiting for a retry, their key or a busy member.",
             &status::waiting);
  backlog_metrics(rows, wall_ms);
  rows.write("eventd_subscription_paused", "1 while paused.", &status::paused);
  rows.write("eventd_subscription_filter_errors_total",
             "Events for which its filter failed since it was started.",
             &status::filter_errors);
  rows.write("eventd_subscription_delivered_total",
             "Events delivered since it was started.", &status::delivered);
  rows.write("eventd_subscription_failures_total",
             "Failed attempts since it was started.", &status::attempts_failed);
  rows.write("eventd_subscription_failures_in_row",
             "Failed attempts since the subscriber last accepted an event.",
             &status::failures_in_row);
  rows.write(
    "eventd_subscription_failed_events",
    "Events given up or dead-lettered, and neither redelivered nor dropped.",
    failed_in);
  rows.write("eventd_subscription_skipped_total",
             "Events that retention removed before they were delivered.",
             &status::skipped);
  return rows.left_out();
}

size_t queue_metrics(metrics_page& out, const std::vector<named_queue>& all,
                     int64_t wall_ms) {
  using queue = named_queue;
  auto age_s
    = [wall_ms](const queue& x) { return waited_s(x.since_ms, wall_ms); };
  auto rank = [&](const queue& x) {
    return std::tuple{age_s(x) >= 60, std::bit_width(x.ready >> 10U),
                      x.dropped + x.refused > 0};
  };
  auto labels = [](const queue& x) { return text_label("queue", x.name); };
  metric_rows rows{out,  all,    metric_queues_max,
                   rank, labels, text_label("queue", other_label)};
  rows.write("eventd_queue_ready_messages", "Messages ready for delivery.",
             &queue::ready);
  rows.write("eventd_queue_unacknowledged_messages",
             "Messages delivered but unacknowledged.", &queue::open);
  rows.write("eventd_queue_consumers", "Consumers on all nodes.",
             &queue::consumers);
  rows.write("eventd_queue_oldest_waiting_seconds",
             "Age of the oldest pending message; 0 if there is none.", age_s);
  rows.write_label("eventd_queue_waiting_reason",
                   "Why the oldest pending message is waiting.", "reason",
                   [](const queue& x) { return x.reason; });
  rows.write("eventd_queue_delivered_total", "Deliveries since it was started.",
             &queue::delivered);
  rows.write("eventd_queue_acknowledged_total",
             "Messages acknowledged since it was started.", &queue::acked);
  rows.write("eventd_queue_dead_lettered_total",
             "Messages that were dead-lettered.", &queue::dead_lettered);
  rows.write("eventd_queue_dropped_total",
             "Dead letters that no queue accepted.", &queue::dropped);
  rows.write("eventd_queue_refused_total",
             "Messages that found the queue full.", &queue::refused);
  return rows.left_out();
}

size_t source_metrics(metrics_page& out,
                      const std::vector<actors::source_report>& all) {
  using report = actors::source_report;
  auto is_up = [](const report& x) {
    return x.standing == actors::source_standing::running;
  };
  auto refusals = [](const report& x) {
    const auto& by_reason = actors::object_at(x.statistics, "refusedRequests");
    uint64_t sum = 0;
    for (const auto& each : by_reason)
      sum += actors::number_at(by_reason, each.key());
    return sum;
  };
  auto failed
    = [](const report& x) { return actors::number_at(x.statistics, "failed"); };
  auto rank = [&](const report& x) {
    return std::tuple{!is_up(x), failed(x) > 0, x.failures > 0,
                      refusals(x) > 0};
  };
  auto labels = [](const report& x) {
    return text_label("source", x.name) + ',' + text_label("kind", x.kind);
  };
  metric_rows rows{out,  all,    metric_sources_max,
                   rank, labels, rest_labels("source", "kind")};
  rows.write("eventd_source_up", "1 while the source is working.", is_up);
  rows.write("eventd_source_events_total", "Events sent since it was started.",
             &report::events);
  rows.write("eventd_source_failures_total",
             "Failures of its origin or its sink since it was started.",
             &report::failures);
  rows.write("eventd_source_failed_events",
             "Events that it has given up, and keeps to be sent again.",
             [&](const report& x) {
               // Only a source that has run on this node knows them.
               return x.statistics.contains("failed") ? std::optional{failed(x)}
                                                      : std::nullopt;
             });
  rows.write("eventd_source_refused_requests_total",
             "Webhooks that it has refused since it was started.", refusals);
  return rows.left_out();
}

size_t engine_metrics(metrics_page& out,
                      const std::vector<actors::engine_health>& all) {
  auto is_up = [](const auto& x) { return x.reason.empty(); };
  // Each engine that fails is named, however many objects of another one fail.
  std::map<std::string_view, const actors::engine_health*> first_down;
  for (const auto& x : all)
    if (!is_up(x))
      first_down.emplace(x.engine, &x);
  auto rank = [&](const auto& x) {
    return is_up(x) ? 0 : first_down.at(x.engine) == &x ? 2 : 1;
  };
  auto labels = [](const auto& x) {
    return text_label("engine", x.engine) + ',' + text_label("kind", x.kind)
           + ',' + text_label("name", x.name);
  };
  metric_rows rows{out,
                   all,
                   metric_engines_max,
                   rank,
                   labels,
                   text_label("engine", other_label) + ','
                     + rest_labels("kind", "name")};
  rows.write("eventd_engine_up",
             "1 while the engine works for this channel, Broker or sink.",
             is_up);
  rows.write_label("eventd_engine_down_reason", "Why the engine does not work.",
                   "reason", [](const auto& x) { return x.reason; });
  return rows.left_out();
}

size_t quota_metrics(metrics_page& out,
                     const std::vector<actors::quota_use>& all) {
  // In tenths of the limit. A limit of 0 only forbids a kind.
  auto rank
    = [](const auto& x) { return x.used * 10 / std::max<uint64_t>(x.hard, 1); };
  auto labels = [](const auto& x) {
    return text_label("quota", x.quota) + ','
           + text_label("resource", x.resource);
  };
  metric_rows rows{out,  all,    metric_quotas_max,
                   rank, labels, rest_labels("quota", "resource")};
  rows.write("eventd_quota_hard",
             "A limit of a ResourceQuota, in objects or bytes.",
             &actors::quota_use::hard);
  rows.write("eventd_quota_used",
             "How much of a ResourceQuota's limit is used.",
             &actors::quota_use::used);
  return rows.left_out();
}

void kind_metrics(metrics_page& out,
                  const std::vector<actors::kind_count>& all) {
  auto labels = [](const auto& x) {
    return text_label("group", x.group) + ',' + text_label("kind", x.kind);
  };
  metric_rows rows{out,    all, all.size(), [](const auto&) { return 0; },
                   labels, {}};
  rows.write("eventd_objects",
             "Objects in the cluster, as far as this node knows.",
             &actors::kind_count::all);
  rows.write("eventd_objects_not_ready",
             "Objects whose condition Ready is False or Unknown.",
             &actors::kind_count::not_ready);
}

} // namespace

void write_object_metrics(metrics_page& out, const metrics_input& x) {
  auto objects = x.stats.objects.get();
  kind_metrics(out, objects.kinds);
  const std::pair<const char*, size_t> left_out[]{
    {"channels", channel_metrics(out, x.channels, x.wall_ms)},
    {"subscriptions", subscription_metrics(out, x.subscriptions, x.wall_ms)},
    {"queues", queue_metrics(out, x.queues, x.wall_ms)},
    {"sources", source_metrics(out, x.sources)},
    {"engines", engine_metrics(out, objects.engines)},
    {"quotas", quota_metrics(out, objects.quotas)}};
  out.family("eventd_metrics_left_out",
             "How many have no series of their own, and are summed as other.");
  for (const auto& [what, count] : left_out)
    out.sample(text_label("what", what), count);
}

} // namespace eventd::runtime
