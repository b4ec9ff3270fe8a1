// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/command.hpp"

#include <memory>

#include "runtime/base/net/clock.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/selection.hpp"
#include "tools/replay/options.hpp"
#include "tools/replay/progress.hpp"
#include "tools/replay/runner.hpp"
#include "tools/replay/through.hpp"

namespace eventd::replay {

namespace {

/// Each request at a time takes a thread and four file descriptors, of which a
/// shell allows 1 024.
constexpr int64_t parallel_max = 200;

constexpr auto examples = R"(Examples:
  replay orders
  replay orders --since 1h --filter type=order.paid --through billing
  replay orders --last 100 --sink http://127.0.0.1:9000/ --dry-run
  replay shop/orders --output orders.ndjson --resume orders.token
  replay orders --from 100 --to 200 --into copy
  replay orders --data-dir ./eventd-data

Exit codes: 0 all was delivered, 1 error, 2 usage, 3 not found, 4 refused,
5 unreachable, 6 interrupted, or some events were left out or not delivered.)";

/// An unset shell variable must not widen a replay.
void add_text(tools::command app, const char* name, std::string& value,
              const char* about) {
  app.add_option(name, &value, about).not_empty();
}

void add_selection_flags(tools::command app, raw_options& raw) {
  add_text(app, "CHANNEL", raw.channel,
           "Channel, Queue or Broker to read: [NAMESPACE/][KIND/]NAME; "
           "optional with --through");
  app.add_option("--channel", &raw.channel, "The same as CHANNEL")
    .not_empty()
    .excludes("CHANNEL");
  add_text(app, "--data-dir", raw.data_dir,
           "Read the data directory of a stopped node, instead of asking a "
           "server");
  add_text(app, "--since", raw.since,
           "Start this long ago, such as 1h, or at this time");
  add_text(app, "--from", raw.from,
           "First event: earliest (default, but not with --through), latest, "
           "OFFSET, EPOCH:OFFSET or a time such as 2026-01-31T12:00:00Z");
  add_text(app, "--to", raw.to,
           "Stop before this OFFSET or time; default: the end of the channel "
           "when the replay starts");
  add_text(app, "--until", raw.until,
           "Stop this long ago, such as 10m, or at this time");
  app.add_option("--last", &raw.last, "Replay only the last N matching events")
    .between(1, INT64_MAX);
  tools::add_partition_flag(app, raw.partition,
                            "Read only this partition; default: all");
  add_text(app, "--filter", raw.filter,
           "Replay only the events that match KEY=VALUE, or CloudEvents SQL "
           "such as \"type = 'order.paid' AND data.total > 100\"");
}

void add_target_flags(tools::command app, raw_options& raw) {
  add_text(app, "--through", raw.through,
           "Have the server redeliver the events through this Subscription or "
           "Trigger: [NAMESPACE/][KIND/]NAME");
  app.add_option("--sink", &raw.sink, "POST each event to this URL");
  app.add_option("--into", &raw.into,
                 "Publish to this channel of the same server");
  app.add_option("--output", &raw.output,
                 "Write NDJSON to this file; default: - for stdout");
  app.add_flag("--dry-run", raw.is_dry_run,
               "Count the events, and send or write nothing");
}

void add_sending_flags(tools::command app, raw_options& raw) {
  tools::add_strict_flag(app, raw.is_strict);
  add_text(app, "--speed", raw.speed,
           "How fast to send: max (default), original, a factor (2x, 0.5x) or "
           "a rate (1000/s)");
  app
    .add_option("--parallel", &raw.parallel,
                "Concurrent requests, which may arrive out of order; default: "
                "1, or that of the Subscription")
    .between(1, parallel_max);
  app
    .add_option("-H,--header", &raw.headers,
                "Add 'NAME: VALUE', or the lines of @FILE, to each request; "
                "repeatable")
    .one_at_a_time()
    .not_empty();
  add_text(app, "--max-wait", raw.max_wait,
           "Stop if the sink or the server is down for this long; default: "
           "15m");
  app.add_option("--resume", &raw.resume,
                 "Checkpoint file, kept until all events are delivered. If it "
                 "exists, resume from it");
}

void add_through_flags(tools::command app, raw_options& raw) {
  app.add_flag("--detach", raw.detaches,
               "Print the replay's name, and do not wait");
  app.add_flag("--list", raw.lists, "List the replays");
  add_text(app, "--follow", raw.follow,
           "Show the progress of this replay until it ends");
  add_text(app, "--cancel", raw.cancel, "Stop and remove this replay");
}

/// In eventctl and kubectl, --output takes a format.
void warn_of_format_as_file(const std::string& file) {
  for (const auto* format : {"json", "ndjson", "yaml", "table", "wide", "csv"})
    if (file == format)
      say("warning: --output takes a file, so this writes the file './" + file
          + "'; leave it out to print the events");
}

} // namespace

void add_replay(tools::command app) {
  auto raw = std::make_shared<raw_options>();
  app.footer(examples);
  tools::add_server_flags(app, raw->server);
  tools::add_namespace_flag(app, raw->scope);
  add_selection_flags(app.section("Which events"), *raw);
  add_target_flags(app.section("Where to"), *raw);
  add_sending_flags(app.section("How"), *raw);
  add_through_flags(app.section("With --through"), *raw);
  app.runs([app, raw] {
    // An empty value stays an error, because a shell variable may be unset.
    if (!app.has("--through") && !app.has("--sink") && !app.has("--into")
        && !app.has("--output") && !raw->is_dry_run)
      raw->output = "-";
    auto checked = check(*raw, runtime::wall_ms());
    if (!checked)
      return tools::report(checked.error());
    if (!checked->filter_warning.empty())
      say("warning: " + checked->filter_warning);
    warn_of_format_as_file(raw->output);
    tools::catch_interrupts();
    return raw->through.empty() ? run(*checked) : run_through(*checked);
  });
}

} // namespace eventd::replay
