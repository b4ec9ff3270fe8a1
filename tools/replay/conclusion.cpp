// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/conclusion.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <sstream>
#include <utility>

#include <sys/stat.h>
#include <unistd.h>

#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

namespace {

using tools::exit_code;

bool is_stdout(mode_t type) {
  struct stat out{};
  return ::fstat(STDOUT_FILENO, &out) == 0 && (out.st_mode & S_IFMT) == type;
}

class conclusion {
public:
  conclusion(const plan& x, const event_target& target, const run_end& end)
    : plan_(x), typed_(x.what.typed), token_(x.token), source_(*x.source),
      target_(target), end_(end) {}

  exit_code tell() {
    const auto& outcome = end_.outcome;
    auto all = target_.done();
    if (!end_.saved
        && (outcome || outcome.error().detail != end_.saved.error().detail))
      tools::report(end_.saved.error());
    // A reader such as `head` has had enough.
    if (!outcome && outcome.error().reason == "BrokenPipe"
        && !plan_.keeps_token())
      return tools::exit_code_of(outcome.error());
    if (!typed_.is_dry_run)
      summarize(all);
    else if (outcome)
      std::cout << "would replay "
                << events_text(all.events - token_.done.events) << '\n';
    auto losses = source_.losses();
    for (const auto& x : losses)
      say("damage: " + x);
    if (!outcome) {
      say_omissions(token_.account, wants_remains());
      return report_stop(outcome.error());
    }
    say_where_copy_ends();
    add_notes(all);
    auto is_incomplete = say_what_is_left_out();
    if (failures() > 0)
      return exit_code::partial;
    // Nothing is left to resume; the next run must not find a token.
    if (plan_.keeps_token() && std::remove(typed_.resume.c_str()) != 0
        && errno != ENOENT)
      say("warning: cannot remove " + typed_.resume + ": "
          + std::strerror(errno)
          + "; remove it yourself, or the same command repeats events");
    return all.duplicates > 0 || !losses.empty()
               || (is_incomplete && typed_.is_strict)
             ? exit_code::partial
             : exit_code::ok;
  }

private:
  uint64_t failures() const {
    return token_.done.failures + target_.done().failures;
  }

  void summarize(const counters& all) const {
    auto seconds = std::max(static_cast<double>(end_.elapsed_ms), 1.0) / 1'000;
    auto rate = static_cast<double>(all.events - token_.done.events) / seconds;
    std::ostringstream text;
    text << "replayed " << events_text(all.events) << ", " << all.bytes
         << " bytes, " << failures() << " failures in " << seconds << " s ("
         << short_number(rate) << " events/s)";
    say(text.str());
    if (writes_to_stdout() && token_.done.events > 0 && !token_.is_running)
      say("note: earlier runs wrote the first "
          + events_text(token_.done.events) + ", and this one only the rest");
    if (all.duplicates > 0)
      say("dropped as duplicates: " + std::to_string(all.duplicates)
          + "; the channel has already stored events with the same source and "
            "id, and drops them until its dedup window has passed");
    if (token_.done.failures > 0)
      say("earlier failures that cannot be sent again: "
          + std::to_string(token_.done.failures)
          + "; the events are gone, or an older replay wrote the token; "
          + how_to_start_over(typed_));
  }

  /// A copy of a busy channel is out of date at once, so it names its end.
  void say_where_copy_ends() {
    auto is_bounded = token_.bounds.find("--to ") != std::string::npos
                      || token_.bounds.find("--until ") != std::string::npos;
    if (!plan_.what.into || typed_.is_dry_run || is_bounded)
      return;
    for (auto rest : token_.rests()) {
      if (rest.partition == tools::sealed_log)
        continue;
      auto end = std::exchange(rest.to, {});
      rest.from = "latest";
      auto now = source_.open(rest);
      auto partition = rest.partition
                         ? " --partition " + std::to_string(*rest.partition)
                         : "";
      auto text = "the copy ends at offset " + end;
      if (rest.partition)
        text += " of partition " + std::to_string(*rest.partition);
      if (auto copied = parse_number(end).value_or(0); now && now->end > copied)
        text += "; " + events_text(now->end - copied)
                + " came meanwhile, which begin at --from "
                + tools::start_text({rest.epoch, end}) + partition;
      else if (!now)
        text += "; newer events may have come: " + now.error().detail;
      say(text);
    }
  }

