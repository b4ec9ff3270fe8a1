// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <iostream>
#include <memory>
#include <utility>
#include <vector>

#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/read_account.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/event_text.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/event_output.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

struct read_options {
  std::string channel;
  tools::event_range range;
  std::string since;
  std::string until;
  std::optional<int64_t> last;
  bool follow = false;
  bool is_strict = true;
  std::string position_file;
};

/// Prints the events of reads, and counts what these have left out.
class event_printer {
public:
  explicit event_printer(event_output& output) : output_(output) {}

  /// Prints the answer that was opened, and returns the number of its events.
  result<int64_t> print(tools::event_stream& stream,
                        const tools::stream_position& begun) {
    end_ = begun.end.value_or(0);
    for (int64_t events = 0;;) {
      auto lines = stream.next();
      if (!lines)
        return lines.error();
      if (lines->empty())
        return events;
      std::vector<std::string_view> page;
      while (!lines->empty()) {
        auto line = take_word(*lines, '\n');
        if (auto progress = runtime::search_progress::parse(line))
          note(*progress);
        else
          page.push_back(line);
      }
      EVENTD_TRY(output_.print(page));
      events += std::ssize(page);
    }
  }

  event_output& output() { return output_; }

  runtime::read_account account;

private:
  static constexpr std::chrono::seconds progress_interval{5};

  void note(const runtime::search_progress& progress) {
    account.add(progress.account);
    auto now = std::chrono::steady_clock::now();
    if (now < shown_at_ + progress_interval)
      return;
    shown_at_ = now;
    std::cerr << "searched up to offset " << progress.next << " of "
              << std::max(end_, progress.next) << '\n';
  }

  event_output& output_;
  uint64_t end_ = 0;
  std::chrono::steady_clock::time_point shown_at_
    = std::chrono::steady_clock::now();
};

/// Prints one partition after the other, up to where each ends now. Returns the
/// position in the last one.
result<tools::start_place> print_partitions(tools::event_stream& stream,
                                            const tools::channel_name& channel,
                                            tools::event_range range,
                                            uint32_t partitions,
                                            event_printer& printer) {
  if (range.wait_s.value_or(0) > 0 && partitions > 1)
    return failure{ec::invalid_request,
                   channel.text() + " has " + std::to_string(partitions)
                     + " partitions, and --wait works in one only: name it "
                       "with --partition, or use --follow"};
  auto spans = tools::find_spans(stream.client(), channel, range, partitions);
  if (!spans)
    return spans.error();
  tools::start_place position;
  for (size_t i = 0; i < spans->size() && range.limit != 0; ++i) {
    auto one = (*spans)[i].start_of(range);
    if (one.partition == tools::sealed_log || one.wait_s.value_or(0) == 0)
      one.to = std::to_string((*spans)[i].end);
    auto begun = stream.open(channel, one);
    auto events = begun ? printer.print(stream, *begun) : begun.error();
    if (!events)
      return events.error();
    printer.account.removed
      += std::max((*spans)[i].removed, begun->account.removed);
    if (range.limit)
      *range.limit -= *events;
    position
      = {begun->epoch, stream.client().final_field("Eventd-Next-Offset")};
  }
  return position;
}

/// Prints the answer that was opened. Returns the position after it.
result<tools::start_place> print_answer(tools::event_stream& stream,
                                        const tools::stream_position& begun,
                                        event_printer& printer) {
  printer.account = begun.account;
  EVENTD_TRY(printer.print(stream, begun));
  return tools::start_place{begun.epoch,
                            stream.client().final_field("Eventd-Next-Offset")};
}

