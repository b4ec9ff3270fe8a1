// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/problem.hpp"
#include "tools/eventctl/commands.hpp"

#include <chrono>
#include <iostream>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "runtime/base/config/node_address.hpp"
#include "tools/eventctl/cluster_table.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

constexpr auto cluster_path = "/v1/cluster";
constexpr auto nodes_path = "/v1/cluster/nodes";

/// A node that joins copies every shard first. The server gives up after 600 s
/// and says so; this is a little more.
constexpr std::chrono::seconds change_timeout{630};

/// Accepts "3", and "node/3" as these commands print it.
auto parse_node(const std::string& text) {
  return runtime::parse_node_id(text.substr(text.starts_with("node/") ? 5 : 0));
}

/// Describes a node that runs alone, and so has refused the route of a cluster.
result<json::value> lone_node(tools::http_client& server,
                              const failure& refusal) {
  auto version = fetch(server, "/version");
  if (!version || text_at(*version, {"eventd"}).empty())
    return refusal;
  json::object node{{"id", 1},
                    {"address", server.address().authority},
                    {"self", true},
                    {"version", text_at(*version, {"eventd"})}};
  // The node's warnings follow the first semicolon of its refusal.
  if (auto more = refusal.detail.find("; "); more != std::string::npos)
    node["warnings"].emplace_array().emplace_back(
      refusal.detail.substr(more + 2));
  json::object view{{"standalone", true}};
  view["nodes"].emplace_array().push_back(std::move(node));
  view["shards"].emplace_array();
  return json::value(std::move(view));
}

exit_code show(const globals& shared) {
  auto format = format_of(shared);
  if (format == output_format::name)
    return tools::report({ec::invalid_config, "-o name works only with get"});
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto answer = fetch(*server, cluster_path);
  if (!answer && answer.error() == ec::not_found)
    answer = lone_node(*server, answer.error());
  if (!answer)
    return tools::report(answer.error());
  auto& found = *answer;
  switch (format) {
  case output_format::json:
    std::cout << to_pretty_json(found);
    break;
  case output_format::yaml:
    std::cout << to_yaml(found);
    break;
  default:
    std::cout << to_text(node_rows(found), colors_of(shared)) << '\n'
              << (find_at(found, {"standalone"})
                    ? "This node runs alone, so it has the only copy of the "
                      "data.\n"
                    : to_text(shard_rows(found), colors_of(shared)));
  }
  std::cout.flush();
  for (const auto& node : array_at(found, {"nodes"}))
    for (const auto& warning : array_at(node, {"warnings"}))
      std::cerr << "warning: node " << text_at(node, {"id"}) << ": "
                << tools::printable(text_at(warning, {})) << '\n';
  return exit_code::ok;
}

/// What is said when a change is done.
struct endings {
  std::string done;    ///< Something was.
  std::string nothing; ///< There was nothing to do.
  std::string either;  ///< Nobody knows which.

  /// Older nodes do not say whether something had to be done, nor does one that
  /// handed the change to another on the way.
  const std::string& of(const std::string& answer) const {
    auto found = parse_answer(answer);
    const auto* changed = found ? find_at(*found, {"changed"}) : nullptr;
    if (changed == nullptr || !changed->is_bool())
      return either;
    return changed->get_bool() ? done : nothing;
  }
};

/// Sends one change and waits until it is done.
exit_code change_cluster(const globals& shared,
                         const tools::http_request& request,
                         const std::string& id, const endings& ends) {
  tools::client_options how;
  how.answer_timeout = change_timeout;
  auto server = client_of(shared, how);
  if (!server)
    return tools::report(server.error());
  auto answer = server->call(request);
  if (!answer)
    return tools::report(answer.error());
  std::cout << "node/" << id << ' ' << ends.of(answer->body) << std::endl;
  return exit_code::ok;
}

