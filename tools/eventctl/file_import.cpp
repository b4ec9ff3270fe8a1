// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/file_import.hpp"

#include <algorithm>
#include <iostream>
#include <set>

#include <fmt/format.h>

#include "actors/channel/same_event.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/repeat_marker.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/shorthand.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

/// A filter may have 4 KiB. Percent-encoding may triple that in the URL.
constexpr size_t lookup_bytes_max = 3'000;

bool fits_a_lookup(std::string_view text) {
  return text.size() < 500 && text.find('\\') == std::string::npos;
}

/// The hashes by which an import recognises an event.
struct event_print {
  explicit event_print(const event_view& event)
    : key(actors::sip_hash(
        actors::sip_hash(actors::process_secret(), event.source()),
        event.id())),
      content(actors::hash_of_content(event)) {
    // A dead letter is not the event that has failed.
    if (auto dead = event.find("eventddeadoffset"))
      content += actors::sip_hash(key, dead->value)[0];
  }

  /// For the later events with this id and this content.
  id_entry::hash key_of_copies() const {
    return actors::sip_hash(key, std::to_string(content));
  }

  id_entry::hash key;
  uint64_t content;
};

/// A log can have an id twice, and its export then tells the events apart.
/// Returns 0 if this line does not.
uint64_t copy_mark_of(std::string_view json, const tools::server_marks& marks) {
  auto mark = marks.offset
                ? std::to_string(*marks.offset) + std::string{marks.time}
              : json.contains(runtime::cloudevents::repeat_extension)
                ? string_at(json, runtime::cloudevents::repeat_extension)
                : "";
  return mark.empty() ? 0 : std::hash<std::string>{}(mark) | 1U;
}

