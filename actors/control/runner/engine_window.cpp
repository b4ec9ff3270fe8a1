// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/engine_window.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "actors/base/object/duration.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/sink.hpp"

namespace eventd::actors {

namespace {

/// Returns the `duplicateWindow` of a spec, which wins over the annotation.
std::optional<int64_t> stream_window_ms(const json::object& log) {
  for (const auto* path :
       {"spec.channelTemplate.spec.stream.config.duplicateWindow",
        "spec.stream.config.duplicateWindow"})
    if (auto ns = parse_go_duration(string_at(log, path)))
      return *ns / 1'000'000;
  return {};
}

} // namespace

std::string why_window_is_cut(engine_kind engine, const resource_kind& kind,
                              const json::object& log, int64_t wanted_ms) {
  if (wanted_ms == 0)
    return {};
  if (engine == engine_kind::kafka)
    return "in Kafka, the window holds only a fixed number of events";
  if (engine != engine_kind::jetstream)
    return fmt::format("{} does not drop duplicates", title_of(engine));
  if (is_true_at(log, "status.eventd.adopted"))
    return "eventd does not set the window of a stream that it has adopted";
  auto manifest = kind.read_log(log);
  if (!manifest)
    return manifest.error().detail;
  auto wanted = to_iso_duration(wanted_ms);
  auto in_spec = stream_window_ms(log);
  if (in_spec && *in_spec < wanted_ms)
    return fmt::format("the stream's duplicateWindow is only {}; raise it",
                       to_iso_duration(*in_spec));
  // The sealed log knows only the annotation.
  if (manifest->settings.dedup_window_ms < wanted_ms
      && (!in_spec || has_moved(log)))
    return fmt::format("NATS has one window for all publishers; set the "
                       "channel's eventd.dev/dedup-window to {} or more",
                       wanted);
  auto kept = retention_of(kind, log);
  if (kept.age_ms != 0 && std::cmp_less(kept.age_ms, wanted_ms))
    return fmt::format("NATS cuts the window to the retention age; keep the "
                       "channel's events for {} or more",
                       wanted);
  if (kept.bytes != 0 || kept.events != 0)
    return "when NATS restarts, it forgets the events that a limit on their "
           "number or size has removed; lift that limit";
  return {};
}

std::string warning_of_retries(const object_table& table,
                               const resource_kind& kind,
                               const json::object& source) {
  if (kind.retry_window_ms == 0)
    return {};
  auto manifest = read_sink(source);
  auto to = manifest ? manifest->sink.ref : std::nullopt;
  if (!to || !to->is_channel()
      || to->namespace_name != string_at(source, "metadata.namespace"))
    return {};
  const auto* log = table.find_log(to->namespace_name, to->run_name());
  const auto* row = log && log->engine ? table.find(log->engine->key) : nullptr;
  auto document = document_in(row);
  if (!document)
    return {};
  auto why = why_window_is_cut(log->engine->kind, *row->object->kind, *document,
                               kind.retry_window_ms);
  if (why.empty())
    return {};
  return fmt::format("the sink may store a sender's retry as a duplicate: {}. "
                     "To be safe with any engine, send to a Channel in "
                     "eventd's own log, and subscribe this sink to it",
                     why);
}

} // namespace eventd::actors
