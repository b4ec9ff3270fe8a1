// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/runner.hpp"

#include <chrono>
#include <cstdio>
#include <thread>
#include <utility>

#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/replay/conclusion.hpp"
#include "tools/replay/event_target.hpp"
#include "tools/replay/output_check.hpp"
#include "tools/replay/plan.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

namespace {

using tools::exit_code;
using steady = std::chrono::steady_clock;

/// After a crash of the tool, the events since the last token are sent again.
constexpr int64_t token_interval_ms = 3'000;
/// A token names each event that has failed. Past this, the replay stops.
constexpr size_t missing_events_max = 1'000'000;

/// One replay while it runs. A pass reads the rest of its range. The first
/// passes send the events that the token names as missing.
class replay_run {
public:
  explicit replay_run(plan& x)
    : plan_(x), typed_(x.what.typed), token_(x.token), source_(*x.source) {}

  exit_code run() {
    if (auto prepared = prepare(); !prepared)
      return tools::report(prepared.error());
    auto outcome = recall_ids();
    if (outcome)
      outcome = send_missing();
    if (outcome)
      outcome = send_the_rest();
    // On a full disk, the token can still tell how far the file has come.
    if (auto first = target_->first_open();
        first && !plan_.is_merged() && target_->drop_open())
      token_.next = *first;
    result<void> saved;
    if (!outcome || token_.done.failures + target_->done().failures > 0)
      saved = save(/*is_running=*/false);
    display_.clear();
    return conclude(plan_, *target_,
                    {outcome, saved, display_.elapsed_ms(), holes_});
  }

private:
  result<void> prepare() {
    if (plan_.what.filter.takes_all()) {
      const auto& span = plan_.span;
      auto total
        = token_.missing.size() + std::max(span.end, span.first) - span.first;
      for (const auto& [each, next] : token_.spans)
        total += std::max(each.end, next) - next;
      total_ = total;
    }
    // The first token fixes the range: a later "--since 1h" would be another.
    if (plan_.keeps_token()) {
      auto first = token_;
      first.is_running = true;
      EVENTD_TRY(save_token(typed_.resume, first));
    }
    auto so_far = token_.done;
    so_far.failures = 0;
    auto target = make_target(plan_.what, so_far,
                              plan_.resumes ? std::optional{token_.output_bytes}
                                            : std::nullopt,
                              [this] { return tell(); });
    if (!target && plan_.keeps_token() && !plan_.resumes)
      std::remove(typed_.resume.c_str());
    if (!target)
      return target.error();
    target_ = std::move(*target);
    return {};
  }

  /// Only a channel drops duplicates, and a file may be published to one.
  tools::repeat_marker* repeats() {
    const auto& sink = plan_.what.sink;
    return typed_.is_dry_run || (sink && !tools::may_be_eventd(sink->target))
             ? nullptr
             : &repeats_;
  }

  /// Opens the range, or what retention has left of it.
  result<source_span> open_remains(tools::event_range range) {
    auto opened = source_.open(range);
    if (opened || opened.error() != ec::offset_trimmed)
      return opened;
    range.from = "earliest";
    return source_.open(range);
  }

  /// A merged read opens its pieces itself.
  result<void> open_the_rest() {
    if (!plan_.is_merged())
      EVENTD_TRY(source_.open(token_.rest()));
    return {};
  }

  /// Reads what the earlier runs have sent, to know which ids are repeats.
  result<void> recall_ids() {
    auto sent = token_.sent();
    if (!plan_.resumes || !repeats() || !source_.is_exact() || sent.empty())
      return {};
    auto show = [this](const auto&) {
      if (display_.is_due())
        display_.show("reading the ids that were sent before");
      return result<void>{};
    };
    for (const auto& range : sent) {
      EVENTD_TRY(open_remains(range));
      EVENTD_TRY(for_each_event(source_, {show, show, repeats()}));
    }
    return open_the_rest();
  }

  result<void> send_missing() {
    if (token_.missing.empty())
      return {};
    for (const auto& range : token_.rests())
      EVENTD_TRY(send_missing_of(range));
    return open_the_rest();
  }

  result<void> send_missing_of(tools::event_range range) {
    auto& missing = token_.missing;
    auto log = range.partition.value_or(0);
    std::set<event_place> unseen{missing.lower_bound({log, 0}),
                                 missing.lower_bound({log + 1, 0})};
    if (unseen.empty())
      return {};
    range.from = std::to_string(unseen.begin()->second);
    range.to = std::to_string(unseen.rbegin()->second + 1);
    EVENTD_TRY(open_remains(range));
    log_ = {range.partition, range.epoch};
    auto visit = [&](const stored_event& x) {
      if (unseen.erase({log, x.offset}) == 0)
        return result<void>{};
      auto taken = send(x);
      if (taken)
        missing.erase({log, x.offset});
      return taken;
    };
    auto show = [this](const auto&) { return tell(); };
    EVENTD_TRY(pass(/*is_retry=*/true, [&] {
      return for_each_event(source_, {visit, show, repeats(), keeps_time()});
    }));
    for (const auto& gone : unseen)
      token_.done.failures += missing.erase(gone);
    return {};
  }

