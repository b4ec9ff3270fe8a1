// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "runtime/base/net/clock.hpp"
#include "tools/client/command_line.hpp"
#include "tools/eventctl/change.hpp"
#include "tools/eventctl/discovery.hpp"
#include "tools/eventctl/listing.hpp"
#include "tools/eventctl/rows.hpp"
#include "tools/eventctl/tally.hpp"
#include "tools/eventctl/watch.hpp"
#include "tools/eventctl/yaml_text.hpp"
#include <unistd.h>

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

struct get_options {
  std::vector<std::string> words;
  bool all_namespaces = false;
  std::string labels;
  std::string fields;
  bool as_manifests = false;
  bool watch = false;
  bool watch_types = false;
};

/// What the server answered to one listing.
struct answered {
  listing asked;
  json::value found;
};

/// The listings that the command line means.
result<std::vector<listing>>
listings_of(discovery& kinds, const globals& shared, const get_options& x) {
  auto targets = kinds.targets(x.words, shared.scope);
  if (!targets)
    return targets.error();
  auto has_tables = kinds.has_tables();
  if (!has_tables)
    return has_tables.error();
  auto for_person = is_table(format_of(shared));
  std::vector<listing> out;
  // The first kinds keep the columns that they have always had: the oldest
  // servers have no Tables, and LAG is in none.
  for (auto& each : *targets)
    out.push_back({each.kind, x.all_namespaces ? "" : each.ns, each.name,
                   x.labels, x.fields,
                   *has_tables && for_person && !is_first_kind(each.kind),
                   *has_tables});
  return out;
}

row_style style_of(const globals& shared, const listing& x, bool with_kind) {
  return {x.ns.empty() && x.kind.is_namespaced, with_kind,
          format_of(shared) == output_format::wide,
          shared.output.empty() || isatty(STDOUT_FILENO) != 0};
}

/// The objects of all answers as one value.
json::value joined(std::vector<answered> all) {
  if (all.size() == 1)
    return std::move(all.front().found);
  json::array items;
  for (auto& x : all) {
    auto list = x.found.as_object().if_contains("items");
    if (list && list->is_array())
      items.insert(items.end(),
                   std::make_move_iterator(list->get_array().begin()),
                   std::make_move_iterator(list->get_array().end()));
    else
      items.push_back(std::move(x.found));
  }
  return {{"apiVersion", "v1"}, {"kind", "List"}, {"items", std::move(items)}};
}

void print_names(const std::vector<answered>& all) {
  for (auto& x : all) {
    auto print = [&x](const json::value& object) {
      std::cout << x.asked.kind.qualified() << '/'
                << text_at(object, {"metadata", "name"}) << '\n';
    };
    if (!x.asked.name.empty())
      print(x.found);
    else if (auto items = find_at(x.found, {"items"}))
      for (auto& object : items->as_array())
        print(object);
  }
}

void print_tables(const globals& shared, const std::vector<answered>& all) {
  auto separator = "";
  std::string missing;
  for (auto& x : all) {
    row_reader reader{x.asked.kind, style_of(shared, x.asked, all.size() > 1)};
    auto rows = reader.read(x.found, runtime::wall_ms());
    if (rows.empty()) {
      missing += (missing.empty() ? "" : ", ") + x.asked.kind.plural;
      continue;
    }
    rows.insert(rows.begin(), reader.header());
    std::cout << std::exchange(separator, "\n")
              << to_text(rows, colors_of(shared));
  }
  if (missing.empty() || *separator != '\0')
    return;
  auto& first = all.front().asked;
  std::cerr << "no " << missing << " found"
            << (first.ns.empty() || !first.kind.is_namespaced
                  ? ""
                  : " in namespace " + shared.scope.ns()
                      + "; -A shows those of all namespaces")
            << '\n';
}

