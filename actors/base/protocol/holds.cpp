// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/holds.hpp"

#include <array>
#include <utility>

#include <fmt/format.h>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// "triggers/billing" becomes "billing".
std::string_view without_plural(std::string_view run_name) {
  return run_name.substr(run_name.rfind('/') + 1);
}

std::string_view effect_of_release(hold_reason reason) {
  switch (reason) {
  case hold_reason::failed:
    return "give up all events in that list, newer ones too";
  case hold_reason::dead_letters:
  case hold_reason::damaged:
    return "remove events after 7 days until you unset that limit again";
  case hold_reason::conditions:
    return "keep them on purpose";
  case hold_reason::retrying:
    return "make it a failed event";
  case hold_reason::pending:
    break;
  }
  return "skip them";
}

} // namespace

std::string_view word_of(hold_reason reason) {
  constexpr auto words = std::to_array<std::string_view>(
    {"Pending", "Failed", "DeadLetters", "ConditionalPublish", "Retrying",
     "Damaged"});
  auto i = static_cast<size_t>(reason);
  return i < words.size() ? words[i] : "Unknown";
}

std::string title_of(const log_holder& holder) {
  auto who = fmt::format("{} '{}'", holder.kind, without_plural(holder.name));
  switch (holder.reason) {
  case hold_reason::pending:
    return "the backlog of " + who;
  case hold_reason::failed:
    return "the list of failed events of " + who;
  case hold_reason::dead_letters:
    return "a dead letter that no Subscription has taken";
  case hold_reason::retrying:
    return "a retrying event of " + who;
  case hold_reason::damaged:
    return "an unreadable event, which may be a dead letter,";
  case hold_reason::conditions:
    break;
  }
  return "the history that conditional publishes rely on";
}

std::string describe(const log_holder& holder) {
  return fmt::format("{} holds {} event{} ({} bytes)", title_of(holder),
                     holder.events, holder.events == 1 ? "" : "s",
                     holder.bytes);
}

std::string release_command(const log_holder& holder, std::string_view space,
                            std::string_view log, bool is_timeless) {
  auto name = without_plural(holder.name);
  if (holder.reason == hold_reason::failed)
    return fmt::format("eventctl failed forget {}/{}", space, holder.name);
  if (holder.reason == hold_reason::retrying)
    return fmt::format("eventctl failed give-up {}/{} --offset {}", space,
                       holder.name, holder.offset);
  if (holder.kind == "Replay")
    return fmt::format("eventctl delete replay {}/{}", space, name);
  if (holder.reason == hold_reason::pending)
    return fmt::format(
      "eventctl {} seek {}/{} {}", ascii::lower(holder.kind), space, name,
      is_timeless ? "--since 7d"
                  : fmt::format("--to {}", holder.offset + holder.events));
  // An event store must not lose its start, so it only stops counting as held.
  return fmt::format("eventctl update {} {}/{} --retention-age {}",
                     log.starts_with("brokers/")  ? "broker"
                     : log.starts_with("queues/") ? "queue"
                                                  : "channel",
                     space, without_plural(log),
                     holder.reason == hold_reason::conditions ? "forever"
                                                              : "7d");
}

std::string describe(const hold_report& report, std::string_view space,
                     std::string_view log) {
  const auto& holder = report.holders.front();
  return fmt::format("{} beyond the default retention of {}/{}; to {}, run: {}",
                     describe(holder), space, log,
                     effect_of_release(holder.reason),
                     release_command(holder, space, log));
}

std::optional<event_batch> spilled_events::find(log_offset offset) const {
  if (version_ == 0)
    return {};
  std::lock_guard guard{mutex_};
  auto found = events_.find(offset);
  return found == events_.end() ? std::nullopt : std::optional{found->second};
}

bool spilled_events::has(log_offset offset) const {
  auto event = find(offset);
  return event && !event->empty();
}

spilled_events::event_map spilled_events::all() const {
  std::lock_guard guard{mutex_};
  return events_;
}

void spilled_events::set(log_offset offset, std::optional<event_batch> event) {
  std::lock_guard guard{mutex_};
  if (event)
    events_[offset] = std::move(*event);
  else
    events_.erase(offset);
  ++version_;
}

} // namespace eventd::actors
