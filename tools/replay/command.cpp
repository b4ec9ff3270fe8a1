// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/command.hpp"

#include <memory>

#include "tools/client/partitions.hpp"
#include "tools/replay/options.hpp"
#include "tools/replay/runner.hpp"

namespace eventd::replay {

namespace {

constexpr auto examples = R"(Examples:
  replay --channel default/orders --output orders.ndjson --resume orders.token
  replay --channel default/orders --from 2026-01-31T12:00:00Z --speed 10x \
         --sink http://127.0.0.1:9000/
  replay --channel default/orders --from 100 --to 200 --into default/copy
  replay --data-dir ./eventd-data --channel default/orders --output -

Exit codes: 0 all was delivered, 1 error, 2 usage, 3 not found, 4 refused,
5 unreachable, 6 interrupted or some events were not delivered.)";

} // namespace

void add_replay(tools::command app) {
  auto raw = std::make_shared<raw_options>();
  app.footer(examples);
  tools::add_server_flags(app, raw->server);
  app.add_option(
    "--data-dir", &raw->data_dir,
    "Read the data directory of a stopped node, instead of asking a server");
  app.add_option("--channel", &raw->channel, "Channel to read: NAMESPACE/NAME")
    .required();
  app.add_option("--from", &raw->from,
                 "First event: earliest (default), latest, OFFSET, "
                 "EPOCH:OFFSET or a time such as 2026-01-31T12:00:00Z");
  app.add_option("--to", &raw->to,
                 "Stop before this OFFSET or time; default: the end of the "
                 "channel when the replay starts");
  tools::add_partition_flag(
    app, raw->partition,
    "Read only this partition; default: all, one after the other");
  app.add_option("--filter", &raw->filter,
                 "Replay only the events that match this CloudEvents SQL, such "
                 "as \"type = 'order.paid' AND data.total > 100\"");
  app
    .add_option(
      "--speed", &raw->speed,
      "How fast to send: max, original, a factor (2x, 0.5x) or a rate (1000/s)")
    .show_default();
  app.add_option("--sink", &raw->sink, "POST each event to this URL");
  app.add_option("--into", &raw->into,
                 "Publish to this channel of the same server");
  app.add_option("--output", &raw->output,
                 "Write NDJSON to this file, - for stdout");
  app.add_option("--resume", &raw->resume,
                 "Keep the progress in this file until the replay is complete. "
                 "If the file exists, continue from there");
  app.runs([raw] {
    auto checked = check(*raw);
    if (!checked)
      return tools::report(checked.error());
    return run(*checked);
  });
}

} // namespace eventd::replay
