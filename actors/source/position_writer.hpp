// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/source/position_finder.hpp"

namespace eventd::actors {

/// Writes the position of a source to its home shard, and retries until that
/// succeeds. Changes made during a write all go into the next write.
class position_writer {
public:
  position_writer(source_env& env, source_reporter& reporter,
                  const position_finder& finder, source_position& position)
    : env_(env), reporter_(reporter), finder_(finder), position_(position) {}

  void write_soon() {
    // During an upgrade, a large position can only be written whole.
    constexpr int64_t large_delay_ms = 5'000;
    if (is_writing_ || is_scheduled())
      has_changed_ = true;
    else if (!finder_.uses_claims() && position_.is_large())
      due_ms_ = env_.wake_in(large_delay_ms);
    else
      write();
  }

  /// Calls `then` once the position is durable. Replaces an earlier waiter.
  void write_then(std::function<void()> then) {
    waiter_ = std::move(then);
    write();
  }

  /// Calls `then` once all changes so far are durable. Any number of callers
  /// may wait like this, and they share their writes.
  void write_durably(std::function<void()> then) {
    next_callers_.push_back(std::move(then));
    if (callers_.empty() && failures_ == 0)
      write();
    else
      write_soon();
  }

  /// The row with the changes may have erased events. So it goes as soon as a
  /// whole position has replaced it, and that write lasts until then.
  void drop_changes() { must_drop_changes_ = true; }

  void write_if_due(int64_t now_ms) {
    if (due_ms_ <= now_ms)
      write();
  }

  int64_t due_ms() const { return due_ms_; }
  bool is_scheduled() const { return due_ms_ != source_env::never; }
  bool is_writing() const { return is_writing_; }
  bool has_waiter() const { return waiter_ != nullptr; }
  bool is_dirty() const {
    return is_writing_ || is_scheduled() || position_.needs_whole();
  }
  uint32_t failures() const { return failures_; }
  const std::string& problem() const { return problem_; }

private:
  void write() {
    is_writing_ = true;
    has_changed_ = false;
    due_ms_ = source_env::never;
    ++serial_;
    callers_.append_range(std::exchange(next_callers_, {}));
    auto next = position_.next_write(finder_.uses_claims());
    if (next.text.size() > limits::position_bytes_max)
      return fail("it has more than "
                  + std::to_string(limits::position_bytes_max >> 20) + " MiB");
    const auto& uid = env_.order().uid;
    cursor_commit row{next.is_whole ? uid : changes_row(uid),
                      storage::no_channel, std::move(next.text),
                      has_waiter() || !callers_.empty() || env_.is_stopping()};
    commit(std::move(row), [this, is_whole = next.is_whole, step = next.step] {
      if (!is_whole || !must_drop_changes_)
        return succeed(is_whole, step);
      commit({changes_row(env_.order().uid), storage::no_channel, {}, true},
             [this, step] {
               must_drop_changes_ = false;
               succeed(/*is_whole=*/true, step);
             });
    });
  }

  void commit(cursor_commit row, const std::function<void()>& then) {
    // An answer of `unit_t` is an empty message. In CAF 0.17, only the
    // continuation of an untyped request accepts that.
    auto home = caf::actor_cast<caf::actor>(env_.wiring().home);
    env_.ask(home, atom::commit_v, std::move(row))
      .then(
        [this, serial = serial_, then] {
          if (serial == serial_)
            then();
        },
        [this, serial = serial_](const caf::error& why) {
          if (serial == serial_)
            fail(from_caf(why).detail);
        });
  }

  void succeed(bool is_whole, uint64_t step) {
    EVENTD_ASSERT(is_writing_ && !is_scheduled());
    is_writing_ = false;
    if (is_whole)
      position_.stored(step);
    if (std::exchange(failures_, 0) > 0)
      reporter_.report_soon();
    auto then = std::exchange(waiter_, {});
    auto callers = std::exchange(callers_, {});
    if (has_changed_)
      write_soon();
    if (then)
      then();
    for (const auto& caller : callers)
      caller();
  }

  void fail(const std::string& why) {
    constexpr int64_t retry_delay_ms = 1'000;
    EVENTD_ASSERT(is_writing_ && !is_scheduled());
    is_writing_ = false;
    ++failures_;
    // The next tick ends the source. The caller may still need its payload.
    if (env_.is_stopping())
      return env_.stop_by(env_.wake_in(0));
    problem_ = "the position cannot be stored: " + why;
    reporter_.note_failure(problem_);
    due_ms_ = env_.wake_in(retry_delay_ms);
  }

  source_env& env_;
  source_reporter& reporter_;
  const position_finder& finder_;
  source_position& position_;
  bool is_writing_ = false;
  bool must_drop_changes_ = false;
  bool has_changed_ = false; ///< Since the last write began.
  uint64_t serial_ = 0;      ///< Only the answer to the newest write counts.
  int64_t due_ms_ = source_env::never;
  std::function<void()> waiter_;
  /// Those of `write_durably` that wait for this write, and for the next.
  std::vector<std::function<void()>> callers_;
  std::vector<std::function<void()>> next_callers_;
  uint32_t failures_ = 0; ///< In a row.
  std::string problem_;
};

} // namespace eventd::actors
