// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/runner.hpp"

#include <chrono>
#include <cstdio>
#include <iostream>
#include <memory>
#include <thread>

#include <unistd.h>

#include "storage/model/calendar.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/event_text.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/replay/event_source.hpp"
#include "tools/replay/event_target.hpp"
#include "tools/replay/progress.hpp"
#include "tools/replay/resume_token.hpp"

namespace eventd::replay {

namespace {

using tools::exit_code;
using steady = std::chrono::steady_clock;

/// Between two resume tokens: what a crash of the tool makes it do again.
constexpr int64_t token_interval_ms = 3'000;
constexpr std::chrono::milliseconds sleep_slice{100};

/// One replay while it runs.
class replay_run {
public:
  explicit replay_run(const options& what)
    : options_(what), pacer_(what.speed), terminal_(isatty(STDERR_FILENO) != 0),
      clock_(terminal_) {}

  exit_code run() {
    if (auto prepared = prepare(); !prepared)
      return tools::report(prepared.error());
    auto outcome = replay_all();
    clear_line();
    if (can_save_ && (!outcome || target_->done().failures > 0))
      if (auto saved = save(); !saved)
        tools::report(saved.error());
    return conclude(outcome);
  }

private:
  result<void> prepare() {
    token_.source
      = options_.data_dir.empty() ? options_.server.name : options_.data_dir;
    token_.channel = options_.channel.text();
    token_.target = target_name(options_);
    token_.filter = options_.filter.text();
    auto from = options_.from;
    token_.to = options_.to;
    token_.epoch = options_.epoch;
    std::optional<uint64_t> output_bytes;
    auto token = options_.resume.empty() ? std::optional<resume_token>{}
                                         : load_token(options_.resume);
    if (!token)
      return token.error();
    if (*token) {
      if (auto matches = check_matches(**token, options_); !matches)
        return matches;
      token_ = **token;
      from = std::to_string(token_.next);
      output_bytes = token_.output_bytes;
      std::cerr << "resumes at offset " << token_.next;
      if (token_.partition)
        std::cerr << " of partition " << *token_.partition;
      std::cerr << '\n';
    }
    if (auto opened = begin(from, token->has_value()); !opened)
      return opened;
    auto target = make_target(options_, token_.done, output_bytes);
    if (!target)
      return target.error();
    target_ = std::move(*target);
    if (auto there = target_->check(); !there)
      return there;
    paced_since_ = start_ = steady::now();
    return {};
  }

  /// Opens the first partition to read, and counts what is to come.
  result<void> begin(const std::string& from, bool resumes) {
    if (!resumes)
      token_.partition = options_.partition;
    auto opened = open_source(token_.partition, from, token_.to, token_.epoch);
    auto partitions
      = opened || token_.partition ? 0 : opened.error().partitions;
    // Partitions that were added since the first start are not in its range.
    if (partitions > 0 && resumes)
      opened = open_source(0, from, token_.to, token_.epoch);
    else if (partitions > 0)
      opened = open_all(partitions);
    if (!opened)
      return opened.error();
    if (!opened->first || !opened->end || *opened->first > *opened->end
        || !options_.filter.takes_all())
      return {};
    auto total = *opened->end - *opened->first;
    for (auto i = next_partition(); i < token_.spans.size(); ++i)
      total += token_.spans[i].size();
    total_ = total;
    return {};
  }

  result<source_span> open_all(uint32_t partitions) {
    tools::http_client server{options_.server.address};
    auto spans = tools::find_spans(server, options_.channel,
                                   {options_.from, options_.to}, partitions);
    if (!spans)
      return spans.error();
    server.close();
    token_.spans = std::move(*spans);
    return open_partition(0);
  }

  size_t next_partition() const {
    return static_cast<size_t>(token_.partition.value_or(0)) + 1;
  }

  /// The token stays in the partition before, unless this one can be read.
  result<source_span> open_partition(size_t number) {
    const auto& span = token_.spans[number];
    auto partition = static_cast<int64_t>(number);
    auto to = std::to_string(span.end);
    auto opened = open_source(partition, span.from(), to, span.epoch);
    if (opened) {
      token_.partition = partition;
      token_.to = to;
    }
    return opened;
  }

