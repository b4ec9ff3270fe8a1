// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <iostream>
#include <memory>
#include <set>

#include <boost/json/serialize.hpp>

#include "runtime/base/net/clock.hpp"
#include "storage/model/try.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

struct audit_options {
  std::string since;
  bool is_for_refusals = false;
};

struct audit_lines {
  std::vector<boost::json::value> entries;
  std::set<std::string> nodes; ///< All that the cluster has.
  std::set<std::string> asked;
  std::vector<std::string> problems;
};

/// @param node empty: the one that answers
result<void> fetch_audit_of(tools::http_client& server, std::string path,
                            std::string node, audit_lines& all) {
  for (std::string after;;) {
    auto page = EVENTD_TRY(fetch(
      server,
      path + (node.empty() ? "" : "&node=" + node)
        + (after.empty() ? "" : "&after=" + tools::percent_encoded(after))));
    node = text_at(page, {"node"});
    all.asked.insert(node);
    for (const auto& other : array_at(page, {"nodes"}))
      all.nodes.insert(text_of(other));
    for (auto entry : array_at(page, {"entries"})) {
      entry.as_object()["node"] = page.at("node");
      all.entries.push_back(std::move(entry));
    }
    if (auto why = text_at(page, {"problem"}); !why.empty())
      all.problems.push_back("lines of node " + node + " are missing: " + why);
    if (after = text_at(page, {"next"}); after.empty())
      return {};
  }
}

result<audit_lines> fetch_audit(const globals& shared,
                                const audit_options& options) {
  auto server = EVENTD_TRY(client_of(shared));
  std::string path = options.is_for_refusals ? "/v1/audit?log=refusals"
                                             : "/v1/audit?log=changes";
  if (!options.since.empty()) {
    auto since = EVENTD_TRY(
      tools::parse_ago("--since", options.since, runtime::wall_ms()));
    path += "&since=" + tools::percent_encoded(since);
  }
  audit_lines all;
  EVENTD_TRY(fetch_audit_of(server, path, "", all));
  for (const auto& node : auto{all.nodes})
    if (!all.asked.contains(node))
      EVENTD_TRY(fetch_audit_of(server, path, node, all));
  for (const auto& entry : all.entries)
    if (auto node = text_at(entry, {"name"});
        text_at(entry, {"resource"}) == "nodes"
        && text_at(entry, {"verb"}) == "delete"
        && text_at(entry, {"subresource"}).empty()
        && text_at(entry, {"status"}).starts_with('2')
        && all.nodes.insert(node).second)
      all.problems.push_back("node " + node + " was removed at "
                             + text_at(entry, {"time"})
                             + ", so its lines are only in its own files");
  if (!shared.scope.flag.empty())
    std::erase_if(all.entries, [space = shared.scope.ns()](const auto& entry) {
      return text_at(entry, {"namespace"}) != space;
    });
  std::ranges::stable_sort(all.entries, {}, [](const auto& entry) {
    return text_at(entry, {"time"});
  });
  return all;
}

std::string audit_details(const boost::json::value& entry) {
  auto text = text_at(entry, {"reason"});
  auto shown = [](const boost::json::value* value) {
    return !value               ? "..."
           : value->is_null()   ? "none"
           : value->is_string() ? std::string{value->get_string()}
                                : boost::json::serialize(*value);
  };
  for (const auto& change : array_at(entry, {"changes"})) {
    const auto* was = change.as_object().if_contains("old");
    const auto* now = change.as_object().if_contains("new");
    text
      += (text.empty() ? "" : "; ") + text_at(change, {"field"})
         + (was || now ? ": " + shown(was) + " -> " + shown(now) : " changed");
  }
  return text;
}

table_row audit_row(const boost::json::value& entry) {
  std::string object;
  for (const auto* part : {"resource", "name", "subresource"})
    if (auto text = text_at(entry, {part}); !text.empty())
      object += (object.empty() ? "" : "/") + text;
  auto user = text_at(entry, {"user"});
  if (auto real = text_at(entry, {"impersonator"}); !real.empty())
    user = real + " as " + user;
  table_row row{text_at(entry, {"time"}),
                text_at(entry, {"node"}),
                user,
                text_at(entry, {"verb"}),
                text_at(entry, {"namespace"}),
                object.empty()
                  ? text_at(entry, {"path"}) + text_at(entry, {"target"})
                  : object,
                text_at(entry, {"status"}),
                audit_details(entry)};
  return row;
}

tools::exit_code run_audit(const globals& shared,
                           const audit_options& options) {
  auto all = fetch_audit(shared, options);
  if (!all)
    return tools::report(all.error());
  auto format = format_of(shared);
  std::vector<table_row> rows{{"TIME", "NODE", "USER", "VERB", "NAMESPACE",
                               "OBJECT", "STATUS", "DETAILS"}};
  for (const auto& entry : all->entries)
    if (format == output_format::json)
      std::cout << entry << '\n';
    else if (format == output_format::yaml)
      std::cout << "---\n" << to_yaml(entry);
    else
      rows.push_back(audit_row(entry));
  if (rows.size() > 1)
    std::cout << to_text(rows, /*colors=*/false);
  for (const auto& problem : all->problems)
    std::cerr << "incomplete: " << tools::printable(problem) << '\n';
  return all->problems.empty() ? tools::exit_code::ok
                               : tools::exit_code::partial;
}

} // namespace

void add_audit(tools::command app, const globals& shared) {
  auto options = std::make_shared<audit_options>();
  auto command
    = app.add_subcommand("audit", "Show who has changed what, on all nodes");
  command.footer("Exits with 6 if a node does not answer. Examples:\n"
                 "  eventctl audit --since 1d\n"
                 "  eventctl audit --refusals --since 10m -o json");
  command
    .add_option("--since", &options->since,
                "Start this long ago, such as 1d, or at this time")
    .not_empty();
  command.add_flag("--refusals", options->is_for_refusals,
                   "Show the refused requests instead of the changes");
  command.runs([&shared, options] { return run_audit(shared, *options); });
}

} // namespace eventd::eventctl
