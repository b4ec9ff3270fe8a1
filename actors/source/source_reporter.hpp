// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/status.hpp"
#include "actors/source/sink_health.hpp"
#include "actors/source/source_env.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

/// Keeps the statistics of a source, and rate-limits its reports and warnings.
class source_reporter {
public:
  /// The least time between two reports.
  static constexpr int64_t interval_ms = 1'000;
  /// How much of a mark or an id the status shows.
  static constexpr size_t shown_bytes_max = 512;

  source_reporter(source_env& env, const sink_health& sink,
                  std::function<source_report()> describe)
    : env_(env), sink_(sink), describe_(std::move(describe)) {}

  void count_events(uint64_t count) { events_ += count; }
  void count_duplicates(uint64_t count) { duplicates_ += count; }
  void count_refused() { ++refused_; }
  void count_dead_letter() { ++dead_letters_; }
  void note_event_time() { last_event_ms_ = env_.wall_ms(); }

  void warn(reader_warnings warnings) {
    if (warnings.count == 0)
      return;
    warnings_ += warnings.count;
    log_rarely(warnings.newest);
    record_errors(warnings.count, std::move(warnings.newest));
  }

  /// @param reason one of a few fixed words, or empty
  void count_refused_request(const std::string& reason,
                             const std::string& why) {
    if (!reason.empty())
      ++refused_requests_[reason];
    warn({1, "a request was refused: " + why});
  }

  /// Anybody can send such a request, so it leaves no error and no log line.
  void count_stranger(const std::string& reason) {
    ++refused_requests_[reason];
    report_soon();
  }

  void note_failure(std::string sentence) {
    if (sink_.has_failed() || sink_.refusals() > 0)
      log_sink_problem(sink_.problem());
    record_errors(1, std::move(sentence));
  }

  void note_private_error() { has_private_errors_ = true; }

  void log_sink_problem(const std::string& sentence) {
    log_rarely(has_private_errors_ ? "its sink fails, see eventctl describe"
                                   : sentence);
  }

  void log(const std::string& sentence) const {
    if (const auto& write = env_.wiring().warn)
      write(env_.order().kind + " " + name() + ": " + sentence);
  }

  /// A sender can cause a warning with each request, so few of them are logged.
  void log_rarely(const std::string& sentence) {
    constexpr int64_t log_interval_ms = 60'000;
    if (env_.now_ms() < next_log_ms_)
      return;
    next_log_ms_ = env_.now_ms() + log_interval_ms;
    log(sentence);
  }

  /// Reports at once, unless the last report is too recent.
  void report_soon() {
    // Somebody may be waiting for a new source to get ready.
    constexpr int64_t starting_interval_ms = 50;
    if (!env_.wiring().watcher || env_.is_stopping())
      return;
    is_pending_ = env_.now_ms() < next_report_ms_;
    if (is_pending_)
      return env_.wake_at(next_report_ms_);
    auto report = describe_();
    auto is_starting = report.standing == source_standing::starting;
    next_report_ms_
      = env_.now_ms() + (is_starting ? starting_interval_ms : interval_ms);
    env_.self()->send(env_.wiring().watcher, atom::report_v,
                      readable(std::move(report)));
  }

  int64_t due_ms() const {
    return is_pending_ ? next_report_ms_ : source_env::never;
  }

  /// Returns a report that does not say yet whether the source is healthy.
  source_report draft(const subscription_status& backlog,
                      const source_marks& marks) const {
    const auto& order = env_.order();
    source_report report;
    report.uid = order.uid;
    report.name = name();
    report.kind = order.kind;
    report.events = events_;
    report.failures = failures_;
    report.status = order.plan->status;
    report.status["observedGeneration"] = order.generation;
    if (!order.dead_letter_uri.empty())
      report.status["deadLetterSinkUri"] = order.dead_letter_uri;
    json::array attributes;
    for (const auto& [type, source] : order.plan->attributes)
      attributes.push_back(json::object{{"type", type}, {"source", source}});
    if (!attributes.empty())
      report.status["ceAttributes"] = std::move(attributes);
    add_backlog(report.statistics, backlog);
    add_counters(report.statistics);
    if (!marks.empty())
      report.statistics["position"] = abbreviate(marks);
    return report;
  }

private:
  std::string name() const {
    return env_.order().namespace_name + "/" + env_.order().name;
  }

  void record_errors(uint64_t count, std::string newest) {
    failures_ += count;
    last_error_ = std::move(newest);
    last_error_ms_ = env_.wall_ms();
    report_soon();
  }

  /// Adds those statistics of a subscription that a source has, too.
  static void add_backlog(json::object& out, subscription_status backlog) {
    json::object all;
    backlog.ready = true; // Otherwise its counts would be left out.
    add_figures(all, backlog);
    for (const auto* key : {"delivery", "pending", "retrying", "oldestWaiting"})
      if (const auto* value = object_at(all, "eventd").if_contains(key))
        out[key] = *value;
    if (auto* oldest = out.if_contains("oldestWaiting"))
      oldest->get_object().erase("offset");
  }

  void add_counters(json::object& out) const {
    out["events"] = events_;
    if (refused_ > 0)
      out["refused"] = refused_;
    for (const auto& [reason, count] : refused_requests_)
      ensure_object(out["refusedRequests"])[reason] = count;
    if (dead_letters_ > 0)
      out["deadLettered"] = dead_letters_;
    if (duplicates_ > 0)
      out["duplicates"] = duplicates_;
    if (warnings_ > 0)
      out["warnings"] = warnings_;
    if (last_event_ms_ > 0)
      out["lastEvent"] = format_time(last_event_ms_);
    if (!last_error_.empty()) {
      out["lastError"] = last_error_;
      out["lastErrorTime"] = format_time(last_error_ms_);
    }
  }

  static json::object abbreviate(const source_marks& marks) {
    constexpr size_t shown_marks_max = 20;
    json::object shown;
    for (const auto& [key, value] : marks) {
      if (shown.size() == shown_marks_max)
        break;
      shown[key.empty() ? "reached" : key]
        = value.size() <= shown_bytes_max
            ? value
            : value.substr(0, shown_bytes_max) + "...";
    }
    return shown;
  }

  source_env& env_;
  const sink_health& sink_;
  std::function<source_report()> describe_;
  bool is_pending_ = false; ///< A change has not been reported yet.
  int64_t next_report_ms_ = 0;
  int64_t next_log_ms_ = 0;
  bool has_private_errors_ = false;

  uint64_t events_ = 0;
  uint64_t refused_ = 0;
  uint64_t dead_letters_ = 0;
  uint64_t duplicates_ = 0;
  uint64_t failures_ = 0;
  uint64_t warnings_ = 0;
  int64_t last_event_ms_ = 0;                        ///< By the wall clock.
  std::map<std::string, uint64_t> refused_requests_; ///< By reason.
  std::string last_error_;
  int64_t last_error_ms_ = 0; ///< By the wall clock.
};

} // namespace eventd::actors