  result<source_span> open_source(std::optional<int64_t> partition,
                                  const std::string& from,
                                  const std::string& to,
                                  const std::string& epoch) {
    if (options_.data_dir.empty()) {
      auto one = options_;
      one.partition = partition;
      source_ = make_online_source(one);
    } else {
      auto offline = make_offline_source(options_);
      if (!offline)
        return offline.error();
      source_ = std::move(*offline);
    }
    auto span = source_->open(from, to, epoch);
    if (!span)
      return span;
    token_.epoch = span->epoch;
    if (span->first)
      token_.next = *span->first;
    if (token_.to.empty() && span->end)
      token_.to = std::to_string(*span->end);
    return span;
  }

  result<void> replay_all() {
    for (;;) {
      auto outcome = replay_partition();
      // A token has room for open events of one partition only.
      auto settled = target_->settle();
      can_save_ = settled || options_.output.empty();
      if (!outcome || !settled)
        return outcome ? settled : outcome;
      if (target_->first_open())
        return failure{ec::unreachable,
                       "the target did not answer for the last events"};
      auto number = next_partition();
      if (number >= token_.spans.size())
        return {};
      skip(token_.next, token_.spans[number - 1].end);
      if (auto opened = open_partition(number); !opened)
        return opened.error();
      skip(token_.spans[number].first, token_.next);
      // Its events are as old as those of the partition before.
      pacer_ = pacer{options_.speed};
      paced_since_ = steady::now();
    }
  }

  /// The total counts offsets, until they turn out to have no event.
  void skip(uint64_t from, uint64_t to) {
    if (total_ && from < to)
      *total_ -= std::min(*total_, to - from);
  }

  result<void> replay_partition() {
    while (!tools::interrupted()) {
      auto page = source_->next_page();
      if (!page)
        return page.error();
      if (page->empty())
        return {};
      if (auto done = replay_page(*page); !done)
        return done;
      if (auto told = tell(); !told)
        return told;
    }
    return failure{ec::shutting_down, "interrupted"};
  }

  result<void> replay_page(std::string_view lines) {
    while (!lines.empty()) {
      auto line = lines.substr(0, lines.find('\n'));
      lines.remove_prefix(line.size() + 1);
      event_.clear();
      auto marks = tools::append_unmarked(event_, line);
      if (!marks)
        return marks.error();
      if (!pacer_.unpaced())
        if (auto waited = wait_for(*marks); !waited)
          return waited;
      auto taken = target_->take(event_, marks->offset.value_or(token_.next));
      if (!taken)
        return taken;
      ++taken_;
      if (marks->offset) {
        skip(token_.next, *marks->offset);
        token_.next = *marks->offset + 1;
      }
      // Only a slow target or a pace needs to be looked at between pages.
      if ((options_.output.empty() || !pacer_.unpaced()))
        if (auto told = tell(); !told || tools::interrupted())
          return told ? failure{ec::shutting_down, "interrupted"}
                      : told.error();
    }
    return {};
  }

  result<void> wait_for(const tools::server_marks& marks) {
    auto due
      = std::chrono::nanoseconds{pacer_.next_due_ns(parse_rfc3339(marks.time))};
    // What was taken before must not wait for the next event's hour.
    if (steady::now() - paced_since_ < due - sleep_slice)
      if (auto settled = target_->settle(); !settled)
        return settled;
    for (;;) {
      auto left = due - (steady::now() - paced_since_);
      if (left.count() <= 0)
        return {};
      if (tools::interrupted())
        return failure{ec::shutting_down, "interrupted"};
      std::this_thread::sleep_for(
        std::min<std::chrono::nanoseconds>(left, sleep_slice));
      if (auto told = tell(); !told)
        return told;
    }
  }

  int64_t elapsed_ms() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(steady::now()
                                                                 - start_)
      .count();
  }