/// Narrows the range to its last `count` matches, and returns its end.
result<uint64_t> keep_last(tools::event_stream& stream,
                           const tools::channel_name& channel,
                           tools::event_range& range, uint64_t count) {
  auto offset_at = [&](const std::string& place) -> result<uint64_t> {
    auto empty = range;
    empty.from = place;
    empty.to = "earliest";
    empty.wait_s = {};
    auto answer = EVENTD_TRY(
      stream.client().call({.target = channel.events_path() + empty.query()}));
    if (tools::partitions_after_move(answer) > 0)
      return failure{ec::invalid_request,
                     channel.text()
                       + " has moved, so --last needs --partition"};
    return parse_number(stream.client().final_field("Eventd-Next-Offset"))
      .value_or(0);
  };
  auto first = EVENTD_TRY(offset_at(range.from));
  auto end = EVENTD_TRY(offset_at("latest"));
  if (auto to = parse_number(range.to))
    end = std::min(end, *to);
  else if (!range.to.empty())
    end = EVENTD_TRY(offset_at(range.to));
  auto read = [&](std::optional<uint64_t> from,
                  uint64_t to) -> result<std::vector<uint64_t>> {
    auto part = range;
    part.from = from ? std::to_string(*from) : range.from;
    part.to = std::to_string(to);
    part.limit = part.wait_s = {};
    EVENTD_TRY(stream.open(channel, part));
    std::vector<uint64_t> offsets;
    for (std::string_view lines; !(lines = EVENTD_TRY(stream.next())).empty();)
      for (std::string event; !lines.empty(); event.clear())
        if (auto marks = tools::append_unmarked(event, take_word(lines, '\n'));
            marks && marks->offset)
          offsets.push_back(*marks->offset);
    return offsets;
  };
  if (auto from = EVENTD_TRY(tools::find_last(first, end, count, read)))
    range.from = std::to_string(*from);
  return end;
}

/// Prints what the options select, and returns the position after it. That is
/// empty with --follow.
result<tools::start_place> print_selection(tools::event_stream& stream,
                                           const tools::channel_name& channel,
                                           tools::event_range range,
                                           const read_options& x,
                                           event_printer& printer) {
  auto waits = x.follow || range.wait_s.value_or(0) > 0;
  if (x.last && !waits) {
    auto newest = range;
    newest.last = x.last;
    auto begun = stream.open(channel, newest);
    if (begun)
      return print_answer(stream, *begun, printer);
    // The server is older, or the number or the search is too large for it.
    if (begun.error() != ec::invalid_request && begun.error() != ec::timeout)
      return begun.error();
  }
  if (x.last) {
    auto end = keep_last(stream, channel, range, *x.last);
    if (!end) {
      auto why = end.error();
      why.detail += why.partitions > 1 ? ", with --partition" : "";
      return why;
    }
    if (!waits)
      range.to = std::to_string(*end);
    else if (!x.follow)
      range.limit = x.last;
  }
  if (x.follow) {
    EVENTD_TRY(follow_events(stream, channel, range, printer.output()));
    return tools::start_place{};
  }
  auto begun = stream.open(channel, range);
  // The position in an only partition is that of the whole channel.
  auto is_whole = begun && begun->moved_to == 1 && !begun->is_sealed;
  if (begun && (begun->moved_to == 0 || is_whole))
    return print_answer(stream, *begun, printer);
  auto partitions = begun ? begun->moved_to : begun.error().partitions;
  if (!begun && (range.partition || partitions == 0))
    return begun.error();
  if (!x.position_file.empty() && partitions > 1)
    return failure{ec::invalid_config,
                   "each partition of " + channel.text()
                     + " has its own position, so --position-file needs "
                       "--partition"};
  return print_partitions(stream, channel, range, partitions, printer);
}

/// Does nothing without a path.
result<void> write_position(const std::string& path, const std::string& text) {
  if (path.empty() || std::ofstream{path} << text << std::flush)
    return {};
  return failure{ec::io_error, path + ": " + std::strerror(errno)};
}

/// The range with its places as every server reads them.
result<tools::event_range> range_of(const read_options& x) {
  auto range = x.range;
  if (!x.since.empty()) {
    auto at = runtime::parse_since(x.since, runtime::wall_ms());
    if (!at)
      return failure{at.error().code, at.error().detail, "--since"};
    range.from = to_string(*at);
  } else if (!range.from.empty()) {
    auto start = tools::parse_start(range.from);
    if (!start)
      return start.error();
    range.epoch = start->epoch;
    range.from = start->from;
  }
  if (!range.to.empty() || !x.until.empty()) {
    auto to = x.until.empty()
                ? tools::parse_end(range.to)
                : tools::parse_ago("--until", x.until, runtime::wall_ms());
    if (!to)
      return to.error();
    range.to = *to;
  }
  auto sql = tools::filter_sql(range.filter);
  if (!sql)
    return sql.error();
  if (auto warning
      = runtime::warning_about_filter(std::exchange(range.filter, *sql));
      !warning.empty())
    std::cerr << "warning: " + tools::printable(warning) + '\n';
  if (auto ordered = tools::check_order(range.from, range.to); !ordered)
    return ordered.error();
  return range;
}