/// `text` is ID=HOST:PORT.
exit_code add(const globals& shared, const std::string& text) {
  auto equals = text.find('=');
  if (equals == text.npos)
    return tools::report({ec::invalid_config, '\'' + text
                                                + "' is not ID=HOST:PORT, as "
                                                  "in 4=127.0.0.4:7001"});
  auto node = runtime::parse_node_id(text.substr(0, equals));
  if (!node)
    return tools::report(node.error());
  auto address = runtime::parse_node_address(text.substr(equals + 1));
  if (!address)
    return tools::report(address.error());
  json::object body;
  body["id"] = *node;
  body["address"] = address->text();
  return change_cluster(shared,
                        {"POST",
                         nodes_path,
                         {{"Content-Type", "application/json"}},
                         json::serialize(body)},
                        std::to_string(*node), {"added", "added", "added"});
}

/// Whether the person means it. Without anybody to ask: no.
bool confirmed(const std::string& id) {
  std::cerr << "Node " << id
            << " will be removed from the cluster, with its copies of the "
               "data. Type yes to confirm: "
            << std::flush;
  std::string line;
  return std::getline(std::cin, line) && line == "yes";
}

exit_code remove(const globals& shared, const std::string& text, bool yes) {
  auto node = parse_node(text);
  if (!node)
    return tools::report(node.error());
  auto id = std::to_string(*node);
  if (!yes && !confirmed(id)) {
    std::cerr << "\nnothing was changed; --yes removes without asking\n";
    return exit_code::usage;
  }
  return change_cluster(shared,
                        {"DELETE", std::string{nodes_path} + '/' + id, {}, {}},
                        id, {"removed", "removed", "removed"});
}

exit_code replace(const globals& shared, const std::string& text) {
  auto node = parse_node(text);
  if (!node)
    return tools::report(node.error());
  auto id = std::to_string(*node);
  return change_cluster(
    shared, {"POST", std::string{nodes_path} + '/' + id + "/replace", {}, {}},
    id,
    {"replaced", "is in its place: there is nothing to replace",
     "is in its place"});
}

exit_code cordon(const globals& shared, const std::string& text, bool is_on) {
  auto node = parse_node(text);
  if (!node)
    return tools::report(node.error());
  auto id = std::to_string(*node);
  std::string done = is_on ? "cordoned" : "uncordoned";
  return change_cluster(
    shared,
    {.method = is_on ? "POST" : "DELETE",
     .target = std::string{nodes_path} + '/' + id + "/cordon",
     .is_repeatable = true},
    id, {done, "already " + done, done});
}

struct stop_question {
  std::string node;
  bool waits = false;
  int64_t timeout_s = 600;
};

/// @errors `ec::not_ready` if the cluster needs the node; those of `fetch`
result<void> check_stop(tools::http_client& server, const std::string& id) {
  auto view = fetch(server, cluster_path);
  if (!view)
    return view.error();
  for (const auto& node : array_at(*view, {"nodes"})) {
    if (text_at(node, {"id"}) != id)
      continue;
    const auto* is_safe = find_at(node, {"safeToStop"});
    if (is_safe == nullptr)
      return failure{ec::invalid_request,
                     "the node that has answered is too old "
                     "to tell; ask one that is upgraded"};
    if (*is_safe == json::value(true))
      return {};
    return failure{ec::not_ready, "node " + id + " is not safe to stop: "
                                    + text_at(node, {"neededBecause"})};
  }
  return failure{ec::not_found, "node " + id + " is not in the cluster"};
}

exit_code safe_to_stop(const globals& shared, const stop_question& asked) {
  using namespace std::chrono;
  auto node = parse_node(asked.node);
  if (!node)
    return tools::report(node.error());
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto end = steady_clock::now() + seconds{asked.waits ? asked.timeout_s : 0};
  for (std::string told;; std::this_thread::sleep_for(500ms)) {
    auto safe = check_stop(*server, std::to_string(*node));
    if (safe)
      break;
    const auto& why = safe.error();
    auto is_late = steady_clock::now() >= end;
    if (is_late && why == ec::not_ready) {
      std::cerr << why.detail << '\n';
      return exit_code::error;
    }
    if (is_late
        || (why != ec::not_ready
            && tools::exit_code_of(why.code) != exit_code::unreachable))
      return tools::report(why);
    if (std::exchange(told, why.detail) != why.detail)
      std::cerr << "waiting: " << told << '\n';
  }
  std::cout << "node/" << *node << " is safe to stop" << std::endl;
  return exit_code::ok;
}

