// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include <unistd.h>

#include <boost/json/serialize.hpp>

#include "actors/base/text/token.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

struct erase_options {
  std::string channel;
  bool is_for_all = false;
  std::string subject;
  std::string filter;
  std::vector<std::string> offsets;
  std::string receipt; ///< The id of an earlier one, which it only prints.
  bool is_forced = false;
  bool is_dry_run = false;
  bool is_confirmed = false;
};

result<json::object> selection_of(const erase_options& options) {
  json::object selection;
  if (!options.subject.empty())
    selection["subject"] = options.subject;
  if (!options.filter.empty()) {
    auto sql = EVENTD_TRY(tools::filter_sql(options.filter));
    selection["filter"] = sql;
  }
  if (options.is_forced)
    selection["force"] = true;
  json::array offsets;
  for (std::string_view text : options.offsets) {
    auto has_epoch = text.find(':') != text.npos;
    auto rest = text;
    auto epoch = has_epoch ? parse_number(take_word(rest, ':')) : std::nullopt;
    auto offset = parse_number(rest);
    if (!offset || has_epoch != epoch.has_value())
      return failure{ec::invalid_config,
                     "--offset takes OFFSET or EPOCH:OFFSET, "
                     "not '"
                       + std::string{text} + "'"};
    if (epoch && selection.emplace("epoch", *epoch).first->value() != *epoch)
      return failure{ec::invalid_config, "the offsets have different epochs"};
    offsets.emplace_back(*offset);
  }
  if (!offsets.empty())
    selection["offset"] = std::move(offsets);
  return selection;
}

/// A repeat would do no harm, but its receipt would lack the counts.
result<json::value> post_erase(tools::http_client& server,
                               const std::string& path, json::object selection,
                               bool is_dry_run) {
  selection["dryRun"] = is_dry_run;
  auto answer = server.call(
    {.method = "POST",
     .target = path,
     .headers = {{"Content-Type", "application/json"}, {"Prefer", "progress"}},
     .body = json::serialize(selection),
     .is_once = !is_dry_run,
     .is_repeatable = is_dry_run});
  if (answer)
    return parse_answer(answer->body);
  auto why = answer.error();
  if (!is_dry_run && (why == ec::outcome_unknown || is_retryable(why)))
    why.detail += "; the same command finishes the erase";
  return why;
}

std::string erase_path_of(const tools::channel_name& log) {
  auto path = log.events_path();
  return path.replace(path.rfind('/'), path.npos, "/erase");
}

result<std::string> erase_path(tools::http_client& server,
                               const globals& shared,
                               const erase_options& options) {
  if (options.is_for_all)
    return "/v1/namespaces/" + tools::percent_encoded(shared.scope.ns())
           + "/erase";
  auto all = EVENTD_TRY(
    tools::parse_name(options.channel, shared.scope, tools::log_kinds));
  auto channel = tools::find_channel(server, options.channel, shared.scope);
  if (channel)
    return erase_path_of(*channel);
  // A transient queue has no log by which to find it.
  for (const auto& candidate : all)
    if (channel.error() == ec::not_found && candidate.plural == "queues"
        && post_erase(server, erase_path_of(candidate.channel()),
                      {{"offset", 0}}, /*is_dry_run=*/true))
      return erase_path_of(candidate.channel());
  return channel.error();
}

std::string_view namespace_in(std::string_view erase_path) {
  erase_path.remove_prefix(std::string_view{"/v1/namespaces/"}.size());
  return take_word(erase_path, '/');
}

uint64_t count_at(const json::value& from, const char* name) {
  return parse_number(text_at(from, {name})).value_or(0);
}

bool is_set(const json::value& from, const char* name) {
  return text_at(from, {name}) == "true";
}

std::string counted(uint64_t count, const std::string& noun) {
  return std::to_string(count) + ' ' + noun + (count == 1 ? "" : "s");
}

std::string all_events_in(const json::value& receipt) {
  auto delayed = count_at(receipt, "delayedEvents");
  return counted(count_at(receipt, "events"), "event")
         + (delayed > 0 ? " and " + counted(delayed, "delayed event") : "");
}

void print_list(std::ostream& out, const char* title,
                const std::vector<std::string>& lines) {
  if (!lines.empty())
    out << title << ":\n";
  for (const auto& line : lines)
    out << "  - " << tools::printable(line) << '\n';
}

