// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/source/redelivery_filter.hpp"
#include "actors/source/source_sender.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// Carries out the steps of a source's readers, and restarts those that fail.
/// A reader that has emitted events waits for `resume`.
class reader_driver {
public:
  using emit_handler = std::function<void(source_payload, bool is_parallel)>;

  reader_driver(source_env& env, source_reporter& reporter,
                const source_position& position,
                redelivery_filter& redeliveries, const source_sender& sender,
                emit_handler on_emit)
    : env_(env), reporter_(reporter), position_(position),
      redeliveries_(redeliveries), sender_(sender),
      on_emit_(std::move(on_emit)) {}

  source_readers make_readers() const {
    return env_.order().plan->begin(position_.marks(), env_.wall_ms());
  }

  void start(source_readers readers) {
    EVENTD_ASSERT(slots_.empty() || !slots_.front().reader);
    slots_.clear();
    for (auto& reader : readers)
      slots_.push_back(
        {std::move(reader), slots_.size(), ++last_serial_, env_.now_ms()});
    for (auto& slot : slots_)
      run_step(slot);
    reporter_.report_soon();
  }

  /// The reader continues at the next tick, to avoid recursion.
  void resume(size_t index) {
    EVENTD_ASSERT(index < slots_.size());
    auto& slot = slots_[index];
    if (!slot.reader)
      return;
    note_work(slot);
    slot.sleeps_until_ms = 0;
    slot.due_ms = env_.wake_in(0);
  }

  /// Closes the readers. One with unsettled events stays, only to settle them.
  void stop_reading() {
    for (auto& slot : slots_) {
      if (slot.reader.use_count() > 1)
        slot.serial = ++last_serial_;
      else
        close(slot);
    }
  }

  void close_all() {
    for (auto& slot : slots_)
      close(slot);
  }

  void clock_was_set() {
    for (auto& slot : slots_)
      if (slot.due_ms != source_env::never && slot.sleeps_until_ms > 0)
        sleep(slot, slot.sleeps_until_ms);
  }

  void run_due(int64_t now_ms) {
    for (auto& slot : slots_) {
      if (slot.due_ms > now_ms)
        continue;
      if (slot.sleeps_until_ms > env_.wall_ms())
        sleep(slot, slot.sleeps_until_ms);
      else if (slot.must_restart)
        restart(slot);
      else
        run_step(slot);
    }
  }

  void clear_problems() {
    for (auto& slot : slots_)
      clear_problem(slot);
  }

  int64_t due_ms() const {
    auto earliest = source_env::never;
    for (const auto& slot : slots_)
      earliest = std::min(earliest, slot.due_ms);
    return earliest;
  }

  bool all_work() const {
    return std::ranges::all_of(slots_, &reader_slot::works);
  }

  /// Returns the first failure, or else the first obstacle.
  std::optional<give_up> problem() const {
    for (const auto& slot : slots_)
      if (!slot.problem.message.empty())
        return slot.problem;
    for (const auto& slot : slots_)
      if (auto why = slot.reader ? slot.reader->obstacle() : ""; !why.empty())
        return give_up{"Unreadable", std::move(why)};
    return {};
  }

  std::string output() const {
    std::string notes;
    for (const auto& slot : slots_)
      if (slot.reader)
        notes += slot.reader->note();
    return notes;
  }

private:
  static constexpr int64_t first_backoff_ms = 1'000;
  static constexpr int64_t backoff_ms_max = 60'000;
  /// Once a reader has worked for this long, earlier failures no longer count.
  static constexpr int64_t healthy_ms = 60'000;
  static constexpr int64_t trial_ms = 10'000;
  /// A longer sleep is cut into pieces, so that no time overflows.
  static constexpr int64_t sleep_ms_max = 24 * 3'600'000LL;

  struct reader_slot {
    std::shared_ptr<source_reader> reader; ///< Null once it is closed.
    size_t index = 0;
    uint64_t serial = 0; ///< Changing it discards HOST's pending answer.
    int64_t started_ms = 0;
    /// It is `never` while the reader waits for HOST or the sink.
    int64_t due_ms = source_env::never;
    int64_t sleeps_until_ms = 0; ///< By the wall clock, which can be set.
    bool must_restart = false;
    bool works = false;
    size_t parallelism = 0; ///< The last nonzero one of `emit_events`.
    uint32_t failures = 0;  ///< In a row.
    give_up problem = {};   ///< Its message is empty if there is none.
    std::string note = {};  ///< Its note and its obstacle, as last reported.
  };

  void run_step(reader_slot& slot) {
    EVENTD_ASSERT(slot.reader && !env_.is_stopping());
    auto& reader = *slot.reader;
    slot.due_ms = source_env::never;
    if (reader.is_timer() && !knows_time(env_.wiring().map.get()))
      return fail(slot, {"ClocksDisagree", std::string{why_time_is_unknown}});
    auto step = reader.next(env_.wall_ms());
    reporter_.warn(reader.take_warnings());
    if (auto note = reader.note() + reader.obstacle(); note != slot.note) {
      slot.note = std::move(note);
      reporter_.report_soon();
    }
    if (auto* why = std::get_if<give_up>(&step))
      return fail(slot, std::move(*why));
    clear_problem(slot);
    if (const auto* until = std::get_if<sleep_until>(&step)) {
      note_work(slot);
      clear_problem(slot);
      sleep(slot, until->at_ms);
    } else if (auto* emitted = std::get_if<emit_events>(&step)) {
      emit(slot, std::move(*emitted));
    } else {
      ask_host(slot, std::get<host_request>(std::move(step)));
    }
  }

