// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/tick_plan.hpp"

#include <optional>
#include <utility>

#include "storage/codec/crc32c.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view tick_mark = "tick";
constexpr std::string_view schedule_mark = "schedule";

/// Returns the last tick that is not after `now_s`.
/// @param tick_s any tick that is not after `now_s`
int64_t newest_tick(const tick_spec& spec, int64_t tick_s, int64_t now_s) {
  for (auto end = now_s; tick_s < end;) { // No tick is after `end`.
    auto middle = tick_s + (end - tick_s) / 2;
    auto next = next_tick(spec.times, spec.zone, middle);
    if (next && *next <= now_s)
      tick_s = *next;
    else
      end = middle;
  }
  return tick_s;
}

class tick_reader final : public source_reader {
public:
  /// @param done_s the last tick that was sent. Without it, the reader starts
  ///   from now.
  tick_reader(std::shared_ptr<const tick_spec> spec,
              std::optional<int64_t> done_s)
    : spec_(std::move(spec)),
      delay_ms_(storage::crc32c(spec_->uid) % tick_spread_ms), done_s_(done_s) {
  }

  source_step next(int64_t now_ms) override {
    auto now_s = now_ms / 1'000;
    if (!done_s_ || *done_s_ > now_s + clock_step_s)
      return start(now_s);
    if (!due_s_)
      due_s_ = next_tick(spec_->times, spec_->zone, *done_s_);
    auto at_ms = due_s_ ? *due_s_ * 1'000 + delay_ms_ : INT64_MAX;
    if (now_ms < at_ms)
      return sleep_until{at_ms};
    auto tick_s = *due_s_ < now_s - late_ticks_s
                    ? newest_tick(*spec_, *due_s_, now_s)
                    : *due_s_;
    return send(tick_s);
  }

  void take(host_answer) override {}
  bool is_timer() const override { return true; }

private:
  /// Stores the start time, so that a restart before the first tick does not
  /// miss that tick.
  emit_events start(int64_t now_s) {
    done_s_ = now_s;
    due_s_.reset();
    return {{}, marks()};
  }

  emit_events send(int64_t tick_s) {
    done_s_ = tick_s;
    due_s_.reset();
    auto event = spec_->event;
    event.id = spec_->uid + '-' + std::to_string(tick_s);
    event.attributes.emplace_back("time", format_time(tick_s * 1'000));
    return {{std::move(event)}, marks()};
  }

  source_marks marks() const {
    return {{std::string{tick_mark}, format_time(*done_s_ * 1'000)},
            {std::string{schedule_mark}, spec_->schedule}};
  }

  std::shared_ptr<const tick_spec> spec_;
  int64_t delay_ms_;
  std::optional<int64_t> done_s_;
  /// The tick after `done_s_`, once it is known.
  std::optional<int64_t> due_s_;
};

} // namespace

std::shared_ptr<const source_plan> make_tick_plan(tick_spec given) {
  auto spec = std::make_shared<const tick_spec>(std::move(given));
  auto plan = std::make_shared<source_plan>();
  plan->begin = [spec](const source_marks& marks, int64_t) {
    std::optional<int64_t> done_s;
    if (mark_value(marks, schedule_mark) == spec->schedule)
      if (auto done_ms = parse_rfc3339(mark_value(marks, tick_mark)))
        done_s = *done_ms / 1'000;
    return one_reader(std::make_unique<tick_reader>(spec, done_s));
  };
  plan->attributes.emplace_back(spec->event.type, spec->event.source);
  return plan;
}

} // namespace eventd::actors
