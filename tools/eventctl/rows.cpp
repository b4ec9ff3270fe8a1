// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/rows.hpp"

#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

struct readiness {
  std::string status;
  std::string reason;
};

readiness readiness_of(const json::value& resource) {
  for (auto& x : array_at(resource, {"status", "conditions"}))
    if (text_at(x, {"type"}) == "Ready")
      return {text_at(x, {"status"}), text_at(x, {"reason"})};
  return {"Unknown", ""};
}

std::string url_of(const json::value& resource) {
  auto url = text_at(resource, {"status", "address", "url"});
  return url.empty()
           ? text_at(resource, {"metadata", "annotations", "eventd.dev/url"})
           : url;
}

std::string age_of_oldest(const json::value& resource, int64_t now_ms) {
  auto since = parse_rfc3339(
    text_at(resource, {"status", "eventd", "oldestWaiting", "since"}));
  return since ? short_age(now_ms - *since) : "";
}

/// Returns the elements of a list, or else the value itself.
std::vector<json::value> objects_in(const json::value& answer) {
  auto items = find_at(answer, {"items"});
  if (items == nullptr || !items->is_array())
    return {answer};
  return {items->get_array().begin(), items->get_array().end()};
}

} // namespace

std::vector<table_row> rows_of(const std::string& kind,
                               const std::vector<json::value>& items,
                               bool with_namespace, int64_t now_ms) {
  auto channel = kind == "Channel";
  auto subscription = kind == "Subscription";
  std::vector<table_row> rows;
  auto& head = rows.emplace_back();
  if (with_namespace)
    head.push_back("NAMESPACE");
  head.push_back("NAME");
  if (channel)
    head.push_back("URL");
  head.push_back("AGE");
  if (subscription)
    head.push_back("LAG");
  head.insert(head.end(), {"READY", "REASON"});
  // These come last, because scripts count the older columns.
  if (subscription)
    head.insert(head.end(), {"FAILED", "DELIVERY", "PENDING", "OLDEST"});
  if (channel)
    head.insert(head.end(), {"STORAGE", "RETENTION", "EVENTS", "SIZE"});
  for (auto& x : items) {
    auto& row = rows.emplace_back();
    if (with_namespace)
      row.push_back(text_at(x, {"metadata", "namespace"}));
    row.push_back(text_at(x, {"metadata", "name"}));
    if (channel)
      row.push_back(url_of(x));
    row.push_back(age_of(x, now_ms));
    if (subscription)
      row.push_back(text_at(x, {"status", "eventd", "lag"}));
    auto ready = readiness_of(x);
    row.insert(row.end(), {ready.status, ready.reason});
    if (subscription)
      row.insert(row.end(), {text_at(x, {"status", "eventd", "failed"}),
                             text_at(x, {"status", "eventd", "delivery"}),
                             text_at(x, {"status", "eventd", "pending"}),
                             age_of_oldest(x, now_ms)});
    if (channel) {
      auto log = log_facts_of(x);
      row.insert(row.end(), {log.storage, log.retention, log.events, log.size});
    }
  }
  return rows;
}

void row_reader::read_columns(const json::array& definitions) {
  header_.clear();
  columns_.clear();
  if (style_.with_namespace)
    header_.push_back("NAMESPACE");
  size_t cell = 0;
  for (auto& x : definitions) {
    auto priority = text_at(x, {"priority"});
    auto name = ascii::upper(text_at(x, {"name"}));
    if (style_.wide || priority.empty() || priority == "0") {
      columns_.push_back({cell, name == "NAME"});
      header_.push_back(std::move(name));
    } else if (kind_.name == "Queue" && name == "QUEUE") {
      amqp_cell_ = cell;
    }
    ++cell;
  }
}

void row_reader::name_row(table_row& row, const std::string& amqp_name) {
  auto& cell = row.at(style_.with_namespace ? 1 : 0);
  auto name = (style_.with_kind ? kind_.qualified() + "/" : "") + amqp_name;
  if (amqp_name.empty() || name == cell)
    return;
  if (style_.for_person) {
    cell = std::move(name);
    return;
  }
  row.push_back(amqp_name);
  header_.resize(row.size(), kind_.name == "Queue" ? "QUEUE" : "EXCHANGE");
}

std::vector<table_row> row_reader::read_table(const json::value& answer) {
  if (const auto& x = array_at(answer, {"columnDefinitions"}); !x.empty())
    read_columns(x);
  std::vector<table_row> out;
  for (auto& x : array_at(answer, {"rows"})) {
    auto& row = out.emplace_back();
    if (style_.with_namespace)
      row.push_back(text_at(x, {"object", "metadata", "namespace"}));
    const auto& cells = array_at(x, {"cells"});
    for (auto& column : columns_) {
      auto text = column.cell < cells.size() ? text_of(cells[column.cell]) : "";
      row.push_back(column.is_name && style_.with_kind
                      ? kind_.qualified() + "/" + text
                      : text);
    }
    if (amqp_cell_ < cells.size())
      name_row(row, text_of(cells[amqp_cell_]));
  }
  return out;
}

std::vector<table_row> row_reader::read(const json::value& answer,
                                        int64_t now_ms) {
  if (text_at(answer, {"kind"}) == "Table")
    return read_table(answer);
  auto objects = objects_in(answer);
  auto rows = rows_of(kind_.name, objects, style_.with_namespace, now_ms);
  header_ = std::move(rows.front());
  rows.erase(rows.begin());
  if (style_.with_kind)
    for (auto& x : rows)
      x[style_.with_namespace ? 1 : 0].insert(0, kind_.qualified() + "/");
  for (size_t i = 0; i < rows.size(); ++i)
    name_row(rows[i], amqp_name_of(objects[i]));
  return rows;
}

} // namespace eventd::eventctl