void print(const globals& shared, const get_options& x,
           std::vector<answered> all) {
  if (x.as_manifests)
    for (auto& each : all)
      make_manifest(each.found);
  switch (format_of(shared)) {
  case output_format::json:
    std::cout << to_pretty_json(joined(std::move(all)));
    break;
  case output_format::yaml:
    std::cout << to_yaml(joined(std::move(all)));
    break;
  case output_format::name:
    print_names(all);
    break;
  case output_format::table:
  case output_format::wide:
    print_tables(shared, all);
  }
  std::cout.flush();
}

exit_code watch_one(const globals& shared, const get_options& x,
                    tools::http_client server, listing one) {
  // Only a list can be watched.
  if (!one.name.empty())
    one.fields = "metadata.name=" + std::exchange(one.name, {});
  return watch(shared, std::move(server), one, style_of(shared, one, false),
               x.watch_types);
}

exit_code show(const globals& shared, const get_options& x) {
  if (x.words == std::vector<std::string>{"connections"} && !x.watch
      && x.labels.empty() && x.fields.empty())
    return list_connections(shared, x.all_namespaces);
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  discovery kinds{*server};
  auto listings = listings_of(kinds, shared, x);
  if (!listings)
    return tools::report(listings.error());
  if (x.watch && listings->size() > 1)
    return tools::report(
      {ec::invalid_config,
       "-w can watch only one kind, or one object, at a time"});
  if (x.watch)
    return watch_one(shared, x, std::move(*server), listings->front());
  std::vector<answered> all;
  tally outcome;
  for (auto& each : *listings) {
    auto found = fetch_all(*server, each);
    if (found) {
      all.push_back({each, std::move(*found)});
      outcome.succeeded();
    } else if (!outcome.failed(tools::report(found.error()))) {
      break;
    }
  }
  if (!all.empty())
    print(shared, x, std::move(all));
  if (listings->size() == 1 && listings->front().kind.name == "Event")
    std::cerr << "note: these Events are notices about objects; for the events "
                 "of a channel, use 'eventctl read CHANNEL'\n";
  return outcome.code();
}

void check(const globals& shared, const get_options& x) {
  auto has_name = name_objects(x.words);
  if (has_name && x.all_namespaces)
    tools::refuse_usage("a NAME belongs to one namespace: leave out -A");
  if (has_name && !(x.labels.empty() && x.fields.empty()))
    tools::refuse_usage("give either a NAME or a selector");
  if (x.as_manifests
      && (x.watch || (shared.output != "json" && shared.output != "yaml")))
    tools::refuse_usage("--export needs -o yaml or -o json, and no -w");
}

} // namespace

void add_get(tools::command app, const globals& shared) {
  auto x = std::make_shared<get_options>();
  auto command
    = app.add_subcommand("get", "List objects, or show the ones that you name");
  command.footer("Examples:\n  eventctl get channels,subscriptions -A\n"
                 "  eventctl get sub billing -n shop -o yaml\n"
                 "  eventctl get channels -l app=shop -w");
  command
    .add_option("KIND", &x->words,
                "Kinds, such as channels, sub,secrets or all. Add NAMEs to "
                "see only those objects")
    .required();
  command.add_flag("-A,--all-namespaces", x->all_namespaces,
                   "List the objects of all namespaces");
  command.add_option("-l,--selector", &x->labels,
                     "Select by labels, such as app=shop,tier!=test");
  command.add_option("--field-selector", &x->fields,
                     "Select by fields, such as metadata.name=orders");
  command.add_flag("--export", x->as_manifests,
                   "Leave out the fields that only the server writes, so that "
                   "you can apply the output later");
  command.add_flag("-w,--watch", x->watch,
                   "Keep running, and print each change");
  command.add_flag("--output-watch-events", x->watch_types,
                   "With -w, also print ADDED, MODIFIED or DELETED");
  command.when_parsed([&shared, x] { check(shared, *x); });
  command.runs([&shared, x] { return show(shared, *x); });
}

} // namespace eventd::eventctl
