// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/failed_list.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"
#include <array>

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

/// One subcommand of `failed`, once it has found its object.
struct failed_run {
  const globals& shared;
  tools::http_client server;
  list_owner owner;
  const failed_options& options;
  bool forces = false;
};

std::string counted_events(const std::string& count, const char* state) {
  return count + ' ' + state + (count == "1" ? " event" : " events");
}

/// An event fails only after its last attempt, so the list can be empty while a
/// subscriber refuses everything.
void mention_retrying(failed_run& run, const char* how) {
  auto list = fetch(run.server, run.owner.path() + "?state=waiting&limit=1");
  if (list && !array_at(*list, {"items"}).empty())
    std::cerr << "note: it also has "
              << counted_events(text_at(*list, {"total"}), "retrying") << "; "
              << how << ' ' << run.owner.text() << " --retrying'\n";
}

failure not_listed(const failed_run& run) {
  return {ec::not_found,
          run.owner.text() + " does not list " + run.options.event_text()
            + (run.options.is_about_waiting ? " as retrying"
                                            : " as failed or retrying")
            + "; 'eventctl trace' shows what has become of an event"};
}

/// Prints the server's answer if -o asks for it, and otherwise the sentence.
void print_outcome(const failed_run& run, const json::value& answer,
                   const std::string& sentence) {
  if (run.shared.output == "json")
    std::cout << to_pretty_json(answer);
  else if (run.shared.output == "yaml")
    std::cout << to_yaml(answer);
  else
    std::cout << run.owner.text() << ' ' << tools::printable(sentence) << '\n';
  std::cout.flush();
}

result<json::value> request_change(failed_run& run, const failed_options& which,
                                   std::string_view state, bool is_retry) {
  auto number = [](auto given) { return given ? std::to_string(*given) : ""; };
  auto answer = EVENTD_TRY(run.server.call(
    {.method = is_retry ? "POST" : "DELETE",
     .target = run.owner.path() + (is_retry ? "/retry" : "")
               + tools::query_of(
                 {{"offset", number(which.offset)},
                  {"state", state},
                  {"since", which.since},
                  {"until", which.until},
                  {"partition", tools::partition_or_none(which.partition)}})}));
  return parse_answer(answer.body);
}

/// Returns the options with the offset of the event that --id names.
result<failed_options> by_offset(failed_run& run) {
  auto which = run.options;
  if (which.id.empty())
    return which;
  auto list = EVENTD_TRY(fetch_failed(run.server, run.owner, which));
  const auto& items = array_at(list, {"items"});
  if (items.empty())
    return not_listed(run);
  if (items.size() > 1)
    return failure{ec::invalid_config,
                   "several events have this id; give the --offset that "
                   "'eventctl failed list --id' shows"};
  which.offset = parse_number(text_at(items[0], {"offset"}));
  which.partition = parse_number(text_at(items[0], {"partition"}));
  return which;
}

result<exit_code> list_failed(failed_run& run) {
  auto list = EVENTD_TRY(fetch_failed(run.server, run.owner, run.options));
  const auto& items = array_at(list, {"items"});
  if (items.empty() && run.options.names_event())
    return not_listed(run);
  auto format = format_of(run.shared);
  if (!is_table(format))
    std::cout << (format == output_format::yaml ? to_yaml(list)
                                                : to_pretty_json(list));
  else if (items.empty())
    std::cerr << run.owner.text() << " lists no "
              << (run.options.is_about_waiting ? "retrying" : "failed")
              << " events\n";
  else
    std::cout << failed_table(items, format == output_format::wide);
  std::cout.flush();
  if (!run.options.is_about_waiting && !run.options.names_event())
    mention_retrying(run, "see why with 'eventctl failed list");
  else if (!run.options.is_about_waiting && is_waiting(items.front()))
    std::cerr << "note: this event has not failed, but is retrying\n";
  warn_of_lacking(list);
  return exit_code::ok;
}

