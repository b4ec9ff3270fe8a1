// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/follow.hpp"

#include <cerrno>
#include <cstring>
#include <iostream>
#include <mutex>
#include <utility>

#include "storage/model/try.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/retry.hpp"

namespace eventd::eventctl {

namespace {

std::mutex stdout_turn;

void read_field(std::string_view line, sent_event& x) {
  auto read = [line](std::string_view prefix, std::string& value) {
    if (line.starts_with(prefix))
      value = line.substr(prefix.size());
  };
  read("id: ", x.id);
  read("event: ", x.name);
  read("data: ", x.data);
}

/// Prints the events of one answer, and returns why it ended.
failure print_stream(tools::event_stream& stream, const follower& who,
                     tools::retry& again) {
  for (sent_event event;;) {
    auto lines = EVENTD_TRY(stream.next());
    if (lines.empty())
      return {ec::unreachable, "the server ended the stream"};
    std::lock_guard hold{stdout_turn};
    for (auto rest = lines; !rest.empty();) {
      auto line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(line.size() + 1);
      read_field(line, event);
      // A node that cannot serve also answers 200, but sends neither an id nor
      // a heartbeat.
      if (!event.id.empty() || line.starts_with(':'))
        again.reset();
      if (!line.empty())
        continue;
      if (event.name == "error" || event.name == "moved")
        return tools::failure_of(500, event.data);
      if (auto whole = std::exchange(event, {}); !whole.id.empty())
        who.print(whole);
    }
    if (!std::cout.flush())
      return {ec::io_error, std::string{"stdout: "} + std::strerror(errno)};
  }
}

} // namespace

result<void> follow_stream(tools::event_stream& stream, const follower& who) {
  tools::catch_interrupts();
  auto has_answered = who.has_answered;
  for (tools::retry again;;) {
    auto opened = who.open();
    has_answered = has_answered || opened;
    auto why = opened ? print_stream(stream, who, again) : opened.error();
    if (who.stop != nullptr && *who.stop)
      return {};
    // If the server has never answered, the address may be wrong.
    if (!has_answered || !again.wait_after(why))
      return tools::interrupted() ? result<void>{} : why;
  }
}

} // namespace eventd::eventctl
