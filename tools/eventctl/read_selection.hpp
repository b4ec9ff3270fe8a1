// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <chrono>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include "runtime/gateway/bus/read_account.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/event_output.hpp"

/// Fetches and prints the events that `read` and `watch` select.
namespace eventd::eventctl {

struct read_options {
  std::string channel;
  tools::event_range range;
  std::string since;
  std::string until;
  std::optional<int64_t> last;
  bool follow = false;
  bool is_strict = true;
  std::string position_file;
  std::string subject;
  bool is_for_all = false;
};

/// Prints the events of reads, and counts what these have left out.
class event_printer {
public:
  explicit event_printer(event_output& output) : output_(output) {}

  /// Prints the answer that was opened, and returns the number of its events.
  result<int64_t> print(tools::event_stream& stream,
                        const tools::stream_position& begun) {
    end_ = begun.end.value_or(0);
    for (int64_t events = 0;;) {
      auto lines = stream.next();
      if (!lines)
        return lines.error();
      if (lines->empty())
        return events;
      std::vector<std::string_view> page;
      while (!lines->empty()) {
        auto line = take_word(*lines, '\n');
        if (auto progress = runtime::search_progress::parse(line))
          note(*progress);
        else
          page.push_back(line);
      }
      EVENTD_TRY(output_.print(page));
      events += std::ssize(page);
      printed += page.size();
    }
  }

  event_output& output() { return output_; }

  runtime::read_account account;
  uint64_t printed = 0;

private:
  static constexpr std::chrono::seconds progress_interval{5};

  void note(const runtime::search_progress& progress) {
    account.add(progress.account);
    auto now = std::chrono::steady_clock::now();
    if (now < shown_at_ + progress_interval)
      return;
    shown_at_ = now;
    std::cerr << "searched up to offset " << progress.next << " of "
              << std::max(end_, progress.next) << '\n';
  }

  event_output& output_;
  uint64_t end_ = 0;
  std::chrono::steady_clock::time_point shown_at_
    = std::chrono::steady_clock::now();
};

/// Prints what the options select, and returns the position after it. That is
/// empty with --follow.
result<tools::start_place> print_selection(tools::event_stream& stream,
                                           const tools::channel_name& channel,
                                           tools::event_range range,
                                           const read_options& x,
                                           event_printer& printer);

/// Prints the range of each log in the namespace, and says on stderr which logs
/// the events are from. Returns whether it could read all of them.
result<bool> print_namespace(tools::event_stream& stream,
                             const std::string& space,
                             const tools::event_range& range,
                             event_printer& printer);

} // namespace eventd::eventctl
