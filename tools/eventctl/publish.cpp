// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <iostream>
#include <memory>

#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"
#include "tools/client/address.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/batches.hpp"
#include "tools/eventctl/data_flag.hpp"
#include "tools/eventctl/shorthand.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;
using receivers = std::vector<tools::object_ref>;

struct publish_options {
  std::string channel;
  tools::event_fields event;
  std::string data;
  std::string ndjson;
  bool structured = false;
  std::string at;
  std::string delay;
  bool replace = false;
};

/// What --at or --delay asks for.
struct time_wish {
  tools::header_list headers;
  bool is_later = false;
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

uint64_t duplicates_in(const tools::http_answer& answer) {
  return parse_number(answer.header("Eventd-Duplicates")).value_or(0);
}

void print_duplicates(uint64_t count) {
  if (count > 0)
    std::cerr << count << " stored before, and dropped as duplicates\n";
}

/// Prints the offset of each event that was stored now. A sink tells none, and
/// an event that waits has none yet.
void print_offsets(const tools::http_answer& answer) {
  auto first = parse_number(answer.header("Eventd-Offset"));
  auto count = parse_number(answer.header("Eventd-Count")).value_or(1);
  if (auto at = answer.header("Eventd-Deliver-At"); !first && !at.empty())
    std::cerr << (count == 0 ? "already " : "") << "scheduled for "
              << tools::printable(at)
              << (count == 0 ? "; to move an event, add --replace\n" : "\n");
  if (auto replaced = parse_number(answer.header("Eventd-Replaced")))
    std::cerr << *replaced << " replaced\n";
  if (!first)
    return;
  if (count == 0 && !answer.header("Eventd-Deliver-At").empty())
    std::cerr << "no timer was set, because the same one has just fired; "
                 "change its data, or give --at\n";
  // The only event of a request was stored before: that copy's offset.
  if (count == 0 && duplicates_in(answer) == 1)
    count = 1;
  // In an engine, the others may be in other partitions, or behind the events
  // of another writer.
  if (auto partition = parse_number(answer.header("Eventd-Partition"))) {
    if (count > 1)
      std::cerr << count << " stored; only the first offset is known, ";
    std::cerr << "in partition " << *partition << '\n';
    count = std::min<uint64_t>(count, 1);
  }
  for (uint64_t i = 0; i < count; ++i)
    std::cout << *first + i << '\n';
  std::cout.flush();
}

/// Sends to the first candidate that exists, and forgets the others. A
/// publisher may lack the right to look for it beforehand.
result<tools::http_answer> send_events(tools::http_client& server,
                                       receivers& to, tools::http_request what,
                                       const time_wish& when) {
  what.headers.insert(what.headers.end(), when.headers.begin(),
                      when.headers.end());
  result<tools::http_answer> answer = tools::http_answer{};
  auto found = tools::first_found(to, [&](const tools::object_ref& x) {
    what.target = x.channel().publish_path();
    // A channel drops an event that it has just stored. A sink does not.
    what.is_repeatable = !x.plural.ends_with("sinks");
    answer = server.call(what);
    return answer ? result<void>{} : answer.error();
  });
  if (!found)
    return found.error();
  if (found->path() != to.front().path())
    std::cerr << "published to " << found->singular() << ' ' << found->text()
              << '\n';
  to = {*found};
  return answer;
}

/// An older eventd ignores the time.
bool was_sent_early(const tools::http_answer& answer, const time_wish& when) {
  if (!when.is_later || !answer.header("Eventd-Deliver-At").empty())
    return false;
  std::cerr << "error: the node is too old to keep events for later; it has "
               "stored them, and delivers them now\n";
  return true;
}

exit_code publish_one(tools::http_client& server, receivers& to,
                      const publish_options& x, const time_wish& when) {
  auto event = x.event;
  auto data = data_of(x.data, event.content_type);
  if (!data)
    return tools::report(data.error());
  event.data = std::move(*data);
  if (event.id.empty())
    event.id = tools::random_id();
  auto text = tools::json_of(event);
  auto request
    = x.structured
        ? result<tools::http_request>{tools::structured_request({}, text)}
        : tools::binary_request({}, text);
  if (!request)
    return tools::report(request.error());
  auto answer = send_events(server, to, std::move(*request), when);
  if (!answer)
    return tools::report(answer.error());
  print_duplicates(duplicates_in(*answer));
  print_offsets(*answer);
  // Only with its id can the user cancel it.
  if (!when.headers.empty() && answer->header("Eventd-Offset").empty())
    std::cout << event.id << '\n';
  return was_sent_early(*answer, when) ? exit_code::error : exit_code::ok;
}

exit_code publish_lines(tools::http_client& server, receivers& to,
                        const std::string& file, const time_wish& when) {
  auto name = tools::shown_path(file);
  auto text = tools::read_text(file);
  if (!text)
    return tools::report(text.error());
  auto groups = groups_of(*text);
  if (!groups)
    return tools::report(
      {groups.error().code, name + ": " + groups.error().detail});
  bool some = false;
  uint64_t duplicates = 0;
  auto repeats = std::make_unique<tools::repeat_marker>();
  for (auto& group : *groups) {
    auto send = [&] {
      auto request = request_for(group, repeats.get());
      return request ? send_events(server, to, std::move(*request), when)
                     : request.error();
    };
    auto answer = send();
    if (!answer && repeats && tools::refuses_copy_mark(answer.error())) {
      std::cerr
        << "warning: " << tools::one_line(in_file(answer.error(), group))
        << "; the server may be older than 0.13. From here on, copies lose "
           "their line breaks, and events with the same id are dropped\n";
      repeats = nullptr;
      answer = send();
    }
    if (!answer) {
      print_duplicates(duplicates);
      auto why = in_file(answer.error(), group);
      // An engine may have stored a part of the batch before it went away.
      std::cerr << "error: " << name << ": " << tools::one_line(why)
                << (is_retryable(why) || why == ec::outcome_unknown
                      ? "; nothing was confirmed"
                      : "; nothing was stored")
                << " from line " << group.lines.front() << " on\n";
      return some ? exit_code::partial : tools::exit_code_of(answer.error());
    }
    some = true;
    duplicates += duplicates_in(*answer);
    print_offsets(*answer);
    if (was_sent_early(*answer, when))
      return exit_code::error;
  }
  print_duplicates(duplicates);
  return exit_code::ok;
}

exit_code publish(const globals& shared, const publish_options& x) {
  auto to = tools::parse_name(x.channel, shared.scope.lenient(),
                              {tools::log_kinds.implied,
                               {"brokers", "sequences", "parallels", "jobsinks",
                                "kafkasinks", "rabbitmqsinks"}});
  if (!to)
    return tools::report(to.error());
  if (x.ndjson.empty()
      && runtime::cloudevents::names_mode(x.event.content_type))
    return tools::report(
      {ec::invalid_config,
       "--data is the data of a new event, not a whole event: send a file of "
       "events with --ndjson FILE, - for stdin"});
  auto when = time_wish_of(x);
  if (!when)
    return tools::report(when.error());
  if (x.replace && x.event.id.empty() && x.ndjson.empty())
    return tools::report(
      {ec::invalid_config, "--replace needs the --id of the event that waits"});
  if (x.replace)
    when->headers.emplace_back("Eventd-Replace", "true");
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  return x.ndjson.empty() ? publish_one(*server, *to, x, *when)
                          : publish_lines(*server, *to, x.ndjson, *when);
}

/// The events of a file bring all of this along.
void warn_of_unused(tools::command command) {
  for (auto flag : {"--type", "--source", "--id", "--subject", "--data",
                    "--content-type", "--structured"})
    if (command.has(flag))
      std::cerr << "warning: " << flag
                << " is not used: the events of --ndjson have their own\n";
}

} // namespace

