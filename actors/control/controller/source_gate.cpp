// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/source_gate.hpp"

#include <array>
#include <utility>
#include <vector>

#include "actors/base/object/metadata.hpp"
#include "actors/control/runner/source_status.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/sink.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/store/edit_record.hpp"
#include "actors/objects/store/edit_wanted.hpp"

namespace eventd::actors {

namespace {

namespace gating {

constexpr std::string_view wait_key = "eventd.dev/wait-for-subscriptions";

/// A manifest counts as applied after this pause.
constexpr uint64_t quiet_ticks = 2 * ticks_a_second;

/// A source starts after this time, even if requests keep coming.
constexpr uint64_t hold_ticks_max = 60 * ticks_a_second;

/// kubectl and Helm name a field manager. Other clients are often programs that
/// create objects all the time, so most of their requests count only this long.
constexpr uint64_t unnamed_ticks_max = 10 * ticks_a_second;

/// Whether a Subscription can get the events that go to this sink.
bool may_lead_to_log(const destination& sink, const source_outlets& node) {
  if (!sink.ref)
    return channel_target_of(sink.uri,
                             std::array{node.own_url, node.public_url})
      .has_value();
  const auto* kind = kind_of_manifest(sink.ref->api_version, sink.ref->kind);
  return kind == &event_transform_kind
         || (kind && kind->has_log() && !kind->name.ends_with("Sink"));
}

bool may_be_from_manifest(const pending_change& change) {
  const auto& request = change.request;
  // AMQP clients declare queues all the time.
  auto is_declaration
    = change.kind == &queue_kind && request.field_manager.empty();
  return !change.plan && !change.is_binding && !is_declaration
         && request.verb != object_verb::remove && request.subresource.empty()
         && !request.dry_run;
}

/// eventctl applies the sources of a manifest last.
bool is_from_eventctl(const object_request& request,
                      const json::object& document) {
  return has_manifest(request) && request.field_manager.empty()
         && wants_record(document);
}

/// A new version of a manifest may point a source at other files, and add the
/// Subscription for them. Without a field manager, it is seldom a manifest.
bool may_bring_other_events(const object_request& request,
                            const json::object& old, const json::object& next) {
  const auto* part = request.field_manager.empty() ? "spec.sink" : "spec";
  return object_at(old, part) != object_at(next, part);
}

void end_wait(json::object& source) {
  if (awaits_subscriptions(source))
    source["status"].get_object()["eventd"].get_object().erase(
      awaits_subscriptions_key);
}

} // namespace gating

} // namespace

void source_gate::prepare(const pending_change& change,
                          json::object& document) {
  using namespace gating;
  if (change.kind->role != kind_role::source || !may_be_from_manifest(change))
    return;
  auto manifest = read_sink(document);
  if (!manifest || annotation_of(document, wait_key) == "false"
      || !may_lead_to_log(manifest->sink, core_.wiring.outlets))
    return end_wait(document);
  // The senders of webhooks would notice a pause, and some never retry.
  if (auto old = document_in(core_.table.find(change.key));
      old
      && (change.kind->takes_webhooks
          || !may_bring_other_events(change.request, *old, document)))
    return;
  if (is_from_eventctl(change.request, document)
      && resolve(manifest->sink, core_.finder(document)).ok())
    return;
  ensure_object(ensure_object(
    document["status"])["eventd"])[awaits_subscriptions_key] = true;
  // It may have been waiting for the Subscriptions of another sink.
  if (auto found = holds_.find(change.key); found != holds_.end())
    found->second = new_hold(document);
}

/// The time runs only while the sink exists, which may come much later, and
/// with Subscriptions of its own.
void source_gate::changed(const stored_object& object) {
  if (!object.kind || object.kind->role != kind_role::source)
    return;
  auto document = document_in(core_.table.find_live(object.key));
  if (!document || !awaits_subscriptions(*document)
      || string_at(*document, "status.sinkUri").empty()) {
    holds_.erase(object.key);
    return;
  }
  holds_.emplace(object.key, new_hold(*document));
}

source_gate::hold source_gate::new_hold(const json::object& source) const {
  auto now = core_.leader->ticks;
  hold fresh{.begin_tick = now, .request_tick = now};
  fresh.namespaces.emplace(string_at(source, "metadata.namespace"));
  if (auto manifest = read_sink(source); manifest && manifest->sink.ref)
    fresh.namespaces.insert(manifest->sink.ref->namespace_name);
  return fresh;
}

void source_gate::note_begin(const pending_change& change) {
  if (gating::may_be_from_manifest(change))
    open_.insert(&change);
}

void source_gate::note_end(const pending_change& change) {
  if (open_.erase(&change) == 0 || holds_.empty())
    return;
  extend_holds(change);
  written_[change.key] = core_.leader->ticks;
}

/// A manifest has each object once, so a second write to it does not count.
void source_gate::extend_holds(const pending_change& change) {
  auto now = core_.leader->ticks;
  auto last = written_.find(change.key);
  const auto& request = change.request;
  for (auto& [key, each] : holds_) {
    if (last != written_.end() && last->second >= each.begin_tick)
      continue;
    if (!request.field_manager.empty()
        || (each.namespaces.contains(request.namespace_name)
            && (change.kind->read_subscription
                || now < each.begin_tick + gating::unnamed_ticks_max)))
      each.request_tick = now;
  }
}

void source_gate::tick() {
  using namespace gating;
  if (holds_.empty())
    return written_.clear();
  auto now = core_.leader->ticks;
  for (const auto* change : open_)
    extend_holds(*change);
  std::vector<std::string> cut_short;
  for (auto& [key, each] : holds_) {
    auto is_quiet = now > each.request_tick + quiet_ticks;
    if (!is_quiet && !each.is_over && now < each.begin_tick + hold_ticks_max)
      continue;
    if (!std::exchange(each.is_over, true) && !is_quiet)
      cut_short.push_back(key);
    core_.leader->mark(key);
  }
  for (const auto& key : cut_short)
    core_.leader->record(
      key, /*is_bad=*/true, "StartedEarly",
      "it sends events after a minute, although objects are still "
      "being applied; Subscriptions and Triggers that come "
      "later miss its first events, unless they have "
      "eventd.dev/start: earliest");
  std::erase_if(written_, [now](const auto& entry) {
    return entry.second + hold_ticks_max < now;
  });
}

std::optional<json::object>
source_gate::release(const std::string& key,
                     const json::object& document) const {
  auto found = holds_.find(key);
  if (found == holds_.end() || !found->second.is_over)
    return {};
  auto next = document;
  gating::end_wait(next);
  return next;
}

} // namespace eventd::actors
