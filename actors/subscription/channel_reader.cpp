// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/channel_reader.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/host/driver_call.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/subscription/replay.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// How long the reader waits at the channel's end before it asks again.
constexpr int64_t await_ms = 30'000;

/// How often an idle reader asks for the channel's end, to update the status.
constexpr int64_t look_interval_ms = 1'000;

std::pair<uint64_t, uint64_t> filter_version_of(const subscription_spec& spec) {
  const auto& edits = spec.earlier_filters;
  return {mark_of(spec.filter.get()),
          edits.empty() ? 0 : edits.back().generation};
}

} // namespace

channel_reader::channel_reader(subscription_host& host,
                               const subscription_spec& spec,
                               delivery_window& window, cursor_history& history,
                               failure_tracker& failures, backlog_watch& watch,
                               report_schedule& reports)
  : host_(host), spec_(spec), window_(window), history_(history),
    failures_(failures), watch_(watch), reports_(reports) {
  configured_ = filter_version_of(spec);
  filter_.has_holes = partition_in(spec.channel).has_value();
}

void channel_reader::configure(bool is_placed) {
  if (is_placed)
    read_elsewhere();
  if (auto now = filter_version_of(spec_);
      std::exchange(configured_, now) == now)
    return;
  ++read_turn_; // An open read leaves out what the old filter does not want.
  window_.drop_untried();
  if (awaiting_ && awaited_) {
    awaiting_ = false;
    ++await_turn_;
  }
}

log_offset channel_reader::earlier_filters_end() const {
  const auto& all = spec_.earlier_filters;
  return all.empty() || all.back().generation <= history_.filter_generation
           ? log_offset{}
           : all.back().end;
}

void channel_reader::drop_earlier_filters() {
  history_.filter_generation = filter_version_of(spec_).second;
}

/// Selects the filter for a read, and returns the offset at which that ends.
log_offset channel_reader::choose_filter(log_offset from) {
  for (const auto& earlier : spec_.earlier_filters)
    if (earlier.generation > history_.filter_generation && from < earlier.end) {
      filter_.configure(earlier.filter);
      return earlier.end;
    }
  filter_.configure(spec_.filter);
  return log_offset{UINT64_MAX};
}

void channel_reader::seek(const channel_status& channel, log_offset offset) {
  if (window_.epoch() != channel.info.epoch)
    begin_epoch(channel.info.epoch);
  history_.on_seek(window_.to_cursor(0), window_.touched().value, offset.value);
  window_.reset(channel.info.epoch, offset);
  drop_earlier_filters();
  failures_.stop_resending(0, UINT64_MAX);
  failures_.forget_troubles();
  filter_.count_again();
  erased_counted_end_ = {};
  buffer_.clear();
  read_elsewhere();
  note_end(channel.end);
}

void channel_reader::read_on(int64_t now) {
  if (is_finished())
    return buffer_.clear();
  // An idle subscription must not keep its last large entry in memory.
  if (buffer_.memory() > limits::small_body_bytes_max && window_.low() >= end_)
    buffer_.clear();
  if (reading_)
    return;
  if (now < read_backoff_.not_before_ms)
    return host_.wake_at(read_backoff_.not_before_ms);
  auto plan = window_.wants_more();
  if (plan && spec_.replay && plan->from >= end_)
    plan.reset();
  if (plan && !damage_.admit(plan->from, plan->events_max, now)) {
    if (damage_.stop())
      reports_.on_change();
    host_.wake_at(damage_.look_ms());
    plan.reset();
  }
  auto filter_end = plan ? choose_filter(plan->from) : log_offset{};
  if (!plan || plan->from >= end_) {
    if (!awaiting_ && (plan || now >= look_again_ms_))
      await_end(plan.has_value());
    else if (!awaiting_)
      host_.wake_at(look_again_ms_);
    return;
  }
  reading_ = true;
  auto from = plan->from;
  auto request = filter_.request_for(*plan, buffer_.portion());
  if (damage_.offset()) // Exactly up to the damage.
    request = {from, plan->events_max, request.bytes_max};
  if (spec_.replay) {
    request.events_max = std::min<uint64_t>(request.events_max, end_ - from);
    request.lookup_end = end_;
  }
  host_.ask_channel(atom::read_v, std::move(request))
    .then(
      [this, asked = *plan, filter_end,
       turn = read_turn_](const read_result& read) {
        reading_ = false;
        auto end = spec_.replay ? end_ : filter_end;
        if (turn == read_turn_ && read.next > end)
          on_read(up_to(read, end), asked);
        else if (turn == read_turn_)
          on_read(read, asked);
        host_.pump();
      },
      [this, from, turn = read_turn_](const caf::error& why) {
        reading_ = false;
        if (turn == read_turn_)
          on_read_failed(why, from);
        host_.pump();
      });
}

