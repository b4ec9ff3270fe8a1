// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "actors/base/protocol/partition.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/read_account.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/words.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/retry.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/follow.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

struct read_options {
  std::string channel;
  tools::event_range range;
  std::string since;
  std::string until;
  bool follow = false;
};

void say_omissions(const runtime::read_account& account) {
  for (const auto& omission : account.omissions())
    std::cerr << "note: " + tools::printable(omission) + '\n';
}

/// Prints the events of reads, and at last what these have left out.
class event_printer {
public:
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
      while (!lines->empty()) {
        auto line = take_word(*lines, '\n');
        if (auto progress = runtime::search_progress::parse(line)) {
          note(*progress);
        } else {
          std::fwrite(line.data(), 1, line.size() + 1, stdout);
          ++events;
        }
      }
      if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0)
        return failure{ec::io_error,
                       std::string{"stdout: "} + std::strerror(errno)};
    }
  }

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

  uint64_t end_ = 0;
  std::chrono::steady_clock::time_point shown_at_
    = std::chrono::steady_clock::now();
};

/// Returns the range with its start in one partition.
tools::event_range in_partition(tools::event_range range, size_t partition,
                                const tools::partition_span& span) {
  range.partition = static_cast<int64_t>(partition);
  range.from = span.from();
  range.epoch = span.epoch;
  return range;
}

/// Prints one partition after the other, up to where each ends now.
result<void> print_partitions(tools::event_stream& stream,
                              const tools::channel_name& channel,
                              tools::event_range range, uint32_t partitions,
                              event_printer& printer) {
  if (range.wait_s.value_or(0) > 0)
    return failure{ec::invalid_request,
                   channel.text() + " has " + std::to_string(partitions)
                     + " partitions, and --wait works in one only: name it "
                       "with --partition, or use --follow"};
  auto spans = tools::find_spans(stream.client(), channel, range, partitions);
  if (!spans)
    return spans.error();
  for (size_t i = 0; i < spans->size() && range.limit != 0; ++i) {
    auto one = in_partition(range, i, (*spans)[i]);
    one.to = std::to_string((*spans)[i].end);
    auto begun = stream.open(channel, one);
    auto events = begun ? printer.print(stream, *begun) : begun.error();
    if (!events)
      return events.error();
    printer.account.removed
      += std::max((*spans)[i].removed, begun->account.removed);
    if (range.limit)
      *range.limit -= *events;
  }
  return {};
}

result<void> print_range(tools::event_stream& stream,
                         const tools::channel_name& channel,
                         const tools::event_range& range) {
  event_printer printer;
  result<void> done;
  if (auto begun = stream.open(channel, range)) {
    printer.account = begun->account;
    if (auto events = printer.print(stream, *begun); !events)
      done = events.error();
  } else if (!range.partition && begun.error().partitions > 0) {
    done = print_partitions(stream, channel, range, begun.error().partitions,
                            printer);
  } else {
    done = begun.error();
  }
  say_omissions(printer.account);
  return done;
}

/// Prints events as they come, also after a restart of the server. It asks for
/// server-sent events, because only those tell how far a filter has skipped.
/// It moves `range` on.
result<void> follow_one(tools::event_stream& stream,
                        const tools::channel_name& channel,
                        tools::event_range& range,
                        const std::atomic<bool>* stop = nullptr) {
  auto open = [&]() -> result<void> {
    auto begun = stream.open(channel, range, "text/event-stream");
    if (!begun)
      return begun.error();
    // Without an epoch it is all partitions in one stream, which would end when
    // more are added.
    if (!range.partition && begun->epoch.empty()) {
      tools::http_client other{stream.client().address(), {}};
      if (auto count = tools::count_partitions(other, channel); count > 0)
        return actors::needs_partition(count);
    }
    say_omissions(begun->account);
    // The connection may break before the first id arrives.
    if (range.from == "latest" && begun->end) {
      range.from = std::to_string(*begun->end);
      range.epoch = begun->epoch;
    }
    return {};
  };
  auto print = [&range](const sent_event& x) {
    if (auto id = runtime::parse_event_id(x.id)) {
      range.from = std::to_string(id->next);
      range.epoch = std::to_string(id->epoch);
    }
    if (auto progress = runtime::search_progress::parse(x.data))
      say_omissions(progress->account);
    else if (!x.data.empty())
      std::cout << x.data << '\n';
  };
  auto done = follow_stream(stream, {open, print, stop, stop != nullptr});
  if (done || range.epoch.empty() || !is_retryable(done.error()))
    return done;
  auto words = done.error().detail + "; go on with --from "
               + tools::start_text({range.epoch, range.from});
  if (range.partition)
    words += " --partition " + std::to_string(*range.partition);
  return failure{done.error().code, words};
}

/// Follows each partition on a thread of its own, also those that are added
/// later. The first failure ends them all.
result<void> follow_partitions(tools::http_client& server,
                               const tools::channel_name& channel,
                               std::vector<tools::event_range> ranges,
                               uint32_t partitions) {
  constexpr std::chrono::milliseconds tick{100};
  constexpr uint64_t ticks_between_counts = 50;
  std::atomic<bool> stop = false;
  result<void> outcome; // Written by the thread that sets `stop`.
  auto follow = [&](tools::event_range range) {
    tools::event_stream stream{
      tools::http_client{server.address(), {.stop = &stop}}, true};
    auto done = follow_one(stream, channel, range, &stop);
    if (!stop.exchange(true))
      outcome = done;
  };
  std::vector<std::thread> threads;
  for (uint64_t ticks = 1; !stop && tools::pause_for(tick); ++ticks) {
    if (ticks % ticks_between_counts == 0)
      partitions = tools::count_partitions(server, channel);
    while (ranges.size() < partitions)
      ranges.push_back(in_partition(ranges.front(), ranges.size(),
                                    {.is_from_earliest = true}));
    while (threads.size() < ranges.size())
      threads.emplace_back(follow, ranges[threads.size()]);
  }
  stop = true;
  for (auto& x : threads)
    x.join();
  return outcome;
}

result<void> follow_all(tools::event_stream& stream,
                        const tools::channel_name& channel,
                        tools::event_range range) {
  auto done = follow_one(stream, channel, range);
  auto partitions = done || range.partition ? 0 : done.error().partitions;
  if (partitions == 0)
    return done;
  std::vector<tools::event_range> ranges;
  if (range.epoch.empty()) {
    auto spans = tools::find_spans(stream.client(), channel, range, partitions);
    if (!spans)
      return spans.error();
    for (const auto& x : *spans) {
      say_omissions({x.is_from_earliest ? 0 : x.removed});
      ranges.push_back(in_partition(range, ranges.size(), x));
    }
  } else {
    // The channel had one partition when we began.
    range.partition = 0;
    ranges.push_back(range);
  }
  return follow_partitions(stream.client(), channel, std::move(ranges),
                           partitions);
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
  range.filter = *sql;
  if (auto warning = runtime::warning_about_filter(*sql); !warning.empty())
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
  auto done = x.follow ? follow_all(stream, *channel, std::move(*range))
                       : print_range(stream, *channel, *range);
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
    .add_option("--wait", &x->range.wait_s,
                "Seconds to wait for new events at the end of the channel")
    .in_seconds();
  command
    .add_flag("-f,--follow", x->follow, "Keep running, and print new events")
    .excludes("--limit")
    .excludes("--to")
    .excludes("--until");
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