void add_publish(tools::command app, const globals& shared) {
  auto x = std::make_shared<publish_options>();
  x->event.type = "dev.eventd.message";
  x->event.source = "/eventctl";
  auto command = app.add_subcommand(
    "publish", "Send events to a channel, and print their offsets");
  command.footer(
    "Examples:\n"
    "  eventctl publish default/orders --type order.placed --data '{\"n\":1}'\n"
    "  eventctl publish default/orders --data @photo.jpg "
    "--content-type image/jpeg\n"
    "  eventctl publish default/orders --id remind-7 --delay 3d\n"
    "  eventctl publish default/orders --ndjson events.ndjson");
  command.add_option("CHANNEL", &x->channel, tools::log_name_help).required();
  command
    .add_option("--type", &x->event.type, "Type of the event: what happened")
    .show_default();
  command
    .add_option("--source", &x->event.source,
                "Source of the event: where it happened")
    .show_default();
  command.add_option(
    "--id", &x->event.id,
    "Id of the event, unique within its source; default: random");
  command.add_option("--subject", &x->event.subject,
                     "Subject of the event: what it is about");
  command.add_option("--data", &x->data, "TEXT, @FILE, or - for stdin");
  command.add_option("--content-type", &x->event.content_type,
                     "Media type of the data; default: guessed from the data");
  command.add_flag("--structured", x->structured,
                   "Send the event as one JSON object");
  command
    .add_option("--ndjson", &x->ndjson,
                "Send the events in this file, which are JSON objects, "
                "in batches; - for stdin")
    .not_empty();
  command
    .add_option("--at", &x->at,
                "The events wait until this time, which needs a zone")
    .not_empty("needs a value");
  command
    .add_option("--delay", &x->delay,
                "The events wait so long, such as 90s, 10m or 3d")
    .not_empty("needs a value")
    .excludes("--at");
  command.add_flag("--replace", x->replace,
                   "Replace the event that waits with this source and id");
  command.runs([&shared, command, x] {
    if (!x->ndjson.empty())
      warn_of_unused(command);
    return publish(shared, *x);
  });
}

} // namespace eventd::eventctl
