// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/file_import.hpp"

#include <algorithm>
#include <iostream>

#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/csv.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/shorthand.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

/// A filter may have 4 KiB. Percent-encoding may triple that in the URL.
constexpr size_t lookup_bytes_max = 3'000;

bool fits_a_lookup(const std::string& text) {
  return text.size() < 500 && text.find('\\') == std::string::npos;
}

/// A read changes the line breaks of the data.
bool has_same_data(std::string_view event, std::string_view other) {
  auto mine = raw_at(event, "data");
  auto theirs = raw_at(other, "data");
  if (mine == theirs)
    return true;
  auto parsed = parse_answer(mine);
  auto parsed_other = parse_answer(theirs);
  return parsed && parsed_other && *parsed == *parsed_other;
}

/// Returns the number of events that the channel has, or 0 if it has no index.
result<uint64_t> count_indexed(tools::http_client& server,
                               const tools::object_ref& log) {
  const auto* group = log.plural == "brokers"    ? "eventing.knative.dev"
                      : log.plural == "channels" ? "messaging.knative.dev"
                                                 : "eventd.dev";
  auto object = fetch(server, std::string{"/apis/"} + group + "/v1/namespaces/"
                                + log.ns + '/' + log.plural + '/' + log.name);
  // A caller who may not read the object may still read its events.
  auto engine = object ? text_at(*object, {"status", "eventd", "engine"}) : "";
  if (engine == "memory")
    return 0;
  if (!engine.empty() && engine != "eventd")
    return failure{ec::invalid_request, "a channel in an engine has no index"};
  tools::event_stream stream{tools::http_client{server.address()}};
  auto ends = EVENTD_TRY(stream.open(log.channel(), {.to = "earliest"}));
  return ends.end.value_or(0) - ends.earliest.value_or(0);
}

} // namespace

result<void> file_import::add(file_record record, const options& from) {
  if (from.is_csv || !is_cloud_event(record.json)) {
    auto event = event_for(record.json, from.recipe);
    if (!event)
      return failure{event.error().code, "line " + std::to_string(record.line)
                                           + ": " + event.error().detail};
    if (!from.is_csv && wrapped_.empty() && !raw_at(record.json, "id").empty()
        && !raw_at(record.json, "source").empty()
        && !raw_at(record.json, "type").empty())
      std::cerr << "warning: line " << record.line
                << " has an id, source and type, but no specversion, so it "
                   "becomes the data of a new event\n";
    record.json = wrapped_.emplace_back(tools::json_of(*event));
    if (!from.recipe.id_field.empty())
      named_.push_back({event->source, event->id, events_.size()});
  }
  events_.push_back(record);
  return {};
}

/// Empties the JSON of a record that is in the file twice. Two different ones
/// with one id are an error, because the channel would drop the second.
result<void> file_import::check_ids() {
  std::ranges::sort(named_);
  const named_event* first = nullptr;
  for (const auto& next : named_) {
    if (first == nullptr || first->source != next.source
        || first->id != next.id) {
      first = &next;
      continue;
    }
    const auto& original = events_[first->index];
    auto& copy = events_[next.index];
    if (std::exchange(copy.json, {}) != original.json)
      return failure{ec::invalid_event,
                     "lines " + std::to_string(original.line) + " and "
                       + std::to_string(copy.line)
                       + " differ, but have the same id '" + next.id
                       + "'; --id-field must name a field that is unique"};
  }
  return {};
}