void channel_reader::await_end(bool wants_events) {
  awaiting_ = true;
  awaited_ = wants_events && end_ >= earlier_filters_end() ? filter_.interest()
                                                           : nullptr;
  auto heard = [this, turn = await_turn_] {
    if (turn == await_turn_)
      awaiting_ = false;
    look_again_ms_ = host_.now_ms() + look_interval_ms;
  };
  await_request wait{end_, await_ms, awaited_, {}, is_sealed_};
  if (window_.low() < end_)
    wait.needed = std::max(window_.low(), earliest_);
  if (failures_.size() > 0)
    wait.needed = std::min(wait.needed.value_or(end_),
                           std::max(log_offset{failures_.first()}, earliest_));
  host_.ask_channel(atom::await_v, std::move(wait))
    .then(
      [this, heard, wants_events](log_offset now_end) {
        auto has_grown
          = !spec_.replay && std::exchange(end_, now_end) != now_end;
        if (has_grown)
          reports_.on_change();
        auto go_on = [this, heard] {
          heard();
          host_.pump();
        };
        if ((window_.low() < end_ || failures_.size() > 0)
            && !(wants_events && has_grown))
          ask_for_earliest(go_on);
        else
          go_on();
      },
      [this, heard](const caf::error& why) {
        heard();
        if (from_caf(why).reason == log_has_moved)
          is_sealed_ = true;
        else
          read_backoff_.on_failure(host_.now_ms());
        host_.pump();
      });
}

void channel_reader::on_read(const read_result& read,
                             const delivery_window::read_plan& plan) {
  auto from = plan.from;
  reports_.on_change();
  note_end(read.end);
  if (read.epoch != window_.epoch())
    return begin_epoch(read.epoch);
  note_erased(read.erased.offsets);
  auto has_trimmed = std::exchange(earliest_, read.earliest) != read.earliest;
  expire_failures();
  if (has_trimmed)
    skip_removed(std::min(earliest_, from));
  // The read returned no event, although the log has more.
  if (read.batches.empty() && read.next <= from && read.next < read.end)
    return read_backoff_.on_failure(host_.now_ms());
  read_backoff_.on_success();
  if (damage_.offset() == from)
    clear_damage();
  else if (damage_.offset() && *damage_.offset() < from)
    damage_.put_off(host_.now_ms()); // Its retry will check it again.
  take_read(read, plan);
}

void channel_reader::take_read(const read_result& read,
                               const delivery_window::read_plan& plan) {
  check_memory();
  auto errors = filter_.errors();
  auto from = window_.read_position();
  auto job = filter_.take(plan, read, window_, buffer_);
  count_erased(from);
  window_.note_event_bytes(buffer_.event_bytes());
  if (job)
    run_filter(std::move(*job), read);
  if (filter_.errors() != errors || filter_.seems_misspelt())
    watch_.on_filter_error(host_.now_ms());
}

/// The reader pauses until the job has ended, but deliveries go on. Then it
/// continues with the same `read`, because the log may have lost those events.
void channel_reader::run_filter(filter_job job, const read_result& read) {
  auto go_on = [this, read, from = job.from](filter_findings found) {
    filter_.learn(std::move(found));
    reports_.on_change();
    auto plan = window_.wants_more();
    if (plan && plan->from >= from && plan->from < read.next)
      take_read(read, *plan);
  };
  if (!wiring_.compute)
    return go_on(job.run());
  reading_ = true;
  auto done = answer_in<filter_findings>(
    *host_.self(),
    [this, go_on, turn = read_turn_](result<filter_findings> found) {
      reading_ = false;
      if (!found)
        read_backoff_.not_before_ms = host_.now_ms() + filter_retry_ms;
      else if (turn == read_turn_)
        go_on(std::move(*found));
      host_.pump();
    });
  if (!wiring_.compute(job.steps(), job.bytes(),
                       [job, done] { done(job.run()); }))
    done(failure{ec::overloaded});
}

