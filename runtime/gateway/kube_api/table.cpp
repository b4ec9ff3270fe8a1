// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/table.hpp"

#include <algorithm>
#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/gateway/kube_api/shown.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

namespace {

namespace json = boost::json;

using actors::column;
using cloudevents::json_object_writer;

constexpr std::string_view name_path = "metadata.name";

/// `kubectl apply` keeps the whole manifest here, including its secrets.
constexpr std::string_view applied_manifest
  = "kubectl.kubernetes.io/last-applied-configuration";

// -- values -------------------------------------------------------------------

/// Appends a value, with a comma if it is not the first. Skips objects and
/// lists.
void append_text(std::string& out, const json::value& x) {
  if (x.is_null() || x.is_structured())
    return;
  if (!out.empty())
    out += ',';
  if (x.is_string())
    out.append(x.get_string().data(), x.get_string().size());
  else
    out += json::serialize(x);
}

/// Takes the next part from the front of a path: "ports" of
/// "ports[*].port", then "*", then "port".
std::string_view take_part(std::string_view& path) {
  auto in_brackets = path.starts_with('[');
  auto begin = in_brackets ? size_t{1} : size_t{0};
  auto end = std::min(in_brackets ? path.find(']') : path.find_first_of(".["),
                      path.size());
  auto part = path.substr(begin, end - begin);
  path.remove_prefix(std::min(end + begin, path.size()));
  if (path.starts_with('.'))
    path.remove_prefix(1);
  return part;
}

/// Appends all values at `path`. In a list, "*" selects each element, and any
/// other word selects the element with this `type`.
void append_values(std::string& out, const json::value& x,
                   std::string_view path) {
  if (path.empty())
    return append_text(out, x);
  auto part = take_part(path);
  if (const auto* members = x.if_object()) {
    if (const auto* member = members->if_contains(part))
      append_values(out, *member, path);
  } else if (const auto* elements = x.if_array()) {
    for (const auto& element : *elements)
      if (part == "*"
          || (element.is_object()
              && actors::string_at(element.get_object(), "type") == part))
        append_values(out, element, path);
  }
}

std::string age_of(const std::string& time, int64_t now_ms) {
  auto at = parse_rfc3339(time);
  return at ? age_text(now_ms - *at) : "<unknown>";
}

/// @param document an object
std::string text_of(const column& column, const table_view& view,
                    const json::value& document) {
  if (column.text)
    return column.text(document.get_object());
  std::string text;
  append_values(text, document, column.path);
  // A figure is there only while it applies.
  if (column.is_time
      && !(text.empty() && column.path.starts_with("status.eventd.")))
    return age_of(text, view.now_ms);
  return text;
}

// -- the object of a row ------------------------------------------------------

/// Removes the secret field, and the annotation that may repeat it.
void hide_secret(json::object& document, std::string_view secret_field) {
  if (secret_field.empty())
    return;
  document.erase(secret_field);
  auto* metadata = document.if_contains("metadata");
  auto* notes = metadata && metadata->is_object()
                  ? metadata->get_object().if_contains("annotations")
                  : nullptr;
  if (notes && notes->is_object())
    notes->get_object().erase(applied_manifest);
}

std::string whole_object(const table_view& view,
                         const actors::stored_object& x) {
  auto document = shown(x, view.base_url, nullptr, view.version);
  hide_secret(document, x.kind->secret_field);
  return json::serialize(document);
}

/// @param document is changed, and cannot be used afterwards
std::string metadata_only(const actors::stored_object& x,
                          json::object& document) {
  hide_secret(document, x.kind->secret_field);
  auto& metadata = document["metadata"];
  if (auto* members = metadata.if_object()) {
    members->erase("managedFields"); // It is long, and no table shows it.
    (*members)["resourceVersion"] = std::to_string(x.version);
  }
  return R"({"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1",)"
         R"("metadata":)"
         + json::serialize(metadata) + '}';
}

void write_definition(json_object_writer& out, const column& x) {
  out.string("name", x.name);
  out.string("type", "string");
  // The format tells kubectl which cell to prefix with the kind.
  out.string("format", x.path == name_path ? "name" : "");
  out.string("description", x.about);
  out.number("priority", x.wide ? 1 : 0);
}

} // namespace

void begin_table(std::string& out, const table_view& view,
                 const list_position& position, bool columns) {
  json_object_writer table{out};
  table.string("kind", "Table");
  table.string("apiVersion", "meta.k8s.io/v1");
  auto metadata = table.object("metadata");
  metadata.string("resourceVersion", position.version);
  metadata.string_if_set("continue", position.next_page);
  if (position.remaining > 0)
    metadata.number("remainingItemCount", position.remaining);
  metadata.close();
  if (columns)
    table.objects("columnDefinitions", view.kind->columns, write_definition);
  else
    table.raw("columnDefinitions", "null");
  table.raw("rows", "[");
}

void append_row(std::string& out, const table_view& view,
                const actors::stored_object& x) {
  EVENTD_ASSERT(x.kind == view.kind);
  json::value document = shown(x, view.base_url, view.statistics);
  out += R"({"cells":[)";
  for (const auto& cell : view.kind->columns) {
    if (out.back() != '[')
      out += ',';
    if (auto text = text_of(cell, view, document); text.empty())
      out += "null";
    else
      cloudevents::append_json_string(out, text);
  }
  out += R"(],"object":)";
  switch (view.object) {
  case row_object::metadata:
    out += metadata_only(x, document.get_object());
    break;
  case row_object::whole:
    out += whole_object(view, x);
    break;
  case row_object::none:
    out += "null";
    break;
  }
  out += '}';
}

void end_table(std::string& out) {
  out += "]}";
}

std::string age_text(int64_t ms) {
  /// An age of less than `less_than` seconds is written in `unit`, followed by
  /// `smaller` unless that part is zero.
  struct precision {
    int64_t less_than;
    int64_t unit;
    char name;
    int64_t smaller;
    char smaller_name;
  };
  constexpr int64_t minute = 60;
  constexpr int64_t hour = 60 * minute;
  constexpr int64_t day = 24 * hour;
  constexpr int64_t year = 365 * day;
  constexpr auto table = std::to_array<precision>({
    {2 * minute, 1, 's', 0, 0},
    {10 * minute, minute, 'm', 1, 's'},
    {3 * hour, minute, 'm', 0, 0},
    {8 * hour, hour, 'h', minute, 'm'},
    {2 * day, hour, 'h', 0, 0},
    {8 * day, day, 'd', hour, 'h'},
    {2 * year, day, 'd', 0, 0},
    {8 * year, year, 'y', day, 'd'},
  });
  auto seconds = ms / 1'000;
  if (seconds < -1) // Kubernetes, too, allows clocks to differ by a second.
    return "<invalid>";
  seconds = std::max<int64_t>(seconds, 0);
  const auto* row = std::ranges::find_if(
    table, [&](const auto& x) { return seconds < x.less_than; });
  if (row == table.end())
    return std::to_string(seconds / year) + 'y';
  auto text = std::to_string(seconds / row->unit) + row->name;
  if (row->smaller == 0 || seconds % row->unit < row->smaller)
    return text;
  return text + std::to_string(seconds % row->unit / row->smaller)
         + row->smaller_name;
}

} // namespace eventd::runtime
