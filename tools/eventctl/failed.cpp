// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/partitions.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

struct failed_options {
  std::vector<std::string> words;
  std::optional<int64_t> offset;
  std::optional<int64_t> partition;
  bool is_about_waiting = false;
  std::string since;
  std::string until;

  std::string state() const { return is_about_waiting ? "waiting" : ""; }
  std::string query() const {
    return tools::query_of(
      {{"offset", offset ? std::to_string(*offset) : ""},
       {"state", state()},
       {"since", since},
       {"until", until},
       {"partition", partition ? std::to_string(*partition) : ""}});
  }
};

/// The Subscription, Trigger or Replay whose list is meant.
struct list_owner {
  tools::object_ref object;
  json::value start = {}; ///< Of its list; null if the caller may not read it.

  std::string text() const { return object.singular() + ' ' + object.text(); }
  std::string path() const { return object.path() + "/failed"; }
};

result<std::vector<tools::object_ref>>
parse_owner(const globals& shared, const std::vector<std::string>& words) {
  tools::name_kinds kinds{{"subscriptions", "triggers"}, {"replays"}};
  if (words.size() == 2)
    kinds = {{tools::plural_of(words.front(), kinds)}};
  if (words.size() > 2 || kinds.implied.front().empty())
    return failure{
      ec::invalid_config,
      "write [subscription|trigger|replay] [NAMESPACE/]NAME, as in "
      "shop/billing or trigger shop/paid"};
  return tools::parse_name(words.back(), shared.scope.lenient(), kinds);
}

result<list_owner> find_list_owner(const globals& shared,
                                   tools::http_client& server,
                                   const failed_options& x) {
  auto candidates = EVENTD_TRY(parse_owner(shared, x.words));
  auto query = tools::query_of(
    {{"limit", "1"},
     {"partition", x.partition ? std::to_string(*x.partition) : ""}});
  result<json::value> start = json::value{};
  auto found
    = tools::first_found(candidates, [&](const tools::object_ref& each) {
        start = fetch(server, list_owner{each}.path() + query);
        return start ? result<void>{} : start.error();
      });
  if (found)
    return list_owner{*found, *start};
  // Somebody who may not read the events may still retry or drop them.
  if (found.error() == ec::forbidden)
    return list_owner{tools::likeliest(candidates)};
  if (found.error() != ec::not_found || x.words.size() == 2
      || candidates.back().has_kind)
    return found.error();
  return failure{ec::not_found, "there is no Subscription or Trigger "
                                  + candidates.front().text()};
}

/// An event fails only after its last attempt, so the list can be empty while a
/// subscriber refuses everything.
void mention_waiting(tools::http_client& server, const list_owner& owner) {
  auto list = fetch(server, owner.path() + "?state=waiting&limit=1");
  if (list && !array_at(*list, {"items"}).empty())
    std::cerr << "note: events are waiting for a retry; see why with 'eventctl "
                 "failed list "
              << owner.text() << " --waiting -o wide'\n";
}

/// Tells of the events that failed while the list was full, if there are any.
bool warn_of_lacking(const json::value& list) {
  const auto& all = array_at(list, {"lacking"});
  for (const auto& x : all) {
    auto partition = text_at(x, {"partition"});
    std::cerr << "warning: the list was full, and lacks "
              << text_at(x, {"count"}) << " failed events from offset "
              << text_at(x, {"from"}) << " on"
              << (partition.empty() ? "" : " in partition " + partition)
              << "; a seek to that offset delivers all later events again\n";
  }
  return !all.empty();
}