void channel_reader::on_read_failed(const caf::error& why, log_offset from) {
  auto failed = from_caf(why);
  reports_.on_change();
  if (failed == ec::offset_trimmed && failed.offset.value_or(0) > from.value) {
    earliest_ = log_offset{*failed.offset};
    skip_removed(earliest_);
    ++read_turn_;
    return;
  }
  watch_.on_error(failed.detail.empty() ? std::string{name_of(failed.code)}
                                        : failed.detail);
  watch_.on_obstacle(delivery_leg::subscriber,
                     {ec::internal, watch_.last_error()}, /*is_to_group=*/false,
                     host_.now_ms());
  if (failed == ec::corrupt_record)
    damage_.note(log_offset{failed.offset.value_or(from.value)}, from,
                 host_.now_ms());
  read_backoff_.on_failure(host_.now_ms());
}

void channel_reader::clear_damage() {
  damage_ = {};
  reports_.on_change();
}

void channel_reader::begin_epoch(incarnation epoch) {
  auto lost = spec_.replay ? window_.pending(end_) : window_.waiting();
  window_.count_skipped(lost);
  if (spec_.replay)
    window_.reset(window_.epoch(), end_);
  else
    window_.reset(epoch, log_offset{0});
  buffer_.clear();
  read_elsewhere();
  filter_.count_again();
  forget_epoch();
  note_loss(lost, loss_by_new_start);
}

/// Call it when the offsets in the list and the history are no longer valid.
void channel_reader::forget_epoch() {
  failures_.forget_list();
  failures_.forget_troubles();
  watch_.oldest.reset();
  auto before = std::exchange(history_, {});
  history_.delivered = before.delivered;
  history_.subscriber.mark = before.subscriber.mark;
  history_.sinks.mark = before.sinks.mark;
  history_.filter_mark = filter_mark();
  drop_earlier_filters();
  expired_ = {};
  earliest_ = erased_counted_end_ = {};
  drop_erased({});
}

void channel_reader::read_elsewhere() {
  ++read_turn_;
  failures_.resend_from_start();
  read_backoff_.on_success();
  clear_damage();
}

// -- single events ------------------------------------------------------------

event_batch channel_reader::on_fetched(const delivery_step& step,
                                       const read_result& read, bool may_send) {
  auto is_current = window_.is_current(step);
  if (is_current && read.epoch == window_.epoch())
    note_erased(read.erased.offsets);
  auto has_event = !read.batches.empty()
                   && read.batches.front().first_offset == step.offset
                   && read.epoch == window_.epoch();
  if (has_event && is_current && may_send) {
    if (damage_.offset() == step.offset)
      clear_damage();
    if (step.is_next_in_line && buffer_.find(step.offset).empty())
      for (const auto& batch : read.batches)
        buffer_.add(batch, window_.low());
    return without_entry(read.batches.front().slice(0, 1));
  }
  if (is_current && is_erased(step.offset)) {
    window_.abandon(step.offset);
    window_.put_back(step, host_.now_ms());
  } else if (!has_event && is_current && read.epoch == window_.epoch()
             && read.next > step.offset) {
    window_.skip(step);
    failures_.stop_resending(step.offset.value, step.offset.value + 1);
    note_loss(1, loss_by_retention);
    watch_.on_error("the event at offset " + std::to_string(step.offset.value)
                    + " was removed from the topic before it was delivered");
  } else {
    window_.put_back(step, host_.now_ms() + put_back_ms);
  }
  if (is_current && window_.epoch() != read.epoch)
    begin_epoch(read.epoch);
  return {};
}

void channel_reader::on_fetch_failed(const delivery_step& step,
                                     const caf::error& why) {
  auto is_current = window_.is_current(step);
  auto is_damaged = from_caf(why) == ec::corrupt_record;
  window_.put_back(step,
                   host_.now_ms() + (is_damaged ? damaged_ms : put_back_ms));
  if (buffer_.first() < step.offset) // It must not count as held.
    buffer_.clear();
  if (is_current)
    on_read_failed(why, step.offset);
}

/// Returns a hole if the copy is erased, or has just gone.
read_result channel_reader::read_copy(log_offset offset,
                                      const channel_status& channel) {
  read_result read{{},          offset + 1,         channel.earliest,
                   channel.end, channel.info.epoch, channel.erased};
  if (auto copy = copies->find(offset); copy && !copy->empty())
    read.batches.push_back(std::move(*copy));
  return read;
}