void add_safe_to_stop(tools::command parent, const globals& shared) {
  auto asked = std::make_shared<stop_question>();
  auto command = parent.add_subcommand(
    "safe-to-stop", "Check that the cluster can go on without a node");
  command.footer("Exit codes: 0 it can, 1 it cannot. Example:\n"
                 "  eventctl cluster safe-to-stop 2 --wait");
  command.add_option("NODE", &asked->node, "The node's id").required();
  command.add_flag("--wait", asked->waits, "Wait until it is safe");
  command.add_option("--timeout", &asked->timeout_s, "Seconds to wait at most")
    .in_seconds()
    .between(0, 86'400)
    .show_default();
  command.runs([&shared, asked] { return safe_to_stop(shared, *asked); });
}

void add_cordon(tools::command parent, const globals& shared, bool is_on) {
  auto id = std::make_shared<std::string>();
  std::string name = is_on ? "cordon" : "uncordon";
  auto command = parent.add_subcommand(
    name, is_on ? "Keep the leads off a node; it still votes and serves clients"
                : "Let a cordoned node lead again");
  command.footer("Example:\n  eventctl cluster " + name + " 3");
  command.add_option("NODE", id.get(), "The node's id").required();
  command.runs([&shared, id, is_on] { return cordon(shared, *id, is_on); });
}

void add_add(tools::command parent, const globals& shared) {
  auto node = std::make_shared<std::string>();
  auto command = parent.add_subcommand(
    "add", "Add a node that was started empty, and wait until it has joined");
  command.footer(
    "Example, once node 4 was started empty, with the same --shards and the\n"
    "--peers of the others:\n  eventctl cluster add 4=127.0.0.4:7001");
  command
    .add_option("NODE", node.get(),
                "ID=HOST:PORT, where HOST:PORT is the node's --cluster-listen")
    .required();
  command.runs([&shared, node] { return add(shared, *node); });
}

void add_node_remove(tools::command parent, const globals& shared) {
  auto id = std::make_shared<std::string>();
  auto yes = std::make_shared<bool>(false);
  auto command
    = parent.add_subcommand("remove", "Remove a node from the cluster");
  command.footer(
    "If the node is still being added, this cancels that. Example:\n"
    "  eventctl cluster remove 4 --yes");
  command.add_option("ID", id.get(), "The node's id").required();
  command.add_flag("--yes", *yes, "Do not ask for confirmation");
  command.runs([&shared, id, yes] { return remove(shared, *id, *yes); });
}

void add_replace(tools::command parent, const globals& shared) {
  auto id = std::make_shared<std::string>();
  auto command = parent.add_subcommand(
    "replace",
    "Let a node rejoin after it has lost its data, and wait until it has");
  command.footer(
    "Example, once node 3 was started empty, with the same flags as before:\n"
    "  eventctl cluster replace 3");
  command.add_option("ID", id.get(), "The node's id").required();
  command.runs([&shared, id] { return replace(shared, *id); });
}

} // namespace

void add_cluster(tools::command app, const globals& shared) {
  auto parent = app.add_subcommand(
    "cluster", "Show the cluster's nodes and shards, or change its nodes");
  parent.footer("Examples:\n  eventctl cluster -o table\n"
                "  eventctl cluster add 4=127.0.0.4:7001\n"
                "  eventctl cluster remove 4 --yes");
  add_add(parent, shared);
  add_node_remove(parent, shared);
  add_replace(parent, shared);
  add_cordon(parent, shared, true);
  add_cordon(parent, shared, false);
  add_safe_to_stop(parent, shared);
  parent.runs([&shared] { return show(shared); });
}

} // namespace eventd::eventctl