  void sleep(reader_slot& slot, int64_t until_ms) {
    slot.sleeps_until_ms = until_ms;
    slot.due_ms = env_.wake_in(
      std::clamp<int64_t>(until_ms - env_.wall_ms(), 0, sleep_ms_max));
  }

  void emit(reader_slot& slot, emit_events step) {
    source_payload payload{std::move(step.events), std::move(step.marks),
                           env_.wall_ms(), slot.index};
    if (!payload.events.empty() && payload.events.front().ticket)
      payload.settler = slot.reader;
    if (step.parallelism > 0)
      slot.parallelism = step.parallelism;
    on_emit_(std::move(payload), step.parallelism > 0);
  }

  void ask_host(reader_slot& slot, host_request request) {
    if (!env_.wiring().host)
      return fail(slot,
                  {"NotSupported",
                   "this node cannot call servers, read files or run programs",
                   true});
    auto i = slot.index;
    auto answered = [this, i, serial = slot.serial](host_answer& answer) {
      if (serial != slots_[i].serial)
        return;
      slots_[i].reader->take(std::move(answer));
      note_work(slots_[i]);
      run_step(slots_[i]);
    };
    auto failed = [this, i, serial = slot.serial](const caf::error& error) {
      if (serial != slots_[i].serial)
        return;
      auto why = from_caf(error);
      if (slots_[i].reader->recover(why, env_.wall_ms()))
        return run_step(slots_[i]);
      auto message
        = why.detail.empty() ? std::string{name_of(why.code)} : why.detail;
      fail(slots_[i], {reason_for(why), std::move(message)});
    };
    env_.ask(env_.wiring().host, atom::call_v, key_of(slot), std::move(request))
      .then(answered, failed);
  }

  /// Identifies the reader to HOST.
  std::string key_of(const reader_slot& slot) const {
    return env_.order().uid + "/" + std::to_string(slot.index);
  }

  void disconnect(reader_slot& slot) {
    slot.serial = ++last_serial_;
    if (env_.wiring().host)
      env_.self()->send(env_.wiring().host, atom::stop_v, key_of(slot));
  }

  void close(reader_slot& slot) {
    if (!slot.reader)
      return;
    redeliveries_.expect_unconfirmed(*slot.reader, /*is_ending=*/true);
    slot.reader = nullptr;
    slot.due_ms = source_env::never;
    disconnect(slot);
  }

  /// Shows why the reader cannot continue, and restarts it after a backoff.
  void fail(reader_slot& slot, give_up why) {
    if (slot.works && env_.now_ms() > slot.started_ms + healthy_ms)
      slot.failures = 0;
    if (slot.problem.message != why.message)
      reporter_.log(why.message);
    slot.problem = std::move(why);
    slot.works = false;
    slot.sleeps_until_ms = 0;
    disconnect(slot);
    reporter_.note_failure(slot.problem.message);
    if (slot.problem.is_final)
      return;
    auto delay_ms = backoff(first_backoff_ms, backoff_ms_max, slot.failures++);
    auto asked_ms = std::min(slot.problem.pause_ms, limits::retry_after_ms_max);
    slot.must_restart = true;
    slot.due_ms = env_.wake_in(std::max(delay_ms, asked_ms));
  }

  void restart(reader_slot& slot) {
    // With a full outbox, a restart only wastes the origin's delivery attempts.
    if (slot.parallelism > 0 && sender_.size() >= slot.parallelism) {
      slot.due_ms = env_.now_ms() + first_backoff_ms;
      return;
    }
    redeliveries_.expect_unconfirmed(*slot.reader, /*is_ending=*/true);
    slot.must_restart = false;
    slot.started_ms = env_.now_ms();
    if (auto fresh = make_readers(); slot.index < fresh.size()) {
      slot.reader = std::move(fresh[slot.index]);
      run_step(slot);
    }
  }

  void note_work(reader_slot& slot) {
    if (slot.works || !slot.reader->is_at_work())
      return;
    slot.works = true;
    reporter_.report_soon();
  }

  /// After one failure, the problem is cleared as soon as the reader works.
  /// After several, the reader has to work for `trial_ms` first.
  void clear_problem(reader_slot& slot) {
    if (!slot.works || slot.problem.message.empty())
      return;
    if (slot.failures > 1 && env_.now_ms() < slot.started_ms + trial_ms)
      return env_.wake_at(slot.started_ms + trial_ms);
    slot.problem = {};
    reporter_.report_soon();
  }

  source_env& env_;
  source_reporter& reporter_;
  const source_position& position_;
  redelivery_filter& redeliveries_;
  const source_sender& sender_;
  emit_handler on_emit_;
  std::vector<reader_slot> slots_;
  uint64_t last_serial_ = 0;
};

} // namespace eventd::actors