  /// Explains what may surprise in a replay that has reached its end.
  void add_notes(const counters& all) {
    if (all == counters{} && !plan_.what.filter.takes_all()
        && !token_.account.has_filter_failed())
      say("an event also does not match if it lacks something that the filter "
          "names");
    // Without a filter, an engine or damage, only an erase leaves a hole.
    if (end_.holes > 0 && plan_.what.filter.takes_all() && !token_.partition
        && !plan_.is_merged() && source_.losses().empty())
      say("note: the range had " + events_text(end_.holes)
          + " that were erased");
    if (auto count = source_.count_scheduled(); count > 0)
      say("note: the replay leaves out " + events_text(count)
          + " still delayed; see: eventctl scheduled list " + token_.channel);
    if (plan_.what.into && plan_.what.channel.name.starts_with("queues/"))
      say("note: a replay copies, and removes nothing from the queue; to move "
          "messages, see: eventctl messages move --help");
    if (all.failures > 0)
      say(plan_.keeps_token()
            ? "the same command sends only the failed events again"
            : "with --resume FILE, a second run sends only the "
              "events that have failed");
  }

  /// A second run need not repeat the flags of the first.
  bool wants_remains() const {
    const auto& bounds = token_.bounds;
    return bounds.starts_with("--from earliest")
           || !(bounds.contains("--from ") || bounds.contains("--since "));
  }

  /// Returns whether the replay lacks, or may lack, events of its range.
  bool say_what_is_left_out() const {
    auto is_short = parse_number(plan_.what.to) > parse_number(token_.to)
                    && !plan_.is_merged();
    if (is_short)
      say("incomplete: the channel ends at offset " + token_.to
          + ", before --to");
    auto is_unknown = !source_.is_exact();
    if (is_unknown)
      say(server_cannot_tell);
    auto engine = source_.moved_to();
    if (!engine.empty())
      say(
        "incomplete: these are only the events from before the channel's move; "
        "the later ones are in "
        + engine + ", so read them with --server");
    auto may_lack = !wants_remains() || !plan_.what.filter.takes_all();
    return say_omissions(token_.account, wants_remains()) || is_short
           || (is_unknown && may_lack) || !engine.empty();
  }

  exit_code report_stop(const failure& why) const {
    auto is_partial = why == ec::shutting_down || why == ec::handler_error;
    say("stopped before the end: "
        + (is_partial || why.reason == "SinkFailed" ? why.detail
                                                    : tools::one_line(why)));
    if (!typed_.is_dry_run)
      say(what_next(why));
    if (writes_to_stdout() && is_stdout(S_IFIFO))
      say("warning: what went into the pipe counts as written; if its reader "
          "has lost events, start over, preferably with --output FILE");
    if (why.reason == "OutageTooLong" && plan_.what.sink
        && target_.first_open())
      say(std::string{"if the sink fails on that event only, skip it with "}
          + (plan_.keeps_token() ? "--max-wait 10s"
                                 : "the next offset in --from"));
    return is_partial ? exit_code::partial : tools::exit_code_of(why);
  }

  /// A replay cannot continue where its events are gone.
  std::string what_next(const failure& why) const {
    // A proxy may answer 404 too, while the server is away.
    if (why == ec::not_found && !plan_.what.sink && !plan_.what.into)
      return "if the channel was deleted, the remaining events are gone; "
             "otherwise "
             + how_to_resume();
    if (why == ec::epoch_mismatch)
      return "the channel now has another log, so this replay cannot continue"
             + (plan_.is_merged()
                  ? ""
                  : " at offset " + std::to_string(next_offset()));
    return why == ec::offset_trimmed ? after_retention(plan_, next_offset())
                                     : how_to_resume();
  }

  uint64_t next_offset() const {
    return target_.first_open().value_or(token_.next);
  }

  bool writes_to_stdout() const { return typed_.output == "-"; }

  std::string how_to_use_token() const {
    auto words = "the same command continues from " + typed_.resume;
    // A file of --output is cut back to what the token knows.
    if (!end_.saved && !typed_.writes_a_file())
      words += ", which is out of date, so it repeats some events";
    if (writes_to_stdout() && is_stdout(S_IFREG))
      words += "; append with >>, because > would empty the file";
    return words;
  }

  std::string how_to_resume() const {
    if (plan_.keeps_token())
      return how_to_use_token();
    if (plan_.is_merged())
      return "each partition has stopped at its own offset; with --resume "
             "FILE, a replay can continue from there"
             + with_another_file(typed_);
    auto words
      = "continue with --from "
        + tools::start_text({token_.epoch, std::to_string(next_offset())});
    if (token_.partition)
      words += " --partition " + tools::partition_word(*token_.partition);
    words += " --to " + token_.to + in_place_of_bounds(typed_);
    if (failures() > 0)
      words += " (this omits the events that failed before that offset)";
    if (!typed_.into.empty())
      words += " (if the log has an id twice, only --resume copies both across "
               "a stop)";
    return words + with_another_file(typed_);
  }

  const plan& plan_;
  const raw_options& typed_;
  const resume_token& token_;
  event_source& source_;
  const event_target& target_;
  const run_end& end_;
};

} // namespace

exit_code conclude(const plan& x, const event_target& target,
                   const run_end& end) {
  return conclusion{x, target, end}.tell();
}

} // namespace eventd::replay
