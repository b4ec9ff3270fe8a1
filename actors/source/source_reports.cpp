// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What SOURCE tells the user about itself: its status, and lines of the log.

#include <utility>

#include "actors/source/source.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Refusals in a row, after which the sink counts as failed.
constexpr uint32_t sink_failures_max = 3;

constexpr int64_t report_pause_ms = 1'000;

/// Marks that `status.eventd.position` shows.
constexpr size_t shown_marks_max = 20;

/// Anybody can cause a warning with a bad request, so few of them are logged.
constexpr int64_t warning_log_pause_ms = 60'000;

} // namespace

void source_state::log(const std::string& sentence) const {
  if (wiring_.warn)
    wiring_.warn(order_.kind + " " + order_.namespace_name + "/" + order_.name
                 + ": " + sentence);
}

void source_state::warn(lane_warnings what) {
  if (what.count == 0)
    return;
  warnings_ += what.count;
  failures_ += what.count;
  if (now() >= log_due_ms_) {
    log_due_ms_ = now() + warning_log_pause_ms;
    log(what.newest);
  }
  // While the sink fails, the condition quotes the last error.
  if (send_failures_ < sink_failures_max) {
    last_error_ = std::move(what.newest);
    last_error_ms_ = wall_ms();
  }
  report_soon();
}

void source_state::report_soon() {
  has_news_ = true;
  if (!wiring_.watcher)
    return;
  if (now() < report_due_ms_) {
    wake_at(report_due_ms_);
    return;
  }
  has_news_ = false;
  report_due_ms_ = now() + report_pause_ms;
  self_->send(wiring_.watcher, atom::report_v, order_.uid, encode(standing()));
}

source_report source_state::standing() const {
  source_report made;
  made.uid = order_.uid;
  made.name = order_.namespace_name + "/" + order_.name;
  made.kind = order_.kind;
  made.events = events_;
  made.failures = failures_;
  if (placed_)
    made.standing = source_standing::running;
  for (const auto& x : lanes_) {
    if (!x.works && x.problem.message.empty() && placed_)
      made.standing = source_standing::starting;
    if (x.problem.message.empty())
      continue;
    made.standing
      = x.problem.is_final ? source_standing::broken : source_standing::failing;
    made.reason = x.problem.reason;
    made.message = x.problem.message;
    break;
  }
  for (const auto& x : lanes_) {
    auto why = x.lane ? x.lane->obstacle() : std::string{};
    if (why.empty() || !made.message.empty())
      continue;
    made.standing = source_standing::failing;
    made.reason = "Unreadable";
    made.message = std::move(why);
  }
  if (send_failures_ >= sink_failures_max) {
    made.standing = source_standing::failing;
    made.reason = "SinkFailed";
    made.message = last_error_;
  }
  if (!placed_ && !missing_sink_.empty()) {
    made.standing = source_standing::failing;
    made.reason = "SinkNotReady";
    made.message = missing_sink_;
  }
  made.status = order_.plan->status();
  json::array attributes;
  for (const auto& [type, source] : order_.plan->attributes())
    attributes.push_back(json::object{{"type", type}, {"source", source}});
  if (!attributes.empty())
    made.status["ceAttributes"] = std::move(attributes);
  made.figures = figures();
  return made;
}

json::object source_state::figures() const {
  json::object made;
  made["events"] = events_;
  if (refused_ > 0)
    made["refused"] = refused_;
  if (warnings_ > 0)
    made["warnings"] = warnings_;
  if (last_event_ms_ > 0)
    made["lastEvent"] = format_time(last_event_ms_);
  if (!last_error_.empty()) {
    made["lastError"] = last_error_;
    made["lastErrorTime"] = format_time(last_error_ms_);
  }
  json::object position;
  for (const auto& [key, value] : marks_)
    if (position.size() < shown_marks_max)
      position[key.empty() ? "reached" : key] = value;
  if (!position.empty())
    made["position"] = std::move(position);
  std::string output;
  for (const auto& x : lanes_)
    if (x.lane)
      output += x.lane->note();
  if (!output.empty())
    made["output"] = output;
  return made;
}

} // namespace eventd::actors