result<exit_code> retry_failed(failed_run& run) {
  auto which = EVENTD_TRY(by_offset(run));
  auto is_all_failed = !which.offset && !which.is_about_waiting;
  // Afterwards, the events that fail again would count too.
  if (is_all_failed)
    mention_retrying(run, "send those now with 'eventctl failed retry");
  auto sent = request_change(
    run, which, which.is_about_waiting ? "waiting" : "", /*is_retry=*/true);
  if (!sent && sent.error() == ec::invalid_request && which.is_about_waiting
      && !which.offset && which.since.empty() && which.until.empty())
    return failure{ec::invalid_request,
                   "a node is too old to send all retrying events; upgrade all "
                   "nodes, or give --offset"};
  auto answer = EVENTD_TRY(std::move(sent));
  auto count = text_at(answer, {"retried"});
  std::string sentence = "sends " + counted_events(count, "failed") + " again";
  if (text_at(answer, {"state"}) == "waiting")
    sentence = which.offset
                 ? "tries the event at " + which.event_text() + " now"
                 : "tries " + counted_events(count, "retrying") + " now";
  print_outcome(run, answer, sentence);
  if (auto warning = text_at(answer, {"warning"}); !warning.empty())
    std::cerr << "warning: " << tools::printable(warning) << '\n';
  if (auto failed = text_at(run.owner.start, {"total"});
      which.is_about_waiting && !which.offset && parse_number(failed) > 0U)
    std::cerr << "note: it also has " << counted_events(failed, "failed")
              << "; to send those again, leave out --retrying\n";
  auto is_incomplete = is_all_failed && warn_of_lacking(run.owner.start);
  auto removed = parse_number(text_at(answer, {"removed"})).value_or(0);
  if (removed == 0)
    return is_incomplete ? exit_code::partial : exit_code::ok;
  std::cerr << "error: retention has removed " << removed
            << " of the failed events, so they cannot be sent again; "
               "'eventctl failed forget' takes them off the list\n";
  return count == "0" ? exit_code::not_found : exit_code::partial;
}

/// Returns the item for the event, or null. It also returns null if the caller
/// may change the list without reading it.
result<json::value> item_of(failed_run& run, failed_options which,
                            bool is_retrying) {
  if (run.owner.start.is_null())
    return json::value{};
  which.is_about_waiting = is_retrying;
  auto list = EVENTD_TRY(fetch_failed(run.server, run.owner, which));
  const auto& items = array_at(list, {"items"});
  return items.empty() ? json::value{} : items.front();
}

result<exit_code> give_up_event(failed_run& run) {
  auto which = EVENTD_TRY(by_offset(run));
  auto event = "the event at " + which.event_text();
  auto was_done = [&](const std::string& more) {
    print_outcome(run, json::object{{"dropped", 0}},
                  "had already given up " + event + more);
    return exit_code::ok;
  };
  auto item = EVENTD_TRY(item_of(run, which, /*is_retrying=*/true));
  if (text_at(item, {"deadLetter"}) == "true" && !run.forces)
    return was_done("; it waits for the dead letter sink, unless you add "
                    "--force");
  auto answer = request_change(run, which, "waiting", /*is_retry=*/false);
  if (answer) {
    print_outcome(run, *answer, "has given up " + event);
    return exit_code::ok;
  }
  if (answer.error() != ec::not_found || run.owner.start.is_null())
    return answer.error();
  if (EVENTD_TRY(item_of(run, which, /*is_retrying=*/false)).is_null())
    return not_listed(run);
  return was_done("");
}

result<exit_code> forget_failed(failed_run& run) {
  auto nothing = [&] {
    print_outcome(run, json::object{{"dropped", 0}},
                  "does not list " + run.options.event_text()
                    + " as failed, so there is nothing to forget");
    return exit_code::ok;
  };
  auto which = by_offset(run);
  if (!which)
    return which.error() == ec::not_found ? result<exit_code>{nothing()}
                                          : which.error();
  if (which->offset
      && is_waiting(EVENTD_TRY(item_of(run, *which, /*is_retrying=*/false))))
    return failure{
      ec::conflict,
      "the event at " + which->event_text()
        + " is still retrying; use 'eventctl failed give-up' first"};
  auto answer = request_change(run, *which, "failed", /*is_retry=*/false);
  if (!answer)
    return answer.error() == ec::not_found && !run.owner.start.is_null()
               && which->offset
             ? result<exit_code>{nothing()}
             : answer.error();
  print_outcome(run, *answer,
                "has forgotten "
                  + counted_events(text_at(*answer, {"dropped"}), "failed"));
  return exit_code::ok;
}

result<exit_code> drop_failed(failed_run& run) {
  const auto& which = run.options;
  if (which.offset && !which.is_about_waiting)
    std::cerr << "warning: 'drop' gives up a retrying event, and forgets it "
                 "when you repeat the command; use 'give-up' or 'forget'\n";
  auto answer = EVENTD_TRY(request_change(
    run, which, which.is_about_waiting ? "waiting" : "", /*is_retry=*/false));
  print_outcome(run, answer,
                text_at(answer, {"state"}) == "waiting"
                  ? "has given up the event at " + which.event_text()
                  : "has dropped "
                      + counted_events(text_at(answer, {"dropped"}), "failed"));
  return exit_code::ok;
}

