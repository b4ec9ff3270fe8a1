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

/// In an engine, each lookup would read the whole topic.
result<void> check_lookups(tools::http_client& server,
                           const tools::object_ref& log) {
  const auto* group = log.plural == "brokers"    ? "eventing.knative.dev"
                      : log.plural == "channels" ? "messaging.knative.dev"
                                                 : "eventd.dev";
  auto object = fetch(server, std::string{"/apis/"} + group + "/v1/namespaces/"
                                + log.ns + '/' + log.plural + '/' + log.name);
  // A caller who may not read the object may still read its events.
  auto engine = object ? text_at(*object, {"status", "eventd", "engine"}) : "";
  if (!engine.empty() && engine != "eventd" && engine != "memory")
    return failure{ec::invalid_request, "a channel in an engine has no index"};
  return {};
}

} // namespace

result<void> file_import::add(file_record record, const options& from) {
  if (from.is_csv || !is_cloud_event(record.json)) {
    auto event = event_for(record.json, from.recipe);
    if (!event)
      return failure{event.error().code, "line " + std::to_string(record.line)
                                           + ": " + event.error().detail};
    record.json = wrapped_.emplace_back(tools::json_of(*event));
    if (!from.recipe.id_field.empty())
      named_.push_back({event->source, event->id, events_.size()});
  }
  events_.push_back(record);
  return {};
}

/// The channel would drop the second of two different records with one id.
result<void> file_import::check_ids() {
  std::ranges::sort(named_);
  auto clash = std::ranges::adjacent_find(
    named_, [this](const named_event& first, const named_event& second) {
      return first.source == second.source && first.id == second.id
             && events_[first.index].json != events_[second.index].json;
    });
  if (clash == named_.end())
    return {};
  return failure{ec::invalid_event,
                 "lines " + std::to_string(events_[clash[0].index].line)
                   + " and " + std::to_string(events_[clash[1].index].line)
                   + " differ, but have the same id '" + clash->id
                   + "'; --id-field must name a field that is unique"};
}

result<void> file_import::load(const options& from) {
  auto text = tools::read_text(from.path);
  if (!text && from.is_csv && text.error() == ec::invalid_request)
    return failure{text.error().code,
                   text.error().detail + "; save the sheet as \"CSV UTF-8\""};
  text_ = EVENTD_TRY(std::move(text));
  auto read = [&]() -> result<void> {
    if (from.is_csv)
      for (const auto& row : EVENTD_TRY(read_csv(text_, from.delimiter)))
        EVENTD_TRY(add({row.json, row.line}, from));
    else
      for (auto record : EVENTD_TRY(records_of(text_)))
        EVENTD_TRY(add(record, from));
    return check_ids();
  };
  if (auto done = read(); !done)
    return failure{done.error().code,
                   tools::shown_path(from.path) + ": " + done.error().detail};
  return {};
}

/// Empties the JSON of each named event that the channel has.
result<void> file_import::mark_stored(tools::http_client& server,
                                      const tools::channel_name& channel) {
  tools::event_stream stream{tools::http_client{server.address()}};
  for (auto next = named_.begin(); next != named_.end();) {
    auto first = next;
    std::string ids;
    for (; next != named_.end() && next->source == first->source
           && ids.size() < lookup_bytes_max;
         ++next) {
      if (!fits_a_lookup(next->id) || !fits_a_lookup(next->source))
        return failure{ec::invalid_request,
                       "an id is very long, or has a backslash"};
      ids += (ids.empty() ? "" : ",") + sql_string(next->id);
    }
    EVENTD_TRY(
      stream.open(channel, {.filter = "id IN (" + ids + ") AND source = "
                                      + sql_string(first->source)}));
    for (std::string_view lines; !(lines = EVENTD_TRY(stream.next())).empty();)
      while (!lines.empty()) {
        auto id = string_at(take_word(lines, '\n'), "id");
        for (const auto& same :
             std::ranges::equal_range(first, next, id, {}, &named_event::id))
          events_[same.index].json = {};
      }
  }
  return {};
}

uint64_t
file_import::skip_stored(tools::http_client& server,
                         const std::vector<tools::object_ref>& candidates) {
  if (named_.empty())
    return 0;
  auto done = tools::first_found(
    candidates, [&](const tools::object_ref& log) -> result<void> {
      EVENTD_TRY(check_lookups(server, log));
      return mark_stored(server, log.channel());
    });
  // If the channel is missing, the publish says so.
  if (!done && done.error() != ec::not_found)
    std::cerr << "warning: only the channel's dedup window can drop the events "
                 "of an earlier import, because they cannot be looked up: "
              << tools::one_line(done.error()) << '\n';
  named_.clear();
  return std::erase_if(
    events_, [](const file_record& event) { return event.json.empty(); });
}

} // namespace eventd::eventctl