std::vector<std::string> lines_at(const json::value& from, const char* name) {
  std::vector<std::string> texts;
  for (const auto& item : array_at(from, {name}))
    texts.push_back(text_of(item));
  return texts;
}

std::string summary_of(const json::value& receipt) {
  auto is_dry_run = is_set(receipt, "dryRun");
  auto place = " in the namespace " + text_at(receipt, {"namespace"})
               + (is_dry_run ? "" : " at " + text_at(receipt, {"time"}));
  if (is_set(receipt, "unfinished"))
    return "began to erase" + place;
  return (is_dry_run ? "would erase " : "erased ") + all_events_in(receipt)
         + place + "; searched "
         + counted(count_at(receipt, "logsSearched"), "log");
}

void print_receipt(std::ostream& out, const json::value& receipt) {
  auto is_dry_run = is_set(receipt, "dryRun");
  std::vector<table_row> rows{{"KIND", "NAME", "EVENTS", "DELAYED", "NOTE"}};
  std::vector<std::string> receivers;
  std::vector<std::string> replays;
  for (const auto& log : array_at(receipt, {"logs"})) {
    replays.append_range(lines_at(log, "deletedReplays"));
    auto note = is_set(log, "protected")   ? "protected: not erased"
                : is_set(log, "moved")     ? "searched only up to its move"
                : find_at(log, {"engine"}) ? "in an engine: not searched"
                : find_at(log, {"filterErrors"}) ? "the filter has failed"
                                                 : "";
    rows.push_back({text_at(log, {"kind"}), text_at(log, {"name"}),
                    text_at(log, {"events"}), text_at(log, {"delayedEvents"}),
                    note});
    for (const auto& follower : array_at(log, {"subscriptions"}))
      for (const auto* field : {"subscriber", "reply", "deadLetter"})
        if (auto uri = text_at(follower, {field}); !uri.empty())
          receivers.push_back(uri + ", through " + text_at(follower, {"kind"})
                              + ' ' + text_at(follower, {"name"}));
  }
  if (rows.size() > 1)
    out << to_text(rows, /*colors=*/false);
  out << summary_of(receipt) << '\n';
  if (auto id = text_at(receipt, {"id"}); !id.empty())
    out << "receipt: " << tools::printable(id) << '\n';
  if (auto why = text_at(receipt, {"notKept"}); !why.empty())
    out << "eventd could not keep a copy of it: " << tools::printable(why)
        << '\n';
  if (auto filter = text_at(receipt, {"filter"}); !filter.empty())
    out << "filter: " << tools::printable(filter) << '\n';
  if (const auto* offsets = find_at(receipt, {"offsets"}))
    out << "offsets: " << json::serialize(*offsets) << '\n';
  std::string nodes;
  for (const auto& node : array_at(receipt, {"nodes"}))
    if (is_set(node, "confirmed"))
      nodes += (nodes.empty() ? "" : ", ") + text_at(node, {"node"});
  if (!nodes.empty())
    out << "confirmed by node" << (nodes.find(',') == nodes.npos ? " " : "s ")
        << nodes
        << "; the bytes leave the files with the next reclaim, or now with: "
           "eventctl reclaim\n";
  print_list(out, "deleted Replays", replays);
  print_list(out, "incomplete", lines_at(receipt, "problems"));
  if (is_dry_run)
    return;
  print_list(out, "present subscribers that may have received them", receivers);
  print_list(out, "not reached", lines_at(receipt, "notReached"));
}

bool asks_and_confirms(const json::value& plan) {
  print_receipt(std::cerr, plan);
  std::cerr << "This cannot be undone. Type yes to erase "
            << all_events_in(plan) << ": " << std::flush;
  std::string line;
  std::getline(std::cin, line);
  if (isatty(STDIN_FILENO) == 0)
    std::cerr << '\n';
  return line == "yes" || line == "yes\r";
}

exit_code show_receipt(const globals& shared,
                       const result<json::value>& receipt) {
  if (!receipt)
    return tools::report(receipt.error());
  auto format = format_of(shared);
  if (format == output_format::yaml)
    std::cout << to_yaml(*receipt);
  else if (format == output_format::json)
    std::cout << to_pretty_json(*receipt);
  else
    print_receipt(std::cout, *receipt);
  return is_set(*receipt, "complete") ? exit_code::ok : exit_code::partial;
}

