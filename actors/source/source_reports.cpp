// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SOURCE reports to the user, in its status and in the log.

#include <utility>

#include "actors/source/source.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// After this many failures in a row, the sink or the shard counts as failed.
constexpr uint32_t sink_failures_max = 3;

/// The least time between two reports. It is shorter at the start, because
/// somebody may be waiting for the source to get ready.
constexpr int64_t report_pause_ms = 1'000;
constexpr int64_t starting_report_pause_ms = 50;

/// How many marks `status.eventd.position` shows, and how much of each.
constexpr size_t shown_marks_max = 20;
constexpr size_t shown_mark_bytes_max = 512;

/// Anybody can cause a warning with a bad request, so few of them are logged.
constexpr int64_t warning_log_pause_ms = 60'000;

} // namespace

void source_state::log(const std::string& sentence) const {
  if (wiring_.warn)
    wiring_.warn(order_.kind + " " + order_.namespace_name + "/" + order_.name
                 + ": " + sentence);
}

void source_state::log_rarely(const std::string& sentence) {
  if (now() >= log_due_ms_) {
    log_due_ms_ = now() + warning_log_pause_ms;
    log(sentence);
  }
}

void source_state::warn(lane_warnings what) {
  if (what.count == 0)
    return;
  warnings_ += what.count;
  failures_ += what.count;
  log_rarely(what.newest);
  last_error_ = std::move(what.newest);
  last_error_ms_ = wall_ms();
  report_soon();
}

void source_state::note_failure(std::string sentence) {
  ++failures_;
  if (send_failures_ >= sink_failures_max || refusals_ > 0)
    log_rarely(sink_problem_);
  last_error_ = std::move(sentence);
  last_error_ms_ = wall_ms();
  report_soon();
}

void source_state::report_soon() {
  if (!wiring_.watcher || stop_due_ms_)
    return;
  has_news_ = true;
  if (now() < report_due_ms_) {
    wake_at(report_due_ms_);
    return;
  }
  has_news_ = false;
  auto report = standing();
  report_due_ms_
    = now()
      + (report.standing == source_standing::starting ? starting_report_pause_ms
                                                      : report_pause_ms);
  self_->send(wiring_.watcher, atom::report_v, readable(std::move(report)));
}

source_report source_state::standing() const {
  source_report made;
  made.uid = order_.uid;
  made.name = order_.namespace_name + "/" + order_.name;
  made.kind = order_.kind;
  made.events = events_;
  made.failures = failures_;
  if (has_position_)
    made.standing = source_standing::running;
  for (const auto& x : lanes_) {
    if (!x.works && x.problem.message.empty() && has_position_)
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
  auto fails = [&made](const char* reason, const std::string& message) {
    made.standing = source_standing::failing;
    made.reason = reason;
    made.message = message;
  };
  if (!missing_sink_.empty())
    fails("SinkNotReady", missing_sink_);
  else if (send_failures_ >= sink_failures_max)
    fails("SinkFailed", sink_problem_);
  else if (keep_failures_ >= sink_failures_max)
    fails("PositionNotStored", keep_problem_);
  else if (refusals_ >= sink_failures_max)
    fails("SinkRefuses", sink_problem_);
  made.status = order_.plan->status;
  made.status["observedGeneration"] = order_.generation;
  if (!order_.dead_letter_uri.empty())
    made.status["deadLetterSinkUri"] = order_.dead_letter_uri;
  json::array attributes;
  for (const auto& [type, source] : order_.plan->attributes)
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
  if (dead_letters_ > 0)
    made["deadLettered"] = dead_letters_;
  if (duplicates_ > 0)
    made["duplicates"] = duplicates_;
  if (warnings_ > 0)
    made["warnings"] = warnings_;
  if (last_event_ms_ > 0)
    made["lastEvent"] = format_time(last_event_ms_);
  if (!last_error_.empty()) {
    made["lastError"] = last_error_;
    made["lastErrorTime"] = format_time(last_error_ms_);
  }
  json::object position;
  for (const auto& [key, value] : position_.marks()) {
    if (position.size() == shown_marks_max)
      break;
    position[key.empty() ? "reached" : key]
      = value.size() <= shown_mark_bytes_max
          ? value
          : value.substr(0, shown_mark_bytes_max) + "...";
  }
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
