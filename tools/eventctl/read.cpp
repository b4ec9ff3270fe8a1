// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <memory>
#include <utility>

#include "runtime/bus/read_query.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/eventctl/follow.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

struct read_options {
  std::string channel;
  tools::event_range range;
  bool follow = false;
};

/// Sends one request and prints its answer.
result<void> print_range(tools::event_stream& stream,
                         const tools::channel_name& channel,
                         const tools::event_range& range) {
  if (auto begun = stream.open(channel, range); !begun)
    return begun.error();
  for (;;) {
    auto lines = stream.next();
    if (!lines)
      return lines.error();
    if (lines->empty())
      return {};
    if (std::fwrite(lines->data(), 1, lines->size(), stdout) != lines->size()
        || std::fflush(stdout) != 0)
      return failure{ec::io_error,
                     std::string{"stdout: "} + std::strerror(errno)};
  }
}

/// Prints events as they come, also after a restart of the server. It asks for
/// server-sent events, because only those tell how far a filter has skipped.
result<void> follow_all(tools::event_stream& stream,
                        const tools::channel_name& channel,
                        tools::event_range range) {
  auto open = [&]() -> result<void> {
    auto begun = stream.open(channel, range, "text/event-stream");
    if (!begun)
      return begun.error();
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
    if (!x.data.empty())
      std::cout << x.data << '\n';
  };
  auto done = follow_stream(stream, {open, print});
  if (done || range.epoch.empty() || !is_retryable(done.error()))
    return done;
  return failure{done.error().code,
                 done.error().detail + "; go on with --from " + range.from};
}

/// The range with its places as every server reads them.
result<tools::event_range> range_of(const read_options& x) {
  auto range = x.range;
  for (auto [flag, place] :
       {std::pair{"--from", &range.from}, std::pair{"--to", &range.to}}) {
    if (place->empty())
      continue;
    auto read = tools::parse_place(flag, *place);
    if (!read)
      return read.error();
    *place = std::move(*read);
  }
  if (auto ordered = tools::check_order(range.from, range.to); !ordered)
    return ordered.error();
  return range;
}

exit_code read(const globals& shared, const read_options& x) {
  auto channel = tools::parse_channel(x.channel);
  if (!channel)
    return tools::report(channel.error());
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto range = range_of(x);
  if (!range)
    return tools::report(range.error());
  tools::catch_interrupts();
  tools::event_stream stream{std::move(*server)};
  auto done = x.follow ? follow_all(stream, *channel, std::move(*range))
                       : print_range(stream, *channel, *range);
  return done ? exit_code::ok : tools::report(done.error());
}

/// Adds what `read` and `watch` have in common.
std::shared_ptr<read_options> add_reader(tools::command command,
                                         const globals& shared) {
  auto x = std::make_shared<read_options>();
  command.add_option("CHANNEL", &x->channel, "NAMESPACE/NAME").required();
  command.add_option("--filter", &x->range.filter,
                     "Print only the events that match this CloudEvents SQL, "
                     "such as \"type = 'x' AND subject LIKE 'y%'\"");
  command.runs([&shared, x] { return read(shared, *x); });
  return x;
}

} // namespace

void add_read(tools::command app, const globals& shared) {
  auto command = app.add_subcommand(
    "read", "Print the events of a channel, one JSON object per line");
  command.footer("Examples:\n"
                 "  eventctl read default/orders --from 100 --limit 10\n"
                 "  eventctl read default/orders --from latest --follow");
  auto x = add_reader(command, shared);
  command.add_option("--from", &x->range.from,
                     "Where to start: earliest (default), latest, OFFSET or a "
                     "time such as 2026-01-31T12:00:00Z");
  command.add_option("--to", &x->range.to, "Stop before this OFFSET or time");
  command.add_option("--limit", &x->range.limit,
                     "Print at most this many events");
  command.add_option(
    "--wait", &x->range.wait_s,
    "Seconds to wait for new events at the end of the channel");
  command
    .add_flag("-f,--follow", x->follow, "Keep running, and print new events")
    .excludes("--limit")
    .excludes("--to");
}

void add_watch(tools::command app, const globals& shared) {
  auto command = app.add_subcommand(
    "watch", "Print the new events of a channel as they arrive");
  command.footer(
    "Examples:\n"
    "  eventctl watch default/orders\n"
    "  eventctl watch default/orders --filter \"type = 'order.placed'\"");
  auto x = add_reader(command, shared);
  x->follow = true;
  x->range.from = "latest";
  command.add_option("--from", &x->range.from,
                     "Where to start: latest (default), earliest, OFFSET or a "
                     "time such as 2026-01-31T12:00:00Z");
}

} // namespace eventd::eventctl