result<json::value> fetch_failed(tools::http_client& server,
                                 const list_owner& owner,
                                 const failed_options& x) {
  json::array items;
  for (auto query = x.query();;) {
    auto page = EVENTD_TRY(fetch(server, owner.path() + query));
    if (!page.is_object())
      return failure{ec::internal, "the server's answer is not an object"};
    for (const auto& item : array_at(page, {"items"}))
      // Later pages go on into the next partitions.
      if (!x.partition
          || parse_number(text_at(item, {"partition"})).value_or(0)
               == static_cast<uint64_t>(*x.partition))
        items.push_back(item);
    auto from = text_at(page, {"next", "from"});
    auto next
      = tools::query_of({{"from", from},
                         {"state", x.state()},
                         {"partition", text_at(page, {"next", "partition"})}});
    if (from.empty() || next == query) {
      page.get_object()["items"] = std::move(items);
      return page;
    }
    query = next;
  }
}

std::string next_attempt_of(const json::value& item) {
  auto at = parse_rfc3339(text_at(item, {"nextAt"}));
  auto left_ms = at.value_or(0) - runtime::wall_ms();
  return !at ? "-" : left_ms < 1'000 ? "now" : "in " + short_age(left_ms);
}

std::string failed_table(const json::array& items, bool is_wide, bool wait) {
  auto has_partitions = find_at(items.front(), {"partition"}) != nullptr;
  std::vector<table_row> rows{{"OFFSET", "ID", "TYPE", "AGE", "ATTEMPTS",
                               wait ? "NEXT" : "OUTCOME", "ERROR"}};
  if (has_partitions)
    rows.front().insert(rows.front().begin(), "PARTITION");
  if (is_wide)
    rows.front().insert(rows.front().end(), {"SOURCE", "ANSWER"});
  for (const auto& x : items) {
    auto at = parse_rfc3339(text_at(x, {"at"}));
    auto is_retrying = text_at(x, {"retrying"}) == "true";
    table_row row{text_at(x, {"offset"}),
                  text_at(x, {"id"}),
                  text_at(x, {"type"}),
                  at ? short_age(runtime::wall_ms() - *at) : "<unknown>",
                  text_at(x, {"attempts"}),
                  wait          ? next_attempt_of(x)
                  : is_retrying ? "retrying"
                                : text_at(x, {"outcome"}),
                  text_at(x, {"error"})};
    if (has_partitions)
      row.insert(row.begin(), text_at(x, {"partition"}));
    if (is_wide)
      row.insert(row.end(), {text_at(x, {"source"}), text_at(x, {"answer"})});
    rows.push_back(std::move(row));
  }
  return to_text(rows, false);
}

exit_code list_failed(const globals& shared, tools::http_client& server,
                      const list_owner& owner, const failed_options& x) {
  auto list = fetch_failed(server, owner, x);
  if (!list)
    return tools::report(list.error());
  const auto& items = array_at(*list, {"items"});
  if (items.empty() && x.offset)
    return tools::report(
      {ec::not_found, owner.text() + " does not list offset "
                        + std::to_string(*x.offset)
                        + (x.is_about_waiting ? " as waiting" : " as failed")});
  auto format = format_of(shared);
  if (!is_table(format))
    std::cout << (format == output_format::yaml ? to_yaml(*list)
                                                : to_pretty_json(*list));
  else if (items.empty())
    std::cerr << owner.text()
              << (x.is_about_waiting ? " has no events waiting for a retry\n"
                                     : " lists no failed events\n");
  else
    std::cout << failed_table(items, format == output_format::wide,
                              x.is_about_waiting);
  if (items.empty() && !x.is_about_waiting)
    mention_waiting(server, owner);
  warn_of_lacking(*list);
  return exit_code::ok;
}

