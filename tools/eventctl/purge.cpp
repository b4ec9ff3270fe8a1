// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include <boost/json/serialize.hpp>

#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

result<void> purge_one(tools::http_client& server, const tools::object_ref& x) {
  // A second purge would drop the messages that have come since the first.
  auto answer = server.call(
    {.method = "POST", .target = x.path() + "/purge", .is_repeatable = false});
  if (!answer)
    return answer.error();
  auto parsed = parse_answer(answer->body);
  const auto* count = parsed ? find_at(*parsed, {"purged"}) : nullptr;
  if (count == nullptr)
    return failure{ec::internal, "the answer does not say what was purged"};
  auto number = boost::json::serialize(*count);
  std::cout << "queue.eventd.dev/" << x.name << " purged of " << number
            << (number == "1" ? " message\n" : " messages\n");
  return {};
}

tools::exit_code purge(const globals& shared, const std::string& name) {
  auto candidates
    = tools::parse_name(name, shared.scope, {.implied = {"queues"}});
  if (!candidates)
    return tools::report(candidates.error());
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto done = tools::first_found(
    *candidates, [&](const auto& x) { return purge_one(*server, x); });
  return done ? tools::exit_code::ok : tools::report(done.error());
}

} // namespace

void add_purge(tools::command app, const globals& shared) {
  auto name = std::make_shared<std::string>();
  auto command
    = app.add_subcommand("purge", "Drop all messages that wait in a queue");
  command.footer("Messages that a consumer holds stay. Example:\n"
                 "  eventctl purge shop/dead_letters");
  command.add_option("QUEUE", name.get(), "NAME, or NAMESPACE/NAME").required();
  command.runs([&shared, name] { return purge(shared, *name); });
}

} // namespace eventd::eventctl
