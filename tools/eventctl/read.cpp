// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <cerrno>
#include <cstring>
#include <fstream>
#include <iostream>
#include <memory>
#include <utility>
#include <vector>

#include "actors/base/filter/dialects.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/read_account.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/read_selection.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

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
  if (!x.subject.empty())
    range.filter
      = actors::exact_condition("subject", x.subject)
        + (range.filter.empty() ? "" : " AND (" + range.filter + ')');
  if (auto ordered = tools::check_order(range.from, range.to); !ordered)
    return ordered.error();
  return range;
}

exit_code read_namespace(tools::event_stream& stream, const std::string& space,
                         const tools::event_range& range, const read_options& x,
                         event_printer& printer) {
  auto has_all = print_namespace(stream, space, range, printer);
  auto is_incomplete = printer.account.is_incomplete(x.since.empty());
  say_omissions(printer.account, is_incomplete ? "incomplete" : "note");
  if (!has_all)
    return tools::report(has_all.error());
  return x.is_strict && (is_incomplete || !*has_all) ? exit_code::partial
                                                     : exit_code::ok;
}

exit_code read(const globals& shared, const read_options& x) {
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto range = range_of(x);
  if (!range)
    return tools::report(range.error());
  auto channel = x.is_for_all ? tools::channel_name{}
                              : tools::find_channel(*server, x.channel,
                                                    shared.scope.lenient());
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
  if (x.is_for_all)
    return read_namespace(stream, shared.scope.ns(), *range, x, printer);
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
  command.add_option("CHANNEL", &x->channel, tools::log_name_help);
  command
    .add_option("--subject", &x->subject,
                "Print only the events with exactly this subject")
    .not_empty();
  command.when_parsed([x] {
    if (x->channel.empty() != x->is_for_all)
      tools::refuse_usage(x->is_for_all
                            ? "give either CHANNEL or --all-channels"
                            : "CHANNEL is required");
    if (x->is_for_all && x->subject.empty() && x->range.filter.empty())
      tools::refuse_usage("--all-channels needs --subject or --filter");
  });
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
                 "  eventctl read --all-channels --subject customer-4711\n"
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
  auto all = command.add_flag(
    "--all-channels", x->is_for_all,
    "Read all channels, Brokers and queues of the namespace");
  for (const auto* flag : {"--from", "--to", "--limit", "--last", "--wait",
                           "--follow", "--partition", "--position-file"})
    all.excludes(flag);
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