  result<void> send_the_rest() {
    auto* next = &token_.next; // In the log of the present line.
    auto visit = [&](const stored_event& x) {
      auto taken = send(x);
      if (taken)
        skip(std::exchange(*next, x.offset + 1), x.offset);
      return taken;
    };
    auto note = [&](const runtime::search_progress& progress) {
      token_.account.add(progress.account);
      *next = std::max(*next, progress.next);
      return tell();
    };
    event_visitor lines{visit, note, repeats(), keeps_time()};
    auto enter = [&](open_span& at) {
      if (std::exchange(next, &at.next) != &at.next)
        log_ = {at.span.partition, at.span.epoch};
    };
    auto skip_to = [&](uint64_t offset, bool is_removed) {
      skip(*next, offset);
      token_.account.removed += is_removed ? offset - *next : 0;
    };
    log_ = {token_.partition, token_.epoch};
    EVENTD_TRY(pass(/*is_retry=*/false, [&] {
      return plan_.is_merged()
               ? read_merged(source_, token_.spans, {enter, lines, skip_to})
               : for_each_event(source_, lines);
    }));
    auto end = parse_number(token_.to).value_or(token_.next);
    skip(std::exchange(token_.next, end), end);
    return {};
  }

  result<void> pass(bool is_retry, const std::function<result<void>()>& read) {
    add_missing(token_);
    target_->begin_pass(is_retry);
    pacer_ = pacer{typed_.is_dry_run ? speed{} : plan_.what.speed};
    paced_since_ = steady::now();
    pass_first_ = token_.next;
    auto outcome = read();
    auto finished = target_->finish();
    return outcome ? finished : outcome;
  }

  /// The total counts offsets, until they turn out to have no event.
  void skip(uint64_t from, uint64_t to) {
    if (total_ && from < to)
      *total_ -= std::min(*total_, to - from);
    holes_ += from < to ? to - from : 0;
  }

  /// A sink gets the events as a subscriber does. A copy outlives its log.
  bool keeps_time() const { return !plan_.what.sink; }

  result<void> send(stored_event x) {
    // A file takes events too fast to look at the clock for each.
    constexpr uint64_t events_per_look = 64;
    if (!pacer_.unpaced()) {
      EVENTD_TRY(wait_until_due(x));
    } else if (typed_.output.empty() || ++written_ % events_per_look == 0) {
      EVENTD_TRY(tell());
    }
    x.epoch = log_.epoch;
    x.log = log_.partition.value_or(0);
    if (x.log != tools::sealed_log)
      x.partition = log_.partition;
    return target_->take(x);
  }

  result<void> wait_until_due(const stored_event& x) {
    constexpr std::chrono::nanoseconds slice = std::chrono::milliseconds{100};
    std::chrono::nanoseconds due{pacer_.next_due_ns(parse_rfc3339(x.time))};
    auto left = [&] { return due - (steady::now() - paced_since_); };
    // Catching up after an outage would flood a sink that has just come back.
    if (left() < -std::chrono::seconds{1})
      paced_since_ -= left();
    // Earlier events must not stay in a buffer during a long pause.
    auto ok = left() > slice ? target_->sync() : tell();
    while (ok && left().count() > 0) {
      std::this_thread::sleep_for(std::min(left(), slice));
      ok = tools::interrupted() ? interruption() : tell();
    }
    return ok;
  }

  double searched_part() const {
    double done = 0;
    double all = 0;
    for (const auto& [span, next] : token_.spans) {
      done += static_cast<double>(std::max(next, span.first) - span.first);
      all += static_cast<double>(span.size());
    }
    if (all > 0)
      return done / all;
    auto end = parse_number(token_.to).value_or(0);
    return token_.next >= end ? 1
                              : static_cast<double>(token_.next - pass_first_)
                                  / static_cast<double>(end - pass_first_);
  }

  /// Shows the progress, and saves the token, if they are due.
  result<void> tell() {
    auto now_ms = display_.elapsed_ms();
    if (display_.is_due()) {
      auto now = target_->done();
      const auto& before = token_.done;
      display_.show(progress_line(
        {now.events + now.duplicates - before.events - before.duplicates,
         now.bytes - before.bytes, now.failures, total_, now_ms,
         searched_part()},
        has_terminal()));
    }
    if (!plan_.keeps_token() || now_ms < next_token_ms_)
      return {};
    next_token_ms_ = now_ms + token_interval_ms;
    if (target_->done().failures > missing_events_max)
      return failure{ec::handler_error, "too many events have failed"};
    return save(/*is_running=*/true);
  }

  void add_missing(resume_token& token) const {
    for (auto place : target_->missing())
      token.missing.insert(place);
  }

  result<void> save(bool is_running) {
    if (!plan_.keeps_token())
      return {};
    EVENTD_TRY(target_->sync());
    auto token = token_;
    token.done = target_->done();
    token.done.failures = token_.done.failures;
    token.output_bytes = target_->output_bytes();
    token.output_checksum = output_checksum(typed_, token.output_bytes);
    token.is_running = is_running;
    add_missing(token);
    return save_token(typed_.resume, token);
  }

  const plan& plan_;
  const raw_options& typed_;
  /// Its events and bytes stay as at the start, and it lacks the missing events
  /// of this pass. `save` gets these from the target.
  resume_token& token_;
  event_source& source_;
  std::unique_ptr<event_target> target_;
  /// The log that the present event comes from.
  struct {
    std::optional<int64_t> partition;
    std::string epoch;
  } log_;
  uint64_t pass_first_ = 0;
  tools::repeat_marker repeats_;
  pacer pacer_{speed{}};
  steady::time_point paced_since_;
  progress_display display_;
  std::optional<uint64_t> total_;
  uint64_t written_ = 0;
  uint64_t holes_ = 0; ///< Offsets of its range that had no event.
  int64_t next_token_ms_ = token_interval_ms;
};

} // namespace

exit_code run(const options& what) {
  auto planned = make_plan(what);
  return planned ? replay_run{*planned}.run() : tools::report(planned.error());
}

} // namespace eventd::replay