exit_code read(const globals& shared, const read_options& x) {
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto range = range_of(x);
  if (!range)
    return tools::report(range.error());
  auto channel
    = tools::find_channel(*server, x.channel, shared.scope.lenient());
  if (!channel)
    return tools::report(channel.error());
  tools::catch_interrupts();
  tools::event_stream stream{std::move(*server), true};
  if (shared.output == "name")
    std::cerr << "warning: -o name works only with get, so this is JSON\n";
  // Unlike other commands, it prints JSON on a terminal too.
  event_output output{shared.output.empty() ? output_format::json
                                            : format_of(shared)};
  event_printer printer{output};
  auto position = print_selection(stream, *channel, *range, x, printer);
  // A position vouches for a whole history, unless the user names its start.
  auto wants_remains = range->from == "earliest"
                       || (range->from.empty() && x.position_file.empty());
  auto is_incomplete = printer.account.is_incomplete(wants_remains);
  say_omissions(printer.account, is_incomplete ? "incomplete" : "note");
  if (!position)
    return tools::report(position.error());
  if (is_incomplete && x.is_strict) {
    if (!x.position_file.empty())
      std::cerr << "no position was written; --from earliest accepts a history "
                   "that has lost its start\n";
    return exit_code::partial;
  }
  auto done = write_position(x.position_file, start_text(*position) + '\n');
  return done ? exit_code::ok : tools::report(done.error());
}

/// Adds what `read` and `watch` have in common.
std::shared_ptr<read_options> add_reader(tools::command command,
                                         const globals& shared,
                                         const std::string& start) {
  auto x = std::make_shared<read_options>();
  command.add_option("CHANNEL", &x->channel, tools::log_name_help).required();
  command
    .add_option("--from", &x->range.from,
                "Where to start: earliest, latest, OFFSET, EPOCH:OFFSET "
                "or a time such as 2026-01-31T12:00:00Z; default: "
                  + start)
    .not_empty();
  command
    .add_option("--since", &x->since,
                "Start this long ago, such as 1h, or at this time")
    .not_empty()
    .excludes("--from");
  command
    .add_option("--filter", &x->range.filter,
                "Print only the events that match KEY=VALUE, or CloudEvents "
                "SQL such as \"type = 'x' AND subject LIKE 'y%'\"")
    .not_empty();
  tools::add_partition_flag(command, x->range.partition,
                            "Read only this partition; default: all");
  command.runs([&shared, x] { return read(shared, *x); });
  return x;
}

} // namespace

void add_read(tools::command app, const globals& shared) {
  auto command = app.add_subcommand(
    "read", "Print the events of a channel, one JSON object per line");
  command.footer("Examples:\n"
                 "  eventctl read orders --last 10 -o table\n"
                 "  eventctl read orders --since 1h --filter type=order.paid\n"
                 "  eventctl read default/orders --from 100 --limit 10\n"
                 "  eventctl read default/orders --from latest --follow");
  auto x = add_reader(command, shared, "earliest");
  command.add_option("--to", &x->range.to, "Stop before this OFFSET or time")
    .not_empty();
  command
    .add_option("--until", &x->until,
                "Stop this long ago, such as 10m, or at this time")
    .not_empty()
    .excludes("--to");
  command.add_option("--limit", &x->range.limit,
                     "Print at most this many events");
  command
    .add_option("--last", &x->last, "Print only the last N matching events")
    .between(1, INT64_MAX)
    .excludes("--limit");
  command
    .add_option("--wait", &x->range.wait_s,
                "Seconds to wait for new events at the end of the channel")
    .in_seconds();
  command
    .add_flag("-f,--follow", x->follow, "Keep running, and print new events")
    .excludes("--limit")
    .excludes("--to")
    .excludes("--until");
  tools::add_strict_flag(command, x->is_strict);
  command
    .add_option("--position-file", &x->position_file,
                "After a successful read, write its end to this file, as "
                "EPOCH:OFFSET for publish --if-unchanged-from, or for --from")
    .not_empty()
    .excludes("--follow");
}

void add_watch(tools::command app, const globals& shared) {
  auto command = app.add_subcommand(
    "watch", "Print the new events of a channel as they arrive");
  command.footer(
    "Examples:\n"
    "  eventctl watch default/orders\n"
    "  eventctl watch default/orders --filter \"type = 'order.placed'\"");
  auto x = add_reader(command, shared, "latest");
  x->follow = true;
  x->range.from = "latest";
}

} // namespace eventd::eventctl
