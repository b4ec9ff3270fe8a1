// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/net/clock.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/description.hpp"
#include "tools/eventctl/discovery.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/listing.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/tally.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

/// The Events that tell of an object. Null: the server keeps none.
result<json::value> events_of(discovery& kinds, tools::http_client& server,
                              const json::value& object) {
  auto event = kinds.find_manifest("v1", "Event");
  if (!event)
    return event.error() == ec::not_found ? result<json::value>{nullptr}
                                          : event.error();
  std::string fields;
  for (auto& [field, value] : std::vector<std::pair<std::string, std::string>>{
         {"name", text_at(object, {"metadata", "name"})},
         {"namespace", text_at(object, {"metadata", "namespace"})},
         {"kind", text_at(object, {"kind"})},
         {"uid", text_at(object, {"metadata", "uid"})}})
    if (!value.empty())
      fields += (fields.empty() ? "" : ",") + ("involvedObject." + field) + "="
                + value;
  auto ns = text_at(object, {"metadata", "namespace"});
  return fetch_all(server, {.kind = *event, .ns = ns, .fields = fields});
}

/// Returns a table of the first failures of a subscription or source.
/// Its status lacks the subscriber's answers, because they may quote events.
std::string failures_of(tools::http_client& server, const kind& of,
                        const json::value& object) {
  auto path = "/v1/namespaces/" + text_at(object, {"metadata", "namespace"})
              + '/' + of.plural + '/' + text_at(object, {"metadata", "name"})
              + "/failed?limit=3";
  // Only the kinds that list their failures have this field.
  if (!find_at(object, {"status", "eventd", "failed"}))
    return {};
  std::vector<table_row> rows{{"  OFFSET", "ID", "STATE", "ERROR", "ANSWER"}};
  for (auto [state, query] :
       {std::pair{"retrying", "&state=waiting"}, std::pair{"failed", ""}}) {
    auto count = text_at(object, {"status", "eventd", state});
    if (count.empty() || count == "0")
      continue;
    auto list = fetch(server, path + query);
    if (!list) {
      std::cerr << "warning: its failures cannot be read: "
                << tools::one_line(list.error()) << '\n';
      break;
    }
    for (const auto& x : array_at(*list, {"items"}))
      rows.push_back({"  " + text_at(x, {"offset"}), text_at(x, {"id"}), state,
                      text_at(x, {"error"}), text_at(x, {"answer"})});
  }
  return rows.size() == 1 ? "" : "Oldest failures:\n" + to_text(rows, false);
}

exit_code describe(const globals& shared,
                   const std::vector<std::string>& words) {
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  discovery kinds{*server};
  auto targets = kinds.targets(words, shared.scope);
  if (!targets)
    return tools::report(targets.error());
  tally outcome;
  auto separator = "";
  for (auto& x : *targets) {
    auto found
      = fetch_all(*server, {.kind = x.kind, .ns = x.ns, .name = x.name});
    if (!found) {
      if (!outcome.failed(tools::report(found.error())))
        break;
      continue;
    }
    outcome.succeeded();
    auto events = events_of(kinds, *server, *found);
    if (!events)
      std::cerr << "warning: its Events cannot be read: "
                << tools::one_line(events.error()) << '\n';
    auto more = x.kind.name == "Queue"
                  ? describe_consumers(*server, {x.ns, "queues", x.name})
                  : failures_of(*server, x.kind, *found);
    std::cout << std::exchange(separator, "\n")
              << description_of(*found, events ? *events : nullptr,
                                runtime::wall_ms(), colors_of(shared))
              << more << std::flush;
  }
  return outcome.code();
}

} // namespace

void add_describe(tools::command app, const globals& shared) {
  auto words = std::make_shared<std::vector<std::string>>();
  auto command = app.add_subcommand(
    "describe", "Show the details of objects, and their Events");
  command.footer("Examples:\n"
                 "  eventctl describe subscription billing -n shop\n"
                 "  eventctl describe secret/github service/web");
  command
    .add_option("KIND", words.get(),
                "KIND [NAMESPACE/]NAME..., or [NAMESPACE/]KIND/NAME...")
    .required();
  command.when_parsed([words] {
    if (!name_objects(*words))
      tools::refuse_usage("NAME is required");
  });
  command.runs([&shared, words] { return describe(shared, *words); });
}

} // namespace eventd::eventctl
