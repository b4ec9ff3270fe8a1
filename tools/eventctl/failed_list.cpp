// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/failed_list.hpp"

#include <iostream>

#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include <algorithm>

namespace eventd::eventctl {

namespace json = boost::json;

namespace {

result<std::vector<tools::object_ref>>
parse_owner(const globals& shared, const std::vector<std::string>& words) {
  tools::name_kinds kinds{{"subscriptions", "triggers"},
                          {"replays", "apiserversources", "cronjobsources",
                           "filesources", "gcppubsubsources", "githubsources",
                           "kafkasources", "kuberneteseventsources",
                           "pingsources", "rabbitmqsources", "webhooksources"}};
  if (words.size() == 2)
    kinds = {{tools::plural_of(words.front(), kinds)}};
  if (words.size() > 2 || kinds.implied.front().empty())
    return failure{
      ec::invalid_config,
      "write [subscription|trigger|replay|KIND OF SOURCE] [NAMESPACE/]NAME, as "
      "in shop/billing, trigger shop/paid or filesource shop/audit"};
  return tools::parse_name(words.back(), shared.scope.lenient(), kinds);
}

result<int64_t> bound_of(const char* flag, const std::string& text,
                         int64_t if_empty) {
  if (text.empty())
    return if_empty;
  auto time = EVENTD_TRY(tools::parse_ago(flag, text, runtime::wall_ms()));
  return parse_rfc3339(time).value_or(if_empty);
}

/// The list has only the first 256 bytes of an id, less a split character.
bool has_id(const json::value& item, const std::string& id) {
  auto listed = text_at(item, {"id"});
  return listed == id || (listed.size() > 252 && id.starts_with(listed));
}

result<json::value> fetch_state(tools::http_client& server,
                                const list_owner& owner,
                                const failed_options& options,
                                std::string_view state) {
  auto since_ms = EVENTD_TRY(bound_of("--since", options.since, 0));
  auto until_ms = EVENTD_TRY(bound_of("--until", options.until, INT64_MAX));
  auto partition = options.partition ? std::to_string(*options.partition) : "";
  auto is_selected = [&](const json::value& item) {
    auto at_ms = parse_rfc3339(text_at(item, {"at"})).value_or(0);
    auto own = parse_number(text_at(item, {"partition"})).value_or(0);
    // Later pages go on into the next partitions.
    return parse_number(partition).value_or(own) == own && at_ms >= since_ms
           && at_ms <= until_ms
           && (options.id.empty() || has_id(item, options.id));
  };
  auto query = tools::query_of(
    {{"offset", options.offset ? std::to_string(*options.offset) : ""},
     {"state", state},
     {"partition", partition}});
  for (json::array items;;) {
    auto page = EVENTD_TRY(fetch(server, owner.path() + query));
    if (!page.is_object())
      return failure{ec::internal, "the server's answer is not an object"};
    std::ranges::copy_if(array_at(page, {"items"}), std::back_inserter(items),
                         is_selected);
    auto from = text_at(page, {"next", "from"});
    auto next
      = tools::query_of({{"from", from},
                         {"state", state},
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

std::string state_cell(const json::value& item) {
  if (is_waiting(item) || text_at(item, {"retrying"}) == "true")
    return "retrying";
  return text_at(item, {"outcome"}) == "dead-lettered" ? "failed,dead-lettered"
                                                       : "failed";
}

} // namespace

result<list_owner> find_list_owner(const globals& shared,
                                   tools::http_client& server,
                                   const failed_options& options) {
  auto candidates = EVENTD_TRY(parse_owner(shared, options.words));
  auto query = tools::query_of(
    {{"limit", "1"},
     {"partition",
      options.partition ? std::to_string(*options.partition) : ""}});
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
  if (found.error() != ec::not_found || options.words.size() == 2
      || candidates.back().has_kind)
    return found.error();
  return failure{ec::not_found, "there is no Subscription or Trigger "
                                  + candidates.front().text()
                                  + "; for a source, write its kind too, as in "
                                    "filesource/NAME"};
}

result<json::value> fetch_failed(tools::http_client& server,
                                 const list_owner& owner,
                                 const failed_options& options) {
  if (!options.is_about_waiting) {
    auto list = EVENTD_TRY(fetch_state(server, owner, options, ""));
    if (!options.names_event() || !array_at(list, {"items"}).empty())
      return list;
  }
  return fetch_state(server, owner, options, "waiting");
}

bool is_waiting(const json::value& item) {
  return text_at(item, {"outcome"}) == "waiting";
}

bool warn_of_lacking(const json::value& list) {
  const auto& all = array_at(list, {"lacking"});
  for (const auto& x : all) {
    auto partition = text_at(x, {"partition"});
    std::cerr << "warning: the list lacks " << text_at(x, {"count"})
              << " failed events from offset " << text_at(x, {"from"}) << " on"
              << (partition.empty() ? "" : " in partition " + partition)
              << "; a seek to that offset delivers all later events again\n";
  }
  return !all.empty();
}

std::string failed_table(const json::array& items, bool is_wide) {
  auto has_partitions = std::ranges::any_of(
    items, [](const auto& x) { return find_at(x, {"partition"}) != nullptr; });
  auto has_next = is_waiting(items.front());
  std::vector<table_row> rows;
  auto add_row = [&](std::string partition, table_row row, table_row wide) {
    if (has_partitions)
      row.insert(row.begin(), std::move(partition));
    // All items have one state, and scripts count the columns.
    row.erase(row.end() - (has_next ? 3 : 2));
    if (is_wide)
      row.insert(row.end(), wide.begin(), wide.end());
    rows.push_back(std::move(row));
  };
  add_row(
    "PARTITION",
    {"OFFSET", "ID", "TYPE", "LAST-TRY", "ATTEMPTS", "STATE", "NEXT", "ERROR"},
    {"SOURCE", "ANSWER"});
  for (const auto& item : items) {
    auto at = parse_rfc3339(text_at(item, {"at"}));
    auto partition = text_at(item, {"partition"});
    add_row(partition.empty() ? "sealed" : partition,
            {text_at(item, {"offset"}), text_at(item, {"id"}),
             text_at(item, {"type"}),
             at ? short_age(runtime::wall_ms() - *at) : "<unknown>",
             text_at(item, {"attempts"}), state_cell(item),
             next_attempt_of(item), text_at(item, {"error"})},
            {text_at(item, {"source"}), text_at(item, {"answer"})});
  }
  return to_text(rows, /*colors=*/false);
}

} // namespace eventd::eventctl
