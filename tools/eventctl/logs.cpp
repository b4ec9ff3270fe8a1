// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <iostream>
#include <memory>

#include "storage/model/try.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/eventctl/commands.hpp"

namespace eventd::eventctl {

namespace {

struct logs_options {
  std::string pod;
  std::optional<int64_t> last;
  bool follows = false;
  bool is_previous = false;
};

result<void> print_logs(const globals& shared, const logs_options& options) {
  auto pods
    = EVENTD_TRY(tools::parse_name(options.pod, shared.scope, {{"pods"}}));
  tools::client_options how;
  if (options.follows) // A program may be silent for a long time.
    how.answer_timeout = std::chrono::hours{24};
  auto server = EVENTD_TRY(client_of(shared, how));
  auto query = tools::query_of(
    {{"follow", options.follows ? "true" : ""},
     {"previous", options.is_previous ? "true" : ""},
     {"tailLines", options.last ? std::to_string(*options.last) : ""}});
  tools::event_stream stream{std::move(server)};
  EVENTD_TRY(
    tools::first_found(pods, [&](const tools::object_ref& pod) -> result<void> {
      EVENTD_TRY(
        stream.open({.target = "/api/v1/namespaces/" + pod.ns + "/pods/"
                               + pod.name + "/log" + query}));
      return {};
    }));
  while (std::cout) {
    auto lines = EVENTD_TRY(stream.next());
    if (lines.empty())
      break;
    std::cout << lines << std::flush;
  }
  return {};
}

} // namespace

void add_logs(tools::command app, const globals& shared) {
  auto options = std::make_shared<logs_options>();
  auto command = app.add_subcommand("logs", "Print the output of a Pod");
  command.footer("Examples:\n  eventctl get pods\n"
                 "  eventctl logs billing-00001-x7k2p --follow");
  command.add_option("POD", &options->pod, "[NAMESPACE/]NAME").required();
  command
    .add_option("--last,--tail", &options->last, "Print only the last N lines")
    .between(0, INT32_MAX);
  command.add_flag("-f,--follow", options->follows,
                   "Keep running, and print new lines");
  command.add_flag("--previous", options->is_previous,
                   "Print the output from before its last restart");
  command.runs([&shared, options] {
    auto done = print_logs(shared, *options);
    return done ? tools::exit_code::ok : tools::report(done.error());
  });
}

} // namespace eventd::eventctl