/// Retries or drops events.
exit_code change_failed(const globals& shared, tools::http_client& server,
                        const list_owner& owner, const failed_options& x,
                        bool is_retry) {
  auto answer = server.call(
    {.method = is_retry ? "POST" : "DELETE",
     .target = owner.path() + (is_retry ? "/retry" : "") + x.query()});
  auto said = answer ? parse_answer(answer->body) : answer.error();
  if (!said) {
    auto why = said.error();
    if (why.partitions > 1)
      why.detail += ", with --partition";
    return tools::report(why);
  }
  auto count = text_at(*said, {is_retry ? "retried" : "dropped"});
  if (shared.output == "json")
    std::cout << to_pretty_json(*said);
  else if (shared.output == "yaml")
    std::cout << to_yaml(*said);
  else if (text_at(*said, {"state"}) == "waiting")
    std::cout << owner.text() << (is_retry ? " tries" : " has given up")
              << " the event at offset " << x.offset.value_or(0)
              << (is_retry ? " now\n" : "\n");
  else
    std::cout << owner.text() << (is_retry ? " sends " : " has dropped ")
              << count << (count == "1" ? " failed event" : " failed events")
              << (is_retry ? " again\n" : "\n");
  auto removed = parse_number(text_at(*said, {"removed"})).value_or(0);
  if (removed == 0)
    return exit_code::ok;
  std::cerr << "error: retention has removed " << removed
            << " of the failed events, so they cannot be sent again; "
               "'eventctl failed drop' takes them off the list\n";
  return count == "0" ? exit_code::not_found : exit_code::partial;
}

exit_code run_failed(const globals& shared, const std::string& verb,
                     const failed_options& x) {
  if (shared.output == "name")
    return tools::report({ec::invalid_config, "-o name works only with get"});
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto owner = find_list_owner(shared, *server, x);
  if (!owner)
    return tools::report(owner.error());
  if (verb == "list")
    return list_failed(shared, *server, *owner, x);
  auto code = change_failed(shared, *server, *owner, x, verb == "retry");
  auto is_incomplete
    = verb == "retry" && !x.offset && warn_of_lacking(owner->start);
  return is_incomplete && code == exit_code::ok ? exit_code::partial : code;
}

void add_failed_verb(tools::command parent, const globals& shared,
                     const std::string& verb, const std::string& about) {
  auto x = std::make_shared<failed_options>();
  auto command = parent.add_subcommand(verb, about);
  command
    .add_option("NAME", &x->words,
                "[NAMESPACE/]NAME of a Subscription, or else of a Trigger; "
                "also trigger/NAME and replay/NAME")
    .required();
  command
    .add_option("--offset", &x->offset,
                "Only this event, which may also be one that is being "
                "retried; default: all failed ones")
    .between(0, INT64_MAX);
  command.add_flag("--waiting", x->is_about_waiting,
                   "Only events that are waiting for a retry");
  if (verb == "retry") {
    command
      .add_option(
        "--since", &x->since,
        "Only events that failed at this time or later; 1h is an hour ago")
      .not_empty();
    command
      .add_option(
        "--until", &x->until,
        "Only events that failed at this time or earlier; 1h is an hour ago")
      .not_empty();
  }
  tools::add_partition_flag(
    command, x->partition,
    "Only in this partition; --offset needs it if there are several");
  command.runs([&shared, verb, x] { return run_failed(shared, verb, *x); });
}

} // namespace

void add_failed(tools::command app, const globals& shared) {
  auto parent = app.add_subcommand(
    "failed", "List, retry or drop the events that could not be delivered");
  parent.require_subcommand();
  parent.footer(
    "Examples:\n  eventctl failed list shop/billing -o wide\n"
    "  eventctl failed list shop/billing --waiting\n"
    "  eventctl failed retry shop/billing --offset 7\n"
    "  eventctl failed drop trigger paid -n shop\n\n"
    "retry exits with 6 if it cannot send all failed events again, because\n"
    "retention has removed some or the list lacks some, and with 3 if "
    "retention\nhas removed all.");
  add_failed_verb(parent, shared, "list",
                  "List the events that were given up or dead-lettered");
  add_failed_verb(parent, shared, "retry",
                  "Redeliver failed events, to this subscriber only");
  add_failed_verb(parent, shared, "drop",
                  "Take events off the list, or give up one that is being "
                  "retried; they stay in their channel");
}

} // namespace eventd::eventctl