failure at_line(size_t line, const failure& why) {
  return {why.code, "line " + std::to_string(line) + ": " + why.detail};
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

result<void> file_import::read_event(const file_record& record,
                                     file_event& event) const {
  event.json.clear();
  event.line = record.line;
  event.is_plain = from_.csv || !is_cloud_event(record.json);
  event.is_named = !event.is_plain || !from_.recipe.id_field.empty();
  if (!event.is_plain) {
    event.marks = EVENTD_TRY(tools::append_unmarked(
      event.json, record.json, {.keeps_time = true, .may_be_edited = true}));
    return {};
  }
  event.marks = {};
  event.json = tools::json_of(EVENTD_TRY(event_for(record.json, from_.recipe)));
  if (!from_.csv && plain_count_ == 0 && !raw_at(record.json, "id").empty()
      && !raw_at(record.json, "source").empty()
      && !raw_at(record.json, "type").empty())
    std::cerr << "warning: line " << record.line
              << " has an id, source and type, but no specversion, so it "
                 "becomes the data of a new event\n";
  return {};
}

result<void> file_import::each_event(const event_visitor& visit) {
  file_event event;
  auto visit_record = [&](const file_record& record) -> result<void> {
    ++event.index;
    if (auto read = read_event(record, event); !read)
      return at_line(record.line, read.error());
    return visit(event);
  };
  return from_.csv ? read_csv(*input_, format_, visit_record)
                   : read_json_records(*input_, visit_record);
}

result<void> file_import::check_event(const file_event& event) {
  auto parsed = tools::parse_event(event.json);
  if (!parsed)
    return at_line(event.line, parsed.error());
  auto view = (*parsed)[0];
  if (view.data().size() > limits::body_bytes_max)
    return at_line(event.line,
                   {ec::payload_too_large,
                    "the data has more than 16 MiB, which no server takes"});
  ++count_;
  plain_count_ += event.is_plain ? 1 : 0;
  if (!event.is_named)
    return {};
  if (named_count_++ == 0 || only_source_ != view.source())
    only_source_ = named_count_ == 1 ? view.source() : "";
  fits_lookups_
    = fits_lookups_ && fits_a_lookup(view.id()) && fits_a_lookup(view.source());
  event_print print{view};
  auto mark = copy_mark_of(event.json, event.marks);
  auto first = EVENTD_TRY(ids_.find(print.key));
  if (first.index == 0)
    return ids_.store(
      {print.key, event.index, event.line, print.content, mark});
  if (mark != first.mark) {
    ++first.copies;
    return ids_.store(first);
  }
  if (first.content == print.content)
    return {};
  return failure{
    ec::invalid_event,
    fmt::format("lines {} and {} differ, but have the same id '{}'; {}",
                first.line, event.line, view.id(),
                event.is_plain ? "--id-field must name a field that is unique"
                               : "each event of a source needs its own")};
}

result<void> file_import::check() {
  auto input = text_input::open(from_.path, from_.encoding);
  if (!input && input.error() != ec::invalid_request)
    return input.error();
  auto is_json = !from_.csv;
  auto read = [&]() -> result<void> {
    input_ = EVENTD_TRY(std::move(input));
    EVENTD_TRY(input_->read_more());
    auto first = input_->text().find_first_not_of(" \t\r\n[\x1e");
    is_json = first != std::string::npos && input_->text()[first] == '{';
    auto layout = from_.csv ? EVENTD_TRY(find_csv_layout(*input_, *from_.csv))
                            : csv_layout{};
    format_ = layout.format;
    EVENTD_TRY(
      each_event([this](const auto& event) { return check_event(event); }));
    for (const auto& note : layout.notes)
      std::cerr << "note: " << tools::printable(note) << '\n';
    return {};
  };
  auto done = read();
  if (done)
    return done;
  const auto& why = done.error();
  const auto* advice
    = why == ec::invalid_request
        ? (from_.csv ? " (in a spreadsheet: \"CSV UTF-8\"), or give --encoding"
                     : ", or give --encoding")
      : why != ec::invalid_event || is_json != from_.csv.has_value() ? ""
      : is_json ? "; for JSON, use --ndjson"
                : "; for CSV, use --csv";
  return failure{why.code,
                 tools::shown_path(from_.path) + ": " + why.detail + advice};
}

result<void> file_import::mark_stored(std::string_view line) {
  std::string json;
  auto parsed = tools::append_unmarked(json, line) ? tools::parse_event(json)
                                                   : failure{ec::invalid_event};
  if (!parsed)
    return {}; // It cannot be one of the file, whose events are all valid.
  event_print print{(*parsed)[0]};
  auto first = EVENTD_TRY(ids_.find(print.key));
  if (first.index == 0)
    return {};
  auto is_same = first.content == print.content;
  // A row may have been edited since. A CloudEvent that differs is another one.
  if (first.stored == 0 && (is_same || plain_count_ == count_)) {
    changed_count_ += is_same ? 0 : 1;
    first_changed_line_
      = std::min(first_changed_line_, is_same ? UINT64_MAX : first.line);
    first.stored = 1;
    return ids_.store(first);
  }
  if (first.copies == 0)
    return {};
  auto copies = EVENTD_TRY(ids_.find(print.key_of_copies()));
  copies.index = first.index;
  ++copies.stored;
  return ids_.store(copies);
}

result<void> file_import::find_stored(tools::http_client& server,
                                      const tools::object_ref& log) {
  // Looking up one id costs about as much as reading so many events.
  constexpr uint64_t events_per_lookup = 200;
  if (plain_count_ == 0
      && (log.plural == "queues" || log.plural.ends_with("sinks")))
    return failure{ec::invalid_request,
                   "a queue or sink may have passed them on"};
  auto indexed = EVENTD_TRY(count_indexed(server, log));
  // The server is silent while its filter skips events.
  tools::event_stream stream{tools::http_client{
    server.address(), {.answer_timeout = std::chrono::hours{1}}}};
  auto look_up = [&](const std::string& filter) -> result<void> {
    EVENTD_TRY(stream.open(log.channel(), {.filter = filter}));
    for (std::string_view lines; !(lines = EVENTD_TRY(stream.next())).empty();)
      while (!lines.empty())
        EVENTD_TRY(mark_stored(take_word(lines, '\n')));
    return {};
  };
  if (indexed <= events_per_lookup * named_count_ || !fits_lookups_)
    return look_up(only_source_.empty() || !fits_lookups_
                     ? ""
                     : "source = " + sql_string(only_source_));
  std::set<std::string> asked; // Bounded by a 200th of the channel.
  std::string ids;
  auto look_up_ids
    = [&] { return look_up("id IN (" + std::exchange(ids, {}) + ')'); };
  EVENTD_TRY(each_event([&](const file_event& event) -> result<void> {
    if (!event.is_named)
      return {};
    auto id = sql_string(EVENTD_TRY(tools::parse_event(event.json))[0].id());
    if (asked.insert(id).second)
      ids += (ids.empty() ? "" : ",") + id;
    return ids.size() < lookup_bytes_max ? result<void>{} : look_up_ids();
  }));
  return ids.empty() ? result<void>{} : look_up_ids();
}

void file_import::skip_stored(
  tools::http_client& server,
  const std::vector<tools::object_ref>& candidates) {
  if (named_count_ == 0)
    return;
  auto done = tools::first_found(
    candidates, [&](const auto& log) { return find_stored(server, log); });
  // If the channel is missing, the publish says so.
  if (!done && done.error() != ec::not_found)
    std::cerr << "warning: only the channel's dedup window can drop the events "
                 "of an earlier import, because they cannot be looked up: "
              << tools::one_line(done.error()) << '\n';
  if (changed_count_ > 0)
    std::cerr << "warning: " << changed_count_
              << " record(s) differ from the stored event with their id, first "
                 "in line "
              << first_changed_line_
              << ", and are not stored; to store them, give another --source\n";
}

/// @param is_repeated is set if the file has the id for several events
result<bool> file_import::is_new(const file_event& event, bool& is_repeated) {
  if (!event.is_named)
    return true;
  event_print print{EVENTD_TRY(tools::parse_event(event.json))[0]};
  auto first = EVENTD_TRY(ids_.find(print.key));
  is_repeated = first.copies > 0;
  if (first.index == event.index)
    return first.stored == 0;
  if (copy_mark_of(event.json, event.marks) == first.mark)
    return false;
  auto copies = EVENTD_TRY(ids_.find(print.key_of_copies()));
  if (copies.stored == 0)
    return true;
  --copies.stored;
  EVENTD_TRY(ids_.store(copies));
  return false;
}

result<void> file_import::each_new_event(const record_visitor& visit) {
  tools::repeat_marker repeats;
  return each_event([&](file_event& event) -> result<void> {
    auto is_repeated = false;
    auto is_wanted = EVENTD_TRY(is_new(event, is_repeated));
    // The marker would remember each id that it sees.
    if (is_repeated || event.json.contains("eventddeadoffset"))
      repeats.look_at(event.json, event.marks);
    skipped_ += is_wanted ? 0 : 1;
    return is_wanted ? visit({event.json, event.line}) : result<void>{};
  });
}

} // namespace eventd::eventctl
