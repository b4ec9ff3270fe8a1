// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <chrono>
#include <iostream>
#include <memory>
#include <string>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "runtime/config/node_address.hpp"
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

exit_code show(const globals& shared) {
  auto format = format_of(shared);
  if (format == output_format::name)
    return tools::report({ec::invalid_config, "-o name works only with get"});
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto answer = fetch(*server, cluster_path);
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
              << to_text(shard_rows(found), colors_of(shared));
  }
  std::cout.flush();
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
exit_code change(const globals& shared, const tools::http_request& request,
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
  return change(shared,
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
  auto node = runtime::parse_node_id(text);
  if (!node)
    return tools::report(node.error());
  auto id = std::to_string(*node);
  if (!yes && !confirmed(id)) {
    std::cerr << "\nnothing was changed; --yes removes without asking\n";
    return exit_code::usage;
  }
  return change(shared, {"DELETE", std::string{nodes_path} + '/' + id, {}, {}},
                id, {"removed", "removed", "removed"});
}

exit_code replace(const globals& shared, const std::string& text) {
  auto node = runtime::parse_node_id(text);
  if (!node)
    return tools::report(node.error());
  auto id = std::to_string(*node);
  return change(
    shared, {"POST", std::string{nodes_path} + '/' + id + "/replace", {}, {}},
    id,
    {"replaced", "is in its place: there is nothing to replace",
     "is in its place"});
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
  parent.runs([&shared] { return show(shared); });
}

} // namespace eventd::eventctl
