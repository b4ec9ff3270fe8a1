// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <string>

#include <boost/json/serialize.hpp>

#include "storage/model/try.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

result<boost::json::value> post_reclaim(tools::http_client& server,
                                        const std::string& query) {
  auto answer = EVENTD_TRY(server.call({.method = "POST",
                                        .target = "/v1/reclaim?" + query,
                                        .is_repeatable = true}));
  return parse_answer(answer.body);
}

/// Waits in short requests, because a balancer cuts a silent connection. Each
/// names the node, so any node can pass it on.
/// @param ticket empty: begins an erasure
result<void> reclaim_node(tools::http_client& server, const std::string& node,
                          std::string ticket) {
  for (;;) {
    auto answer = EVENTD_TRY(
      post_reclaim(server, "wait=5&node=" + node
                             + (ticket.empty() ? "" : "&ticket=" + ticket)));
    const auto* is_done = find_at(answer, {"done"});
    if (is_done == nullptr)
      return failure{ec::internal,
                     "the answer does not say whether it is done"};
    if (*is_done == boost::json::value(true))
      return {};
    ticket = text_at(answer, {"ticket"});
  }
}

/// Takes one node after the other, so that only one disk is busy at a time.
tools::exit_code reclaim_all(const globals& shared) {
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto first = post_reclaim(*server, "wait=0");
  if (!first)
    return tools::report(first.error());
  auto code = tools::exit_code::ok;
  auto has_succeeded = false;
  auto reclaim = [&](const std::string& node, const std::string& ticket) {
    if (auto done = reclaim_node(*server, node, ticket); !done) {
      code = tools::report(
        {done.error().code, "node/" + node
                              + " is not reclaimed: " + done.error().detail
                              + "; run this again when that is solved"});
      return;
    }
    has_succeeded = true;
    std::cout << "node/" << node << " reclaimed\n" << std::flush;
  };
  auto begun = text_at(*first, {"node"});
  reclaim(begun, text_at(*first, {"ticket"}));
  for (const auto& id : array_at(*first, {"nodes"}))
    if (auto node = boost::json::serialize(id); node != begun)
      reclaim(node, "");
  return has_succeeded && code != tools::exit_code::ok
           ? tools::exit_code::partial
           : code;
}

} // namespace

void add_reclaim(tools::command app, const globals& shared) {
  auto command = app.add_subcommand(
    "reclaim",
    "Erase expired and deleted data from the files of all nodes now");
  command.footer(
    "Exits with 6 if only some nodes finish. Example:\n  eventctl reclaim");
  command.runs([&shared] { return reclaim_all(shared); });
}

} // namespace eventd::eventctl
