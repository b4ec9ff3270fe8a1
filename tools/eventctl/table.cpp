// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/table.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/base/object/duration.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"
#include "tools/client/problem.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

std::string colored(const std::string& cell) {
  if (cell == "True")
    return "\033[32m" + cell + "\033[0m";
  if (cell == "False")
    return "\033[31m" + cell + "\033[0m";
  return cell;
}

} // namespace

const json::value* find_at(const json::value& from,
                           std::initializer_list<const char*> path) {
  auto at = &from;
  for (auto key : path) {
    auto object = at->if_object();
    at = object ? object->if_contains(key) : nullptr;
    if (at == nullptr)
      return nullptr;
  }
  return at;
}

const json::array& array_at(const json::value& from,
                            std::initializer_list<const char*> path) {
  static const json::array none;
  auto found = find_at(from, path);
  return found != nullptr && found->is_array() ? found->get_array() : none;
}

std::string text_of(const json::value& x) {
  if (x.is_null())
    return {};
  if (x.is_string())
    return std::string{std::string_view{x.get_string()}};
  return json::serialize(x);
}

std::string text_at(const json::value& from,
                    std::initializer_list<const char*> path) {
  auto found = find_at(from, path);
  return found ? text_of(*found) : "";
}

std::string to_text(const std::vector<table_row>& rows, bool colors) {
  std::vector<size_t> widths;
  return to_text(rows, colors, widths);
}

std::string to_text(std::vector<table_row> rows, bool colors,
                    std::vector<size_t>& widths) {
  for (auto& row : rows) {
    for (auto& cell : row)
      cell = tools::printable(cell);
    widths.resize(std::max(widths.size(), row.size()));
    for (size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out;
  for (auto& row : rows) {
    std::string line;
    size_t pending = 0;
    for (size_t i = 0; i < row.size(); ++i) {
      if (!row[i].empty()) {
        line += std::string(pending, ' ') + (colors ? colored(row[i]) : row[i]);
        pending = 0;
      }
      pending += widths[i] - row[i].size() + 3;
    }
    out += line + "\n";
  }
  return out;
}

std::string amqp_name_of(const json::value& resource) {
  auto name = text_at(resource, {"kind"}) == "Queue"
                ? text_at(resource, {"spec", "name"})
                : text_at(resource,
                          {"metadata", "annotations", "amqp.eventd.dev/name"});
  return name == text_at(resource, {"metadata", "name"}) ? "" : name;
}

std::string short_age(int64_t ms) {
  auto s = std::max<int64_t>(ms / 1'000, 0);
  if (s < 120)
    return std::to_string(s) + "s";
  if (s < 2 * 3'600)
    return std::to_string(s / 60) + "m";
  if (s < 48 * 3'600)
    return std::to_string(s / 3'600) + "h";
  return std::to_string(s / 86'400) + "d";
}

std::string short_size(uint64_t bytes) {
  if (bytes < 1'024)
    return std::to_string(bytes) + 'B';
  auto unit = std::string_view{"KMGTPE"}.begin();
  for (; bytes >= 1'024 * 1'024; bytes /= 1'024)
    ++unit;
  auto tenths = (bytes * 10 + 512) / 1'024;
  return std::to_string(tenths / 10)
         + (tenths % 10 == 0 ? "" : '.' + std::to_string(tenths % 10)) + *unit
         + 'i';
}

/// Returns a duration of ISO 8601 exactly, in the form that flags take.
static std::string typed_duration(const std::string& iso) {
  constexpr std::pair<int64_t, const char*> units[]
    = {{86'400'000, "d"}, {3'600'000, "h"}, {60'000, "m"}, {1'000, "s"}};
  if (auto ms = actors::parse_duration(iso))
    for (auto [size, name] : units)
      if (*ms % size == 0)
        return std::to_string(*ms / size) + name;
  return iso;
}

log_facts log_facts_of(const boost::json::value& resource) {
  auto field = [&resource](const char* name) {
    return text_at(resource, {"status", "eventd", name});
  };
  log_facts facts{field("engine") == "eventd" ? "disk" : field("engine"),
                  typed_duration(field("retentionAge")),
                  field("storedEvents"),
                  {}};
  auto add_limit = [&facts](const std::string& limit) {
    facts.retention += (facts.retention.empty() ? "" : ",") + limit;
  };
  if (auto bytes = parse_number(field("retentionBytes")))
    add_limit(short_size(*bytes));
  if (auto events = field("retentionEvents"); !events.empty())
    add_limit(events + "events");
  if (auto bytes = parse_number(field("bytes")))
    facts.size = short_size(*bytes);
  return facts;
}

std::string age_of(const json::value& resource, int64_t now_ms) {
  auto created
    = parse_rfc3339(text_at(resource, {"metadata", "creationTimestamp"}));
  return created ? short_age(now_ms - *created) : "<unknown>";
}

} // namespace eventd::eventctl
