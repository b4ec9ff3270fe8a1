// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/pod_log.hpp"

#include <algorithm>
#include <utility>

#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// What a line costs beside its text.
constexpr size_t line_overhead_bytes = 32;

/// The lines of a process are numbered from its first time multiplied by this.
/// So the position of a follower does not fit the next process.
constexpr uint64_t line_numbers_a_ms = 1'024;

/// The `next` of a log that has no line yet.
constexpr uint64_t before_all_lines = 1;

} // namespace

void pod_log::add(std::string_view output, int64_t now_ms) {
  if (first_ == 0)
    first_ = (static_cast<uint64_t>(now_ms) + 1) * line_numbers_a_ms;
  while (!output.empty() && !is_ended_) {
    auto part = output.substr(0, output.find('\n'));
    auto room = limits::log_line_bytes_max - open_.text.size();
    open_.text += part.substr(0, room);
    open_.time_ms = now_ms;
    is_cut_ = is_cut_ || part.size() > room;
    if (part.size() == output.size())
      return;
    output.remove_prefix(part.size() + 1);
    close_line("\n");
  }
}

void pod_log::end() {
  if (!open_.text.empty())
    close_line("");
  is_ended_ = true;
}

void pod_log::close_line(std::string_view ending) {
  if (std::exchange(is_cut_, false))
    open_.text += " [eventd has cut this line]";
  open_.text += ending;
  bytes_ += open_.text.size() + line_overhead_bytes;
  lines_.push_back(open_); // The copy has no spare capacity.
  open_.text.clear();
  for (; bytes_ > limits::pod_log_bytes_max; ++dropped_) {
    bytes_ -= lines_.front().text.size() + line_overhead_bytes;
    lines_.pop_front();
  }
}

log_answer pod_log::read(const log_request& what) const {
  auto end = dropped_ + lines_.size();
  log_answer made{{}, end == 0 ? before_all_lines : first_ + end, is_ended_};
  auto at = what.from > before_all_lines ? what.from - first_ : 0;
  if (at > end) // This includes a position before `first_`.
    return {{}, 0, true};
  auto write = [&](int64_t time_ms, const std::string& text) {
    if (what.timestamps) { // Kubernetes writes nanoseconds.
      made.text += to_rfc3339(time_ms);
      made.text.insert(made.text.size() - 1, "000000").push_back(' ');
    }
    made.text += text;
  };
  if (what.from != 0 && at < dropped_)
    write(lines_.front().time_ms,
          "[eventd has dropped " + std::to_string(dropped_ - at)
            + " lines, which came faster than they were read]\n");
  if (what.from == 0 && what.has_tail)
    at = end - std::min(what.tail, end);
  for (at = std::max(at, dropped_); at < end; ++at)
    if (const auto& x = lines_[at - dropped_];
        what.from != 0 || static_cast<uint64_t>(x.time_ms) >= what.since_ms)
      write(x.time_ms, x.text);
  return made;
}

} // namespace eventd::actors