result<void> file_import::load(const options& from) {
  auto text = tools::read_text(from.path);
  if (!text && from.is_csv && text.error() == ec::invalid_request)
    return failure{text.error().code,
                   text.error().detail + " (in a spreadsheet: \"CSV UTF-8\")"};
  text_ = EVENTD_TRY(std::move(text));
  auto first = text_.find_first_not_of(" \t\r\n[\x1e");
  auto is_json = first != std::string::npos && text_[first] == '{';
  auto read = [&]() -> result<void> {
    if (!from.is_csv) {
      for (auto record : EVENTD_TRY(records_of(text_)))
        EVENTD_TRY(add(record, from));
      return check_ids();
    }
    auto rows = EVENTD_TRY(read_csv(text_, from.delimiter));
    for (const auto& row : rows)
      EVENTD_TRY(add({row.json, row.line}, from));
    // Nothing else shows that a first row of words was meant as data.
    if (!rows.empty())
      std::cerr << "note: the columns are "
                << tools::printable(field_names(rows.front().json)) << '\n';
    return check_ids();
  };
  if (auto done = read(); !done)
    return failure{done.error().code,
                   tools::shown_path(from.path) + ": " + done.error().detail
                     + (is_json != from.is_csv ? ""
                        : is_json              ? "; for JSON, use --ndjson"
                                               : "; for CSV, use --csv")};
  return {};
}

/// Returns filters that together match each stored event with one of the ids.
std::vector<std::string> file_import::filters_for(uint64_t indexed) const {
  // Looking up one id costs about as much as reading so many events.
  constexpr uint64_t events_per_lookup = 200;
  auto fits = [](const named_event& event) {
    return fits_a_lookup(event.id) && fits_a_lookup(event.source);
  };
  if (indexed <= events_per_lookup * named_.size()
      || !std::ranges::all_of(named_, fits)) {
    const auto& source = named_.front().source;
    auto is_one = source == named_.back().source && fits_a_lookup(source);
    return {is_one ? "source = " + sql_string(source) : ""};
  }
  std::vector<std::string> filters;
  for (auto next = named_.begin(); next != named_.end();) {
    const auto& source = next->source;
    std::string ids;
    for (; next != named_.end() && next->source == source
           && ids.size() < lookup_bytes_max;
         ++next)
      ids += (ids.empty() ? "" : ",") + sql_string(next->id);
    filters.push_back("id IN (" + ids + ") AND source = " + sql_string(source));
  }
  return filters;
}

/// Empties the JSON of the record that this stored event was made from.
void file_import::mark_stored(std::string_view stored) {
  named_event name{string_at(stored, "source"), string_at(stored, "id")};
  auto same = std::ranges::lower_bound(named_, name);
  if (same == named_.end() || same->id != name.id
      || same->source != name.source)
    return;
  auto& own = events_[same->index];
  if (auto json = std::exchange(own.json, {});
      !json.empty() && !has_same_data(json, stored))
    changed_lines_.push_back(own.line);
}

result<void> file_import::find_stored(tools::http_client& server,
                                      const tools::object_ref& log) {
  auto indexed = EVENTD_TRY(count_indexed(server, log));
  // The server is silent while its filter skips events.
  tools::event_stream stream{tools::http_client{
    server.address(), {.answer_timeout = std::chrono::hours{1}}}};
  for (const auto& filter : filters_for(indexed)) {
    EVENTD_TRY(stream.open(log.channel(), {.filter = filter}));
    for (std::string_view lines; !(lines = EVENTD_TRY(stream.next())).empty();)
      while (!lines.empty())
        mark_stored(take_word(lines, '\n'));
  }
  return {};
}

void file_import::skip_stored(
  tools::http_client& server,
  const std::vector<tools::object_ref>& candidates) {
  if (named_.empty())
    return;
  auto done = tools::first_found(
    candidates, [&](const auto& log) { return find_stored(server, log); });
  // If the channel is missing, the publish says so.
  if (!done && done.error() != ec::not_found)
    std::cerr << "warning: only the channel's dedup window can drop the events "
                 "of an earlier import, because they cannot be looked up: "
              << tools::one_line(done.error()) << '\n';
  if (!changed_lines_.empty())
    std::cerr << "warning: " << changed_lines_.size()
              << " record(s) differ from the stored event with their id, first "
                 "in line "
              << std::ranges::min(changed_lines_)
              << ", and are not stored; to store them, give another --source\n";
}

std::vector<file_record> file_import::take_new_events() {
  named_.clear();
  std::erase_if(events_,
                [](const file_record& event) { return event.json.empty(); });
  return std::move(events_);
}

} // namespace eventd::eventctl