/// Reads a failed event's id, which neither a cursor nor an attempt to forward
/// a reply has. If the read fails, the list shows only the offset.
void channel_reader::read_name(log_offset offset,
                               std::function<void(const event_batch&)> then) {
  read_at(
    {offset, 1, 1},
    [this, offset, then](const read_result& read) {
      if (read.batches.empty() || read.batches[0].first_offset != offset)
        return then({});
      failures_.name(offset, read.batches[0][0]);
      then(read.batches[0]);
    },
    [then](const caf::error&) { then({}); });
}

// -- erased events ------------------------------------------------------------

bool channel_reader::is_erased(log_offset offset) const {
  if (erased_.contains(offset))
    return true;
  auto copy = copies ? copies->find(offset) : std::nullopt;
  return copy && copy->empty();
}

void channel_reader::drop_erased(storage::erased_set erased) {
  erased_ = std::move(erased);
  filter_.on_erased(erased_, history_);
  if (erased_.empty())
    return;
  ++read_turn_; // A filter's job may have some of them.
  buffer_.clear();
  auto dropped = window_.on_erased(erased_);
  dropped += failures_.forget_erased(erased_);
  erased_events_ += dropped;
  watch_.on_erased(/*has_failed=*/dropped > 0);
  auto from = window_.read_position();
  window_.pass(from, std::min(erased_.skip(from), end_));
  count_erased(from);
  reports_.on_change();
}

/// Counts those from this offset up to the read position.
void channel_reader::count_erased(log_offset from) {
  if (erased_.empty())
    return;
  auto end = window_.read_position();
  erased_events_ += erased_.count({std::max(from, erased_counted_end_), end});
  erased_counted_end_ = std::max(erased_counted_end_, end);
}

// -- retention ----------------------------------------------------------------

/// A subscription that does not read would not notice that events are removed.
void channel_reader::ask_for_earliest(std::function<void()> then) {
  host_.ask_channel(atom::status_v)
    .then(
      [this, then](const channel_status& channel) {
        if (channel.info.epoch == window_.epoch()) {
          earliest_ = channel.earliest;
          note_erased(channel.erased.offsets);
          expire_failures();
          // A read leaves out the events that the filter does not want.
          auto plan = window_.wants_more();
          skip_removed(plan ? std::min(earliest_, plan->from) : earliest_);
        }
        then();
      },
      [this, then](const caf::error&) {
        read_backoff_.on_failure(host_.now_ms());
        then();
      });
}

void channel_reader::note_earliest(log_offset earliest) {
  earliest_ = earliest;
  skip_removed(std::min(earliest, window_.touched()));
}

void channel_reader::expire_failures() {
  if (failures_.size() == 0 || failures_.first() >= earliest_.value)
    return;
  // Events with a copy stay, so it would search them again at each read.
  std::pair now{earliest_, copies ? copies->version() : 0};
  if (now.second > 0 && std::exchange(expired_, now) == now)
    return;
  auto gone = failures_.expire(earliest_, copies ? copies->all()
                                                 : spilled_events::event_map{});
  note_loss(gone.lost, loss_by_expiry);
  erased_events_ += gone.erased;
  if (gone.erased > 0) {
    buffer_.clear();
    watch_.on_erased(/*has_failed=*/true);
  }
  reports_.on_change();
}

void channel_reader::skip_if_removed(log_offset offset) {
  if (offset < earliest_)
    skip_removed(offset + 1);
}

/// Counts the unfinished events below this offset as lost. Those in the buffer
/// are still delivered, unless they would have to wait there.
void channel_reader::skip_removed(log_offset up_to) {
  if (spec_.replay)
    up_to = std::min(up_to, end_);
  if (window_.low() >= up_to)
    return;
  if (spec_.paused || window_.gone() || window_.probing()
      || watch_.is_stopped(host_.now_ms()))
    buffer_.clear();
  expire_failures();
  failures_.close_holes(up_to);
  if (auto lost = window_.on_trimmed(up_to, buffer_.first(), copies.get());
      lost > 0) {
    note_loss(lost, loss_by_retention);
    watch_.on_error(std::to_string(lost) + " events below offset "
                    + std::to_string(up_to.value)
                    + " were removed by retention before they were delivered");
    failures_.forget_ended();
  }
  if (damage_.offset() && *damage_.offset() < up_to)
    clear_damage();
}

void channel_reader::note_loss(uint64_t events, std::string_view cause) {
  if (events == 0)
    return;
  watch_.on_loss(events, cause);
  history_.lost_ms = wiring_.wall_ms();
  reports_.on_change();
}

} // namespace eventd::actors