result<json::value> fetch_receipt(const globals& shared,
                                  const std::string& id) {
  auto server = EVENTD_TRY(client_of(shared));
  return fetch(server, "/v1/namespaces/"
                         + tools::percent_encoded(shared.scope.ns())
                         + "/receipts/" + tools::percent_encoded(id));
}

exit_code run_erase(const globals& shared, const erase_options& options) {
  if (shared.output == "name")
    return tools::report({ec::invalid_config, "-o name works only with get"});
  if (!options.receipt.empty())
    return show_receipt(shared, fetch_receipt(shared, options.receipt));
  auto selection = selection_of(options);
  auto server = selection ? client_of(shared) : selection.error();
  auto path = server ? erase_path(*server, shared, options) : server.error();
  if (!path)
    return tools::report(path.error());
  if (!options.is_dry_run && !options.is_confirmed) {
    auto plan = post_erase(*server, *path, *selection, /*is_dry_run=*/true);
    if (!plan)
      return tools::report(plan.error());
    if (!asks_and_confirms(*plan)) {
      std::cerr << "nothing was erased; --yes erases without asking\n";
      return exit_code::usage;
    }
    // The channel may be replaced while the user thinks.
    for (const auto& log : array_at(*plan, {"logs"}))
      if (const auto* epoch = find_at(log, {"epoch"});
          epoch && !options.offsets.empty())
        selection->emplace("epoch", *epoch);
    server->close();
  }
  if (!options.is_dry_run) {
    auto id = actors::new_token().substr(0, 16);
    (*selection)["receipt"] = id;
    std::cerr << "if this is interrupted, see how it has ended with: eventctl "
                 "erase --receipt "
              << id << " -n " << namespace_in(*path) << '\n';
  }
  return show_receipt(
    shared, post_erase(*server, *path, *selection, options.is_dry_run));
}

} // namespace

void add_erase(tools::command app, const globals& shared) {
  auto options = std::make_shared<erase_options>();
  auto command = app.add_subcommand(
    "erase", "Erase single events for good, such as those of one customer");
  command.footer(
    "It shows the counts and asks first. It exits with 6 if the receipt is\n"
    "incomplete, for example because a node is away. Examples:\n"
    "  eventctl erase --all-channels --subject customer-4711 --dry-run\n"
    "  eventctl erase shop/orders --offset 17 --yes >receipt.json");
  command.add_option("CHANNEL", &options->channel, tools::log_name_help)
    .not_empty();
  command.add_flag(
    "--all-channels", options->is_for_all,
    "Erase in all channels, Brokers and queues of the namespace");
  command
    .add_option("--subject", &options->subject,
                "Erase the events with exactly this subject")
    .not_empty();
  command
    .add_option("--filter", &options->filter,
                "Erase the events that match this CloudEvents SQL or KEY=VALUE")
    .not_empty();
  command
    .add_option("--offset", &options->offsets,
                "Erase the event at OFFSET or EPOCH:OFFSET; may be repeated")
    .one_at_a_time()
    .excludes("--all-channels");
  command.add_flag("--force", options->is_forced,
                   "Also erase in protected logs that you may update");
  command
    .add_option("--receipt", &options->receipt,
                "Erase nothing, but print the earlier receipt with this id")
    .not_empty()
    .excludes("CHANNEL")
    .excludes("--all-channels")
    .excludes("--subject")
    .excludes("--filter")
    .excludes("--offset");
  command.add_flag("--dry-run", options->is_dry_run, "Only show the counts");
  command.add_flag("--yes", options->is_confirmed,
                   "Do not ask for confirmation");
  command.when_parsed([options] {
    if (!options->receipt.empty())
      return;
    if (options->is_for_all == !options->channel.empty())
      tools::refuse_usage("give either CHANNEL or --all-channels");
    if (options->subject.empty() && options->filter.empty()
        && options->offsets.empty())
      tools::refuse_usage(
        "say which events to erase: with --subject, --filter or --offset");
  });
  command.runs([&shared, options] { return run_erase(shared, *options); });
}

} // namespace eventd::eventctl
