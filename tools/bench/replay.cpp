// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/commands.hpp"

#include <memory>

#include "tools/bench/measurement.hpp"
#include "tools/bench/plan_flags.hpp"
#include "tools/bench/publisher.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/server_flags.hpp"

namespace eventd::bench {

namespace {

using tools::exit_code;

struct replay_flags {
  tools::server_flags server;
  std::string channel = "default/bench";
  tools::event_range range;
  int pid = 0;
};

exit_code measure(const replay_flags& x) {
  auto server = tools::choose_server(x.server);
  if (!server)
    return tools::report(server.error());
  auto channel = tools::parse_channel(x.channel);
  if (!channel)
    return tools::report(channel.error());
  tools::catch_interrupts();
  tools::client_options how;
  how.stop = &tools::interrupted();
  tools::event_stream stream{tools::http_client{server->address, how}};
  measurement out;
  out.name = "replay";
  out.server_begin = sample_process(x.pid);
  auto begin = steady_ns();
  auto begun = stream.open(*channel, x.range);
  if (!begun)
    return tools::report(begun.error());
  for (;;) {
    auto lines = stream.next();
    if (!lines)
      return tools::report(lines.error());
    if (lines->empty())
      break;
    out.bytes += lines->size();
    // `std::count` is slower, and runs on cores that the server shares.
    for (size_t at = 0; (at = lines->find('\n', at) + 1) != 0;)
      ++out.events;
  }
  out.seconds = static_cast<double>(steady_ns() - begin) / 1e9;
  out.server_end = sample_process(x.pid);
  print(out);
  return exit_code::ok;
}

} // namespace

void add_replay(tools::command app) {
  auto x = std::make_shared<replay_flags>();
  auto command = app.add_subcommand(
    "replay", "Measure reading a channel as NDJSON, which is thrown away");
  command.footer("Example:\n  eventd-bench replay --channel default/bench");
  tools::add_server_flags(command, x->server);
  command.add_option("--channel", &x->channel, "NAMESPACE/NAME").show_default();
  command.add_option("--from", &x->range.from, "First event");
  command.add_option("--to", &x->range.to, "End, exclusive");
  add_pid_flag(command, x->pid);
  command.runs([x] { return measure(*x); });
}

} // namespace eventd::bench
