// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <iostream>
#include <memory>

#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/address.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/data_flag.hpp"
#include "tools/eventctl/publisher.hpp"
#include "tools/eventctl/shorthand.hpp"
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace eventd::eventctl {

namespace {

using tools::exit_code;

struct publish_options {
  std::string channel;
  event_recipe recipe;
  std::vector<std::string> extensions;
  std::vector<std::string> extension_fields;
  std::string data;
  std::string ndjson;
  std::string csv;
  std::string delimiter;
  std::string quoting;
  std::string encoding;
  bool structured = false;
  std::string at;
  std::string delay;
  bool replace = false;
  publish_condition condition;

  const std::string& file() const { return csv.empty() ? ndjson : csv; }
};

result<time_wish> time_wish_of(const publish_options& x) {
  if (!x.delay.empty()) {
    auto iso = iso_duration(x.delay);
    if (!iso)
      return failure{ec::invalid_config, "--delay: " + iso.error().detail};
    return time_wish{{{"Eventd-Delay", *iso}},
                     iso->find_first_of("123456789") != iso->npos};
  }
  if (x.at.empty() && x.replace)
    return failure{ec::invalid_config,
                   "--replace needs --at or --delay; --delay 0 means now"};
  if (x.at.empty())
    return time_wish{};
  auto ms = parse_time(x.at);
  if (!ms)
    return failure{ec::invalid_config, "--at: " + ms.error().detail};
  auto is_later = *ms > runtime::wall_ms();
  if (!is_later)
    std::cerr << "note: --at " << tools::printable(x.at)
              << " is in the past, which means now\n";
  return time_wish{{{"Eventd-Deliver-At", tools::printable(x.at)}}, is_later};
}

result<publish_condition> condition_of(const publish_options& x) {
  std::string_view rest = x.condition.position;
  if (rest.empty())
    return publish_condition{};
  auto epoch = parse_number(take_word(rest, ':'));
  auto offset = parse_number(rest);
  if (!epoch || !offset)
    return failure{ec::invalid_config,
                   "--if-unchanged-from takes EPOCH:OFFSET, as eventctl read "
                   "--position-file writes it"};
  return publish_condition{
    std::to_string(*epoch) + ':' + std::to_string(*offset),
    EVENTD_TRY(tools::filter_sql(x.condition.filter, "--conflict-filter"))};
}

result<tools::event_fields> single_event(const publish_options& x) {
  auto event = x.recipe.common;
  if (event.type.empty())
    event.type = "dev.eventd.message";
  if (event.source.empty())
    event.source = default_source;
  event.data = EVENTD_TRY(data_of(x.data, event.content_type));
  if (event.id.empty())
    event.id = tools::random_id();
  return event;
}

/// Each of these would silently do nothing, or the wrong thing.
result<void> check_publish_flags(tools::command command,
                                 const publish_options& x) {
  auto misuse = [](std::string why) {
    return failure{ec::invalid_config, std::move(why)};
  };
  if (!x.csv.empty() && !command.has("--type") && !command.has("--type-field"))
    return misuse("--csv needs the --type of the events, or --type-field");
  if (x.delimiter.size() > 1 && x.delimiter != "tab" && x.delimiter != "\\t")
    return misuse("--delimiter is one character, such as ';', or the word tab");
  if (!x.file().empty())
    return {};
  for (const std::string flag :
       {"--id-field", "--type-field", "--subject-field", "--extension-field",
        "--encoding"})
    if (command.has(flag))
      return misuse(flag + " needs --ndjson FILE or --csv FILE");
  if (runtime::cloudevents::names_mode(x.recipe.common.content_type))
    return misuse("--data is the data of a new event, not a whole event: send "
                  "a file of events with --ndjson FILE, - for stdin");
  if (x.replace && x.recipe.common.id.empty())
    return misuse("--replace needs the --id of the event that waits");
  return {};
}

/// A shell loop needs its input left alone, so this only looks at it.
void warn_of_ignored_input() {
  struct stat input = {};
  int waiting = 0;
  if (fstat(STDIN_FILENO, &input) == 0
      && (S_ISFIFO(input.st_mode)
          || (S_ISREG(input.st_mode) && input.st_size > 0)
          || (S_ISSOCK(input.st_mode)
              && ioctl(STDIN_FILENO, FIONREAD, &waiting) == 0 && waiting > 0)))
    std::cerr << "warning: standard input is not read, so the event has no "
                 "data; to read it, add --data - for one event, or --ndjson - "
                 "for one on each line\n";
}

file_import::options import_options(const publish_options& x) {
  csv_options csv;
  if (!x.delimiter.empty())
    csv.delimiter = x.delimiter.size() == 1 ? x.delimiter.front() : '\t';
  if (!x.quoting.empty())
    csv.has_quoting = x.quoting != "none";
  return {x.file(), x.encoding,
          x.csv.empty() ? std::nullopt : std::optional{csv}, x.recipe};
}

/// With another time, the retry of a delayed event would be a new timer.
void set_time(event_recipe& recipe, const time_wish& when) {
  auto has_time = [](const auto& all) {
    return std::ranges::any_of(all,
                               [](const auto& x) { return x.first == "time"; });
  };
  if (when.headers.empty() && !has_time(recipe.common.extensions)
      && !has_time(recipe.extension_fields))
    recipe.common.extensions.emplace_back("time",
                                          to_rfc3339(runtime::wall_ms()));
}

result<void> check_file(tools::command command, const publish_options& x,
                        file_import& file) {
  EVENTD_TRY(file.check());
  if (file.count() == 0)
    std::cerr << "warning: " << tools::shown_path(x.file())
              << " has no events\n";
  if (file.plain_count() > 0)
    for (const std::string flag : {"--id", "--data", "--content-type"})
      if (command.has(flag))
        return failure{ec::invalid_config,
                       flag
                         + " is for one event; each record of a file is the "
                           "data of its own, and --id-field names its id"};
  if (file.plain_count() == file.count())
    return {};
  for (auto flag :
       {"--type", "--source", "--id", "--subject", "--data", "--content-type",
        "--structured", "--extension", "--id-field", "--type-field",
        "--subject-field", "--extension-field"})
    if (command.has(flag))
      std::cerr << "warning: " << flag << " is not used"
                << (file.plain_count() > 0 ? " for lines with specversion" : "")
                << ": the events of --ndjson have their own\n";
  return {};
}

/// A condition holds for one request, so the file is neither cut into batches
/// nor compared with the channel first.
result<exit_code> publish_file_if(tools::http_client& server,
                                  const receivers& to, file_import& file,
                                  const publish_condition& condition) {
  event_group events;
  EVENTD_TRY(file.each_new_event([&](const file_record& event) -> result<void> {
    if (events.joined.size() > record_bytes_max)
      return failure{ec::payload_too_large,
                     "the file is too large for one conditional publish"};
    events.add(event.json, event.line);
    return {};
  }));
  if (events.lines.empty())
    return failure{ec::invalid_config,
                   "--if-unchanged-from needs at least one event"};
  return publish_if(server, to, request_for(events), condition, events);
}

result<exit_code> publish(const globals& shared, tools::command command,
                          publish_options x) {
  auto to = EVENTD_TRY(
    tools::parse_name(x.channel, shared.scope.lenient(),
                      {tools::log_kinds.implied,
                       {"brokers", "sequences", "parallels", "jobsinks",
                        "kafkasinks", "rabbitmqsinks"}}));
  EVENTD_TRY(check_publish_flags(command, x));
  x.recipe.common.extensions
    = EVENTD_TRY(parse_extensions(x.extensions, "--extension"));
  x.recipe.extension_fields
    = EVENTD_TRY(parse_extensions(x.extension_fields, "--extension-field"));
  auto when = EVENTD_TRY(time_wish_of(x));
  if (x.replace)
    when.headers.emplace_back("Eventd-Replace", "true");
  set_time(x.recipe, when);
  auto condition = EVENTD_TRY(condition_of(x));
  auto is_conditional = !condition.position.empty();
  auto server = EVENTD_TRY(client_of(shared));
  if (x.file().empty()) {
    if (!command.has("--data"))
      warn_of_ignored_input();
    auto event = EVENTD_TRY(single_event(x));
    if (is_conditional)
      return publish_if(
        server, to, EVENTD_TRY(request_for(event, x.structured)), condition);
    return publish_one(server, to, event, x.structured, when);
  }
  file_import file{import_options(x)};
  EVENTD_TRY(check_file(command, x, file));
  if (is_conditional)
    return publish_file_if(server, to, file, condition);
  return publish_lines(server, to, file, tools::shown_path(x.file()), when);
}

void add_attribute_flags(tools::command flags, publish_options& x) {
  auto& event = x.recipe.common;
  flags
    .add_option("--type", &event.type,
                "What happened; default for one event: dev.eventd.message")
    .not_empty();
  flags
    .add_option("--source", &event.source,
                "Where it happened; default: /eventctl, or with --id-field "
                "/eventctl/TYPE")
    .not_empty();
  flags.add_option("--id", &event.id,
                   "Unique within its source; default: random");
  flags.add_option("--subject", &event.subject, "What it is about");
  flags
    .add_option("--extension", &x.extensions,
                "NAME=VALUE: another attribute, such as partitionkey=7; may be "
                "repeated")
    .one_at_a_time();
  flags.add_option("--data", &x.data, "TEXT, @FILE, or - for stdin");
  flags.add_option("--content-type", &event.content_type,
                   "Media type of the data; default: guessed from the data");
  flags.add_flag("--structured", x.structured,
                 "Send the event as one JSON object");
}

void add_file_flags(tools::command flags, publish_options& x) {
  flags
    .add_option("--ndjson", &x.ndjson,
                "File with JSON objects, or - for stdin. Each becomes the data "
                "of an event, unless it is a CloudEvent already")
    .not_empty();
  flags
    .add_option("--csv", &x.csv,
                "File whose first row names the columns, or - for stdin. Each "
                "other row becomes a JSON object of strings")
    .not_empty()
    .excludes("--ndjson");
  flags
    .add_option("--delimiter", &x.delimiter,
                "What separates the columns; default: the comma, semicolon or "
                "tab of the first row")
    .not_empty()
    .needs("--csv");
  flags
    .add_option("--quoting", &x.quoting,
                "double: quotes enclose values, as in a spreadsheet; none: "
                "they are data; default: whichever fits the file")
    .one_of({"double", "none"})
    .needs("--csv");
  flags
    .add_option("--encoding", &x.encoding,
                "Charset of a file without a byte-order mark, such as "
                "windows-1252; default: UTF-8")
    .not_empty();
  auto add_field = [flags](const std::string& name, std::string& field,
                           const std::string& more) {
    flags
      .add_option("--" + name + "-field", &field,
                  "Take the " + name + " from this field or column" + more)
      .not_empty()
      .excludes("--" + name);
  };
  add_field("id", x.recipe.id_field,
            ", such as order.id. A second import then stores nothing twice");
  add_field("type", x.recipe.type_field, "");
  add_field("subject", x.recipe.subject_field, "");
  flags
    .add_option("--extension-field", &x.extension_fields,
                "NAME=FIELD: take another attribute from this field or column")
    .one_at_a_time();
}

void add_delay_flags(tools::command flags, publish_options& x) {
  flags
    .add_option("--at", &x.at,
                "The events wait until this time, which needs a zone")
    .not_empty("needs a value");
  flags
    .add_option("--delay", &x.delay,
                "The events wait so long, such as 90s, 10m or 3d")
    .not_empty("needs a value")
    .excludes("--at");
  flags.add_flag("--replace", x.replace,
                 "Replace the event that waits with this source and id");
}

void add_condition_flags(tools::command flags, publish_options& x) {
  flags
    .add_option("--if-unchanged-from", &x.condition.position,
                "EPOCH:OFFSET from read --position-file. If an event from "
                "there on conflicts, store nothing and exit with 9")
    .not_empty()
    .excludes("--at")
    .excludes("--delay")
    .excludes("--replace");
  flags
    .add_option("--conflict-filter", &x.condition.filter,
                "The events that conflict, as KEY=VALUE or CloudEvents SQL; "
                "default: those with one of the published subjects, or all if "
                "an event has no subject")
    .not_empty()
    .needs("--if-unchanged-from");
}

} // namespace

void add_publish(tools::command app, const globals& shared) {
  auto x = std::make_shared<publish_options>();
  auto command = app.add_subcommand(
    "publish", "Send events to a channel, and print their offsets");
  command.footer(
    "Examples:\n"
    "  eventctl publish orders --type order.placed --data '{\"apples\": 3}'\n"
    "  eventctl publish orders --type order.placed --ndjson export.ndjson\n"
    "  eventctl publish orders --type order.placed --csv a.csv --id-field No\n"
    "  eventctl publish photos --data @cat.jpg --content-type image/jpeg\n"
    "  eventctl publish reminders --id remind-7 --delay 3d\n"
    "  eventctl publish accounts --subject a7 --if-unchanged-from $(cat pos)");
  command.add_option("CHANNEL", &x->channel, tools::log_name_help).required();
  add_attribute_flags(command.section("The event"), *x);
  add_file_flags(command.section("Many events from a file"), *x);
  add_delay_flags(command.section("Delay"), *x);
  add_condition_flags(command.section("Condition"), *x);
  command.runs([&shared, command, x] {
    auto code = publish(shared, command, *x);
    return code ? *code : tools::report(code.error());
  });
}

} // namespace eventd::eventctl