  /// Progress for the user, and a token for the next start, when due.
  result<void> tell() {
    auto now_ms = elapsed_ms();
    if (clock_.due(now_ms)) {
      std::fputs(terminal_ ? "\r" : "", stderr);
      std::fputs(progress_line(progress(now_ms), terminal_).c_str(), stderr);
      std::fputs(terminal_ ? "\033[K" : "\n", stderr);
      drawn_ = terminal_;
    }
    if (options_.resume.empty() || now_ms < next_token_ms_)
      return {};
    next_token_ms_ = now_ms + token_interval_ms;
    if (auto settled = target_->settle(); !settled)
      return settled;
    return save();
  }

  progress_state progress(int64_t now_ms) const {
    auto& now = target_->done();
    auto failures = now.failures - token_.done.failures;
    auto unanswered = target_->unanswered();
    return {taken_ - failures - unanswered,
            now.bytes - token_.done.bytes,
            failures,
            total_,
            now_ms,
            unanswered};
  }

  result<void> save() {
    if (options_.resume.empty())
      return {};
    auto token = token_;
    token.next = next();
    token.done = target_->done();
    token.output_bytes = target_->output_bytes();
    return save_token(options_.resume, token);
  }

  void clear_line() {
    if (drawn_)
      std::fputs("\r\033[K", stderr);
  }

  exit_code conclude(const result<void>& outcome) {
    auto& all = target_->done();
    auto ms = elapsed_ms();
    auto rate = static_cast<double>(all.events - token_.done.events) * 1'000
                / static_cast<double>(std::max<int64_t>(ms, 1));
    std::cerr << "replayed " << all.events
              << (all.events == 1 ? " event, " : " events, ") << all.bytes
              << " bytes, " << all.failures + target_->unanswered()
              << " failures in " << static_cast<double>(ms) / 1'000 << " s ("
              << short_number(rate) << " events/s)\n";
    if (all.duplicates > 0)
      std::cerr
        << "dropped as duplicates: " << all.duplicates
        << "; the channel has already stored events with the same source and "
           "id, and drops them until its dedup window has passed\n";
    if (outcome && all.events + all.duplicates == 0
        && !options_.filter.takes_all())
      std::cerr << "an event also does not match if it lacks something that "
                   "the filter names, or a cast fails\n";
    auto losses = source_->losses();
    for (const auto& x : losses)
      std::cerr << "damage: " << x << '\n';
    if (!outcome) {
      std::cerr << "stopped before the end: "
                << tools::one_line(outcome.error()) << '\n'
                << how_to_resume() << '\n';
      return outcome.error() == ec::shutting_down
               ? exit_code::partial
               : tools::exit_code_of(outcome.error().code);
    }
    if (all.failures > 0)
      return exit_code::partial;
    // Nothing is left to resume; a token would make the next run do nothing.
    if (!options_.resume.empty())
      std::remove(options_.resume.c_str());
    return all.duplicates > 0 || !losses.empty() ? exit_code::partial
                                                 : exit_code::ok;
  }

  /// The first event that is not settled.
  uint64_t next() const { return target_->first_open().value_or(token_.next); }

  std::string how_to_resume() const {
    if (!options_.resume.empty())
      return "the same command goes on from " + options_.resume;
    auto at = std::to_string(next());
    auto words = "go on with --from "
                 + (token_.epoch.empty() ? at : token_.epoch + ":" + at);
    if (token_.partition)
      words += " --partition " + std::to_string(*token_.partition);
    if (next_partition() < token_.spans.size())
      words += ", and then with each later --partition up to "
               + std::to_string(token_.spans.size() - 1)
               + "; with --resume, one command does all of that";
    return words;
  }

  options options_;
  pacer pacer_;
  bool terminal_;
  progress_clock clock_;
  resume_token token_; ///< `done` stays what it was at the start.
  std::unique_ptr<event_source> source_;
  std::unique_ptr<event_target> target_;
  std::string event_; ///< The event in hand, without marks.
  std::optional<uint64_t> total_;
  uint64_t taken_ = 0;
  int64_t next_token_ms_ = token_interval_ms;
  bool drawn_ = false;
  /// If a file could not be written, the last token that was saved holds.
  bool can_save_ = true;
  steady::time_point start_;
  steady::time_point paced_since_;
};

} // namespace

exit_code run(const options& what) {
  tools::catch_interrupts();
  return replay_run{what}.run();
}

} // namespace eventd::replay
