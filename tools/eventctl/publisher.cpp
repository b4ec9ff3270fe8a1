// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/publisher.hpp"

#include <algorithm>
#include <iostream>

#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/retry.hpp"

namespace eventd::eventctl {

using tools::exit_code;

namespace {

constexpr auto position_header = "Eventd-If-Unchanged-From";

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

/// Repeats a conditional publish, which the server stores at most once. The
/// user cannot do that: a second run has new ids, and conflicts with the first.
/// @param may_be_stored is set once an attempt has ended without a clear answer
result<tools::http_answer> send_until_known(tools::http_client& server,
                                            tools::http_request request,
                                            bool& may_be_stored) {
  request.is_once = true; // Tells a lost answer from a failed connect.
  for (tools::retry retry;;) {
    auto answer = server.send(request);
    if (answer && answer->ok())
      return answer;
    auto why = answer ? tools::failure_of(answer->status, answer->body)
                      : answer.error();
    if (why == ec::outcome_unknown)
      why.code = ec::unreachable;
    may_be_stored = may_be_stored
                    || (answer ? answer->status >= 502 && answer->status <= 504
                               : answer.error() == ec::outcome_unknown);
    if ((!may_be_stored && why != ec::overloaded) || !retry.wait_after(why))
      return why;
  }
}

exit_code report_conflict(const tools::object_ref& log, uint64_t offset) {
  std::cerr << "error: nothing was stored, because the event at offset "
            << offset << " conflicts; read again, and decide anew. To see it: "
            << "eventctl read " << log.channel().text() << " --from " << offset
            << " --limit 1\n";
  return exit_code::condition_failed;
}

} // namespace

result<tools::http_request> request_for(const tools::event_fields& event,
                                        bool is_structured) {
  auto text = tools::json_of(event);
  if (is_structured)
    return tools::structured_request({}, text);
  return tools::binary_request({}, text);
}

exit_code publish_if(tools::http_client& server, const receivers& to,
                     tools::http_request request,
                     const publish_condition& condition,
                     const event_group& events) {
  request.headers.emplace_back(position_header, condition.position);
  if (!condition.filter.empty())
    request.headers.emplace_back("Eventd-Conflict-Filter", condition.filter);
  result<tools::http_answer> answer = tools::http_answer{};
  auto log = to.front();
  auto may_be_stored = false;
  auto found = tools::first_found(to, [&](const tools::object_ref& candidate) {
    log = candidate;
    request.target = log.channel().publish_path();
    answer = send_until_known(server, request, may_be_stored);
    return answer ? result<void>{} : answer.error();
  });
  if (!found) {
    auto why = in_file(found.error(), events);
    if (why == ec::condition_failed && why.offset)
      return report_conflict(log, *why.offset);
    if (why == ec::invalid_event && why.field == position_header)
      why.detail += "; the server is too old for conditional publishes";
    std::cerr << "error: " << tools::one_line(why)
              << (may_be_stored ? "; the events may have been stored, so read "
                                  "before you publish them again\n"
                                : "; nothing was stored\n");
    return may_be_stored ? exit_code::no_answer : tools::exit_code_of(why);
  }
  if (log.path() != to.front().path())
    std::cerr << "published to " << log.singular() << ' ' << log.text() << '\n';
  if (auto warning = answer->header("Eventd-Filter-Warning"); !warning.empty())
    std::cerr << "warning: " << tools::printable(warning) << '\n';
  print_duplicates(duplicates_in(*answer));
  // Either all events are new, or all are duplicates.
  if (auto first = parse_number(answer->header("Eventd-Offset")))
    for (size_t i = 0; i < std::max<size_t>(events.lines.size(), 1); ++i)
      std::cout << *first + i << '\n';
  return exit_code::ok;
}

exit_code publish_one(tools::http_client& server, receivers& to,
                      const tools::event_fields& event, bool is_structured,
                      const time_wish& when) {
  auto request = request_for(event, is_structured);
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
                        file_import& file, const std::string& name,
                        const time_wish& when) {
  // The new times of --replace must arrive, although the ids are known.
  auto replaces = std::ranges::count(when.headers, "Eventd-Replace",
                                     &tools::header_list::value_type::first);
  if (replaces == 0)
    file.skip_stored(server, to);
  uint64_t duplicates = 0;
  auto code = exit_code::ok;
  auto has_sent = false;
  event_group group;
  auto send = [&]() -> result<void> {
    auto answer = send_events(server, to, request_for(group), when);
    if (!answer)
      return in_file(answer.error(), group);
    has_sent = true;
    duplicates += duplicates_in(*answer);
    print_offsets(*answer);
    if (was_sent_early(*answer, when))
      code = exit_code::error;
    group = {};
    return code == exit_code::ok ? result<void>{}
                                 : failure{ec::invalid_request};
  };
  auto done
    = file.each_new_event([&](const file_record& event) -> result<void> {
        if (!group.has_room_for(event.json))
          EVENTD_TRY(send());
        group.add(event.json, event.line);
        return {};
      });
  if (done && !group.lines.empty())
    done = send();
  print_duplicates(duplicates + file.skipped());
  if (done || code != exit_code::ok)
    return code;
  const auto& why = done.error();
  // An engine may have stored a part of the batch before it went away.
  std::cerr << "error: " << name << ": " << tools::one_line(why)
            << (is_retryable(why) || why == ec::outcome_unknown
                  ? "; nothing was confirmed"
                  : "; nothing was stored")
            << " from line " << (group.lines.empty() ? 1 : group.lines.front())
            << " on\n";
  return has_sent ? exit_code::partial : tools::exit_code_of(why);
}

} // namespace eventd::eventctl
