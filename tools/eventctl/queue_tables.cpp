// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/queue_tables.hpp"

#include <iostream>

#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

std::string age_at(const json::value& from, const char* key) {
  auto then = parse_rfc3339(text_at(from, {key}));
  return then ? short_age(runtime::wall_ms() - *then) : "";
}

std::string short_cell(std::string text) {
  size_t size = 48;
  while (size < text.size() && (text[size] & 0xc0) == 0x80)
    ++size;
  return size < text.size() ? text.substr(0, size) + "..." : text;
}

/// Returns a table, and says on stderr what it lacks.
std::string counted_table(const std::vector<table_row>& rows,
                          const json::value& list, const std::string& noun) {
  if (auto total = count_at(list, "total"); total >= rows.size())
    std::cerr << "these are the first " << rows.size() - 1 << " of " << total
              << ' ' << noun << '\n';
  else if (rows.size() == 1)
    std::cerr << "no " << noun << '\n';
  return rows.size() == 1 ? "" : to_text(rows, false);
}

} // namespace

uint64_t count_at(const json::value& from, const char* key) {
  return parse_number(text_at(from, {key})).value_or(0);
}

std::string connection_table(const json::value& list, const std::string& ns) {
  std::vector<table_row> rows{{"VHOST", "CONNECTION", "USER", "ADDRESS", "NODE",
                               "STATE", "CHANNELS", "AGE", "NAME", "CLIENT"}};
  for (const auto& x : array_at(list, {"items"})) {
    auto& row = rows.emplace_back();
    for (const auto* key : {"vhost", "connection", "user", "address", "node",
                            "state", "channels"})
      row.push_back(text_at(x, {key}));
    row.insert(row.end(),
               {age_at(x, "connectedAt"), text_at(x, {"connectionName"}),
                short_cell(text_at(x, {"clientProperties", "product"}) + ' '
                           + text_at(x, {"clientProperties", "version"}))});
  }
  std::string noun = "connections";
  if (!ns.empty()) {
    noun += " in namespace " + ns + "; -A shows those of all namespaces";
    for (auto& row : rows)
      row.erase(row.begin());
  }
  return counted_table(rows, list, noun);
}

std::string consumer_table(const json::value& list, const std::string& indent) {
  std::vector<table_row> rows{{indent + "CONNECTION", "ADDRESS", "USER",
                               "STATE", "PREFETCH", "UNACKED", "HOLDS", "FOR",
                               "NAME", "TAG"}};
  for (const auto& x : array_at(list, {"items"})) {
    table_row row{indent + text_at(x, {"connection"})};
    for (const auto* key : {"address", "user", "state", "prefetch",
                            "unacknowledged", "heldOffset"})
      row.push_back(text_at(x, {key}));
    row.insert(row.end(),
               {age_at(x, "heldSince"), text_at(x, {"connectionName"}),
                text_at(x, {"tag"})});
    rows.push_back(std::move(row));
  }
  return counted_table(rows, list, "consumers");
}

std::string message_table(const json::value& list) {
  std::vector<table_row> rows{
    {"OFFSET", "AGE", "BYTES", "ROUTING KEY", "DIED IN", "REASON", "BODY"}};
  for (const auto& x : array_at(list, {"items"})) {
    const auto& deaths = array_at(x, {"properties", "headers", "x-death"});
    auto death = [&](const char* key) {
      return deaths.empty() ? "" : short_cell(text_at(deaths.front(), {key}));
    };
    rows.push_back(
      {text_at(x, {"offset"}), age_at(x, "storedAt"), text_at(x, {"bodyBytes"}),
       text_at(x, {"routingKey"}), death("queue"), death("reason"),
       find_at(x, {"body"}) ? short_cell(text_at(x, {"body"})) : "(binary)"});
  }
  return counted_table(rows, list, "messages that are ready");
}

} // namespace eventd::eventctl