struct failed_verb {
  const char* name;
  const char* about;
  const char* examples;
  result<exit_code> (*run)(failed_run&);
};

result<exit_code> run_failed(const globals& shared, const failed_verb& verb,
                             const failed_options& options, bool forces) {
  if (shared.output == "name")
    return failure{ec::invalid_config, "-o name works only with get"};
  if (verb.run == give_up_event && !options.names_event())
    return failure{ec::invalid_config, "name the event with --offset or --id"};
  auto server = EVENTD_TRY(client_of(shared));
  auto owner = EVENTD_TRY(find_list_owner(shared, server, options));
  failed_run run{shared, std::move(server), std::move(owner), options, forces};
  return verb.run(run);
}

void add_time_flags(tools::command command, failed_options& options) {
  command
    .add_option("--since", &options.since,
                "Only events whose last attempt was at this time or later; 1h "
                "is an hour ago")
    .not_empty()
    .excludes("--id");
  command
    .add_option("--until", &options.until,
                "Only events whose last attempt was at this time or earlier")
    .not_empty()
    .excludes("--id");
}

void add_failed_verb(tools::command parent, const globals& shared,
                     const failed_verb& verb) {
  auto options = std::make_shared<failed_options>();
  auto forces = std::make_shared<bool>(false);
  auto command = parent.add_subcommand(verb.name, verb.about);
  command.footer(std::string{"Examples:\n"} + verb.examples);
  command
    .add_option("NAME", &options->words,
                "[NAMESPACE/]NAME of a Subscription, or else of a Trigger; "
                "also trigger/NAME, replay/NAME, and a source such as "
                "filesource/NAME")
    .required();
  command
    .add_option("--offset", &options->offset, "Only the event at this offset")
    .between(0, INT64_MAX);
  if (verb.run != drop_failed)
    command.add_option("--id", &options->id, "Only the event with this id")
      .not_empty()
      .excludes("--offset");
  if (verb.run == give_up_event)
    command.add_flag("--force", *forces,
                     "Also stop sending it to a dead letter sink that fails");
  else if (verb.run != forget_failed)
    command.add_flag("--retrying,--waiting", options->is_about_waiting,
                     "The retrying events, instead of the failed ones");
  if (verb.run == list_failed || verb.run == retry_failed)
    add_time_flags(command, *options);
  tools::add_partition_flag(
    command, options->partition,
    "Only in this partition; --offset needs it if there are several");
  command.runs([&shared, verb, options, forces] {
    auto code = run_failed(shared, verb, *options, *forces);
    if (code)
      return *code;
    auto why = code.error();
    if (why.partitions > 1)
      why.detail += ", with --partition";
    return tools::report(why);
  });
}

constexpr auto failed_verbs = std::to_array<failed_verb>({
  {"list", "List the failed events, or the retrying ones",
   "  eventctl failed list billing -o wide\n"
   "  eventctl failed list trigger/paid --retrying\n"
   "  eventctl failed list filesource/audit",
   list_failed},
  {"retry", "Send events now, to this subscriber only",
   "  eventctl failed retry billing               # all failed events\n"
   "  eventctl failed retry billing --retrying    # all retrying events\n"
   "  eventctl failed retry billing --id 4711\n\n"
   "It exits with 6 if it cannot send all failed events again, because\n"
   "retention has removed some or the list lacks some, and with 3 if\n"
   "retention has removed all.",
   retry_failed},
  {"give-up", "Stop retrying an event, so that it becomes a failed one",
   "  eventctl failed give-up billing --offset 7", give_up_event},
  {"forget", "Take failed events off the list; a source then loses them",
   "  eventctl failed forget billing --offset 7\n"
   "  eventctl failed forget billing    # all failed events",
   forget_failed},
  {"drop", "The older command that does both give-up and forget",
   "  eventctl failed drop billing", drop_failed},
});

} // namespace

void add_failed(tools::command app, const globals& shared) {
  auto parent = app.add_subcommand(
    "failed", "List, retry or forget the events that were not delivered");
  parent.require_subcommand();
  parent.footer("Examples:\n  eventctl failed list billing -o wide\n"
                "  eventctl failed retry billing\n"
                "  eventctl failed retry billing --retrying\n\n"
                "An event is retrying while it has attempts left. After that "
                "it is failed,\n"
                "and goes to the dead letter sink if there is one.");
  for (const auto& verb : failed_verbs)
    add_failed_verb(parent, shared, verb);
}

} // namespace eventd::eventctl
