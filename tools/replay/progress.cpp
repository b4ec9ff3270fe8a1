// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/progress.hpp"

#include <algorithm>
#include <iostream>
#include <mutex>

#include <unistd.h>

#include "tools/client/problem.hpp"

namespace eventd::replay {

namespace {

void print_over_progress(const std::string& text) {
  static std::mutex mutex;
  std::lock_guard lock{mutex};
  std::cerr << (has_terminal() ? "\r\033[K" : "") + text;
}

} // namespace

std::string progress_line(const progress_state& x, bool with_bar) {
  auto seconds = std::max<double>(static_cast<double>(x.elapsed_ms), 1) / 1'000;
  auto rate = static_cast<double>(x.events) / seconds;
  std::string line;
  auto handled = x.events + x.failures;
  if (x.total && *x.total > 0) {
    auto part = std::min(1.0, static_cast<double>(handled)
                                / static_cast<double>(*x.total));
    line = tools::progress_bar(part, with_bar);
  } else if (x.searched) {
    line = tools::progress_bar(*x.searched, with_bar) + "searched  ";
  }
  line += std::to_string(handled);
  if (x.total)
    line += "/" + std::to_string(*x.total);
  line += " events  " + short_number(rate) + "/s  "
          + short_number(static_cast<double>(x.bytes) / seconds) + "B/s";
  if (x.failures > 0)
    line += "  " + std::to_string(x.failures) + " failed";
  if (x.total && *x.total > handled && rate > 0)
    line += "  ETA "
            + short_duration(static_cast<int64_t>(
              1'000 * static_cast<double>(*x.total - handled) / rate));
  return line;
}

std::string events_text(uint64_t count) {
  return std::to_string(count) + (count == 1 ? " event" : " events");
}

bool has_terminal() {
  return isatty(STDERR_FILENO) != 0;
}

void say(const std::string& line) {
  print_over_progress(tools::printable(line) + '\n');
}

bool say_omissions(const runtime::read_account& account, bool wants_remains) {
  auto is_incomplete = account.is_incomplete(wants_remains);
  for (const auto& omission : account.omissions())
    say((is_incomplete ? "incomplete: " : "note: ") + omission);
  return is_incomplete;
}

int64_t progress_display::elapsed_ms() const {
  return (std::chrono::steady_clock::now() - start_)
         / std::chrono::milliseconds{1};
}

void progress_display::show(const std::string& line) const {
  print_over_progress(has_terminal() ? line : line + '\n');
}

void progress_display::clear() const {
  print_over_progress("");
}

} // namespace eventd::replay
