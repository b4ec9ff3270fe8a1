// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION finds its place in the channel, and goes on from there.

#include "actors/base/clock/actor_time.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/subscription/replay.hpp"
#include "actors/subscription/subscription_state.hpp"

namespace eventd::actors {

void subscription_state::pump() {
  auto now = host_.now_ms();
  if (!placed_) {
    if (now < start_backoff_.not_before_ms)
      host_.wake_at(start_backoff_.not_before_ms);
    else if (!starting_ && !reader_.damage().has_stopped())
      start();
    report_changes(now);
    keeper_.answer_rest(now, placed_);
    return;
  }
  drop_replayed();
  sender_.give_up_waiting(now);
  sender_.throttle(reader_.check_memory(), now);
  if (now < keeper_.rests_until_ms()) {
    host_.wake_at(keeper_.rests_until_ms());
  } else if (keeper_.is_ready() && spec_.is_complete) {
    sender_.free_retry_slots();
    failures_.resend(now);
    if (!seal_wait_.holds_back())
      sender_.send_due(now);
    else if (!spec_.paused && window_.low() < reader_.end())
      seal_wait_.ask(now);
    reader_.read_on(now);
    sender_.ask_for_room(now);
  }
  if (!sender_.has_attempts())
    reader_.on_waiting();
  // The events of the attempts are usually in the buffer, too.
  host_.hold_memory(std::max(reader_.buffer().memory(), sender_.memory()));
  sender_.wake_at_deadline();
  if (spec_.replay)
    reader_.filter().save_errors(history_);
  keeper_.commit_changes(now);
  report_changes(now);
  keeper_.answer_rest(now, placed_);
}

/// An event that a replay has delivered leaves the list of failed events.
void subscription_state::drop_replayed() {
  for (auto [epoch, offset] : host_.team().take_delivered(&host_))
    if (epoch == window_.epoch() && failures_.note_replayed(offset))
      reports_.on_change();
}

// -- the way to ready ---------------------------------------------------------

void subscription_state::start() {
  starting_ = true;
  load_failures(/*has_list=*/false);
}

/// Loads the rows of the list, and then those of the events beyond it.
void subscription_state::load_failures(bool has_list) {
  if (!has_list && failures_.listed.pages() == storage::failure_rows_max)
    return load_failures(/*has_list=*/true);
  if (failures_.unlisted.pages() == storage::failed_runs_rows_max)
    return load_cursor();
  auto row = has_list
               ? storage::failed_runs_row(spec_.uid, failures_.unlisted.pages())
               : storage::failure_row(spec_.uid, failures_.listed.pages());
  host_.ask(wiring_.replica, atom::cursor_v, std::move(row))
    .then(
      [this, has_list](const std::string& bytes) {
        if (bytes.empty())
          return has_list ? load_cursor() : load_failures(/*has_list=*/true);
        if (auto ok = has_list ? failures_.unlisted.load(bytes)
                               : failures_.listed.load(bytes);
            !ok)
          watch_.on_error(ok.error().detail);
        load_failures(has_list);
      },
      [this](const caf::error& why) { start_again(why); });
}

void subscription_state::load_cursor() {
  host_.ask(wiring_.replica, atom::cursor_v, spec_.uid)
    .then(
      [this](std::string& bytes) {
        host_.ask_channel(atom::status_v)
          .then([this, bytes = std::move(bytes)](
                  const channel_status& channel) { on_cursor(bytes, channel); },
                [this](const caf::error& why) { start_again(why); });
      },
      [this](const caf::error& why) { start_again(why); });
}

void subscription_state::start_again(const caf::error& why) {
  starting_ = false;
  has_start_failed_ = true;
  watch_.on_error(from_caf(why).detail);
  reports_.on_change();
  start_backoff_.on_failure(host_.now_ms());
  pump();
}

void subscription_state::on_cursor(const std::string& bytes,
                                   const channel_status& channel) {
  // Another node has sent the spec, without the range.
  if (!spec_.replay && !replay_name_of(spec_).empty())
    return start_again(to_caf(failure{ec::not_ready, "it is starting"}));
  reader_.note_end(channel.end);
  reader_.copies = channel.spilled;
  erased_at_start_ = channel.erased.offsets;
  if (bytes.empty()) {
    reader_.forget_epoch();
    return resolve_start(channel);
  }
  auto from = decode_cursor(bytes);
  if (!from) {
    // To start anywhere else would skip or repeat in silence: a seek mends it.
    starting_ = false;
    watch_.on_error(from.error().detail);
    reader_.stop();
    reports_.on_change();
    cursor nowhere;
    nowhere.epoch = channel.info.epoch;
    window_ = delivery_window{spec_, nowhere, host_.now_ms()};
    history_.reached = channel.end.value;
    history_.filter_mark = reader_.filter_mark();
    return pump();
  }
  keeper_.resume_waits(*from);
  if (spec_.replay)
    return begin_replay(*from, true, channel);
  if (from->epoch == channel.info.epoch && from->low <= channel.end) {
    place(*from, true);
    // The list is stored first, so a crash can lose the count of those that
    // retention has taken off it.
    if (auto counted = history_.listed + history_.unlisted;
        channel.earliest.value > 0 && failures_.size() < counted) {
      window_.count_skipped(counted - failures_.size());
      window_.touch();
    }
    return pump();
  }
  // An in-memory channel begins again at 0 in each of its lives, and so does a
  // topic that was replaced.
  if (partition_in(spec_.channel))
    watch_.on_error("the topic was replaced; events that had not been "
                    "delivered from it are lost");
  reader_.forget_epoch();
  cursor anew;
  anew.epoch = channel.info.epoch;
  if (from->epoch == anew.epoch)
    anew.low = partition_in(spec_.channel) ? channel.earliest : channel.end;
  history_.mark(0, anew.low.value, event_state::unknown);
  reader_.note_loss(from->waiting.size(), loss_by_new_start);
  anew.history = encode(history_);
  anew.given_up = from->given_up;
  anew.skipped = from->skipped + from->waiting.size();
  anew.last_given_up = from->last_given_up;
  anew.gone = from->gone;
  begin(anew, false);
}

/// Whether it has had to wait for its engine or node. Its creation has been
/// answered by then, so the events at the end may be newer than it is.
bool subscription_state::is_start_late() const {
  constexpr int64_t prompt_ms = 1'000;
  return has_start_failed_ || wiring_.wall_ms() > spec_.start_value + prompt_ms;
}

void subscription_state::resolve_start(const channel_status& channel) {
  cursor first;
  if (spec_.replay) {
    first.epoch = spec_.replay->epoch;
    first.low = spec_.replay->from;
    return begin_replay(first, false, channel);
  }
  first.epoch = channel.info.epoch;
  first.low = channel.end;
  auto value = static_cast<uint64_t>(std::max<int64_t>(spec_.start_value, 0));
  auto locate = [this, &first](auto what) {
    host_
      .ask(caf::actor_cast<caf::actor>(wiring_.channel), atom::locate_v,
           std::move(what))
      .then(
        [this, first](log_offset found) mutable {
          first.low = found;
          begin(first, false);
        },
        [this, first](const caf::error& error) mutable {
          auto why = from_caf(error);
          if (why != ec::not_found || !why.offset)
            return start_again(error);
          watch_.on_error(why.detail + ", so it begins at the earliest event");
          first.low = log_offset{*why.offset};
          begin(first, false);
        });
  };
  switch (spec_.start) {
  case start_kind::latest:
    if (value > 0 && is_start_late())
      return locate(log_time{value});
    break;
  case start_kind::earliest:
    first.low = channel.earliest;
    break;
  case start_kind::offset:
    first.low = std::clamp(log_offset{value}, channel.earliest, channel.end);
    if (first.low.value < value && partition_in(spec_.channel))
      watch_.on_error("its start is offset " + std::to_string(value)
                      + ", but the partition ends at "
                      + std::to_string(channel.end.value)
                      + ", so it begins there");
    break;
  case start_kind::time:
    return locate(log_time{value});
  case start_kind::group:
    if (!spec_.is_complete) // Another node has sent it, without the name.
      return start_again(to_caf(failure{ec::not_ready, "it is starting"}));
    return locate(spec_.start_group);
  }
  begin(first, false);
}

void subscription_state::begin(const cursor& from, bool is_durable) {
  place(from, is_durable);
  pump();
}

/// A topic that was replaced may have the same epoch, and fewer events.
void subscription_state::begin_replay(const cursor& from, bool is_durable,
                                      const channel_status& channel) {
  place(from, is_durable);
  if (from.epoch != channel.info.epoch || channel.end < reader_.end())
    reader_.begin_epoch(channel.info.epoch);
  pump();
}

void subscription_state::place(const cursor& from, bool is_durable) {
  window_ = delivery_window{spec_, from, host_.now_ms()};
  auto known = decode_history(from.history);
  history_ = known.value_or(cursor_history{});
  if (!is_durable)
    reader_.drop_earlier_filters();
  window_.restore(
    {log_offset{history_.overtaken_end},
     history_.denied_ms == 0
       ? std::nullopt
       : std::optional{wiring_.wall_ms()
                       - static_cast<int64_t>(history_.denied_ms)}},
    host_.now_ms());
  if (!known) // The cursor is new, or an older eventd has written it.
    history_.filter_mark = reader_.filter_mark();
  // The list is shorter if it is damaged, or was stored just before a crash.
  if (!known || failures_.size() < history_.listed + history_.unlisted) {
    auto state = is_durable ? event_state::unknown : event_state::before_start;
    history_.mark(0, window_.touched().value, state);
  }
  failures_.restore_reasons();
  if (spec_.replay)
    reader_.filter().restore_errors(history_);
  if (watch_.last_error().empty())
    watch_.on_error(std::string{failures_.error_of(from.low).value_or("")});
  starting_ = false;
  placed_ = true;
  note_filter();
  note_targets();
  keeper_.begin(is_durable);
  reader_.drop_erased(std::exchange(erased_at_start_, {}));
  reports_.on_change();
  start_backoff_.on_success();
}

/// A spec from another node has no filter, and nothing is delivered by it.
void subscription_state::note_filter() {
  if (!placed_ || !spec_.is_complete)
    return;
  if (auto mark = reader_.filter_mark();
      std::exchange(history_.filter_mark, mark) != mark) {
    history_.filter_from = window_.touched().value;
    window_.touch(); // Retention judges dead letters by the stored filter.
  }
  history_.filter_from
    = std::max(history_.filter_from, reader_.earlier_filters_end().value);
}

/// It has no subscriber while it waits for that to exist.
void subscription_state::note_targets() {
  if (!placed_ || !spec_.is_complete || spec_.subscriber_uri.empty())
    return;
  auto before = std::pair{history_.subscriber.mark, history_.sinks.mark};
  history_.note_targets(
    lineage_hash(0, {spec_.subscriber_uri}),
    lineage_hash(0, {spec_.reply_uri, spec_.dead_letter_uri}),
    window_.touched().value);
  // A stored pause may have been asked for by another server.
  if (before.first != 0
      && before != std::pair{history_.subscriber.mark, history_.sinks.mark})
    window_.end_pauses(host_.now_ms());
}

// -- changes ------------------------------------------------------------------

void subscription_state::note_node_flag() {
  is_paused_by_node_ = wiring_.is_paused && !std::exchange(spec_.paused, true);
}

/// If the subscriber and the reply change together, the replies of the old
/// subscriber still go to the old place. In a Sequence, the new place may lead
/// to that subscriber again. So the change waits for the open deliveries.
void subscription_state::configure(subscription_spec changed) {
  constexpr int64_t handover_ms_max = 60'000;
  next_spec_.reset();
  if (changed.paused || !changed.is_complete || spec_.reply_uri.empty()
      || changed.reply_uri == spec_.reply_uri
      || changed.subscriber_uri == spec_.subscriber_uri)
    return take_spec(std::move(changed));
  next_spec_ = std::make_shared<subscription_spec>(std::move(changed));
  hand_over(next_spec_, host_.now_ms() + handover_ms_max);
}

void subscription_state::hand_over(std::weak_ptr<subscription_spec> next,
                                   int64_t end_ms) {
  constexpr int64_t poll_ms = 20;
  if (!window_.is_sending() || host_.now_ms() >= end_ms)
    return take_spec(std::move(*std::exchange(next_spec_, nullptr)));
  window_.hold_subscriber(end_ms);
  run_after(host_.self(), poll_ms, [this, next, end_ms] {
    if (!next.expired())
      hand_over(next, end_ms);
  });
}

void subscription_state::take_spec(subscription_spec changed) {
  spec_ = std::move(changed);
  note_node_flag();
  host_.join_team(spec_);
  sender_.on_new_spec();
  window_.configure(spec_, host_.now_ms());
  reader_.configure(placed_);
  note_filter();
  note_targets();
  reports_.on_change();
  pump();
}

caf::result<log_offset> subscription_state::seek(log_offset offset) {
  auto is_starting = !placed_ && !reader_.damage().has_stopped();
  if (is_starting || checks_seek_ || keeper_.is_seeking())
    return to_caf(failure{is_starting ? ec::not_ready : ec::overloaded,
                          "subscription " + spec_.namespace_name + "/"
                            + std::string{whole_name(spec_.name)}
                            + " is still starting"});
  checks_seek_ = true;
  auto promise = host_.promise<log_offset>();
  host_.ask_channel(atom::status_v)
    .then(
      [this, offset, promise](const channel_status& channel) {
        seek_in(channel, offset, promise);
      },
      [this, promise](caf::error& why) mutable {
        checks_seek_ = false;
        promise.deliver(std::move(why));
      });
  return promise;
}

void subscription_state::seek_in(const channel_status& channel,
                                 log_offset offset,
                                 cursor_keeper::seek_promise promise) {
  checks_seek_ = false;
  auto refuse = [&](ec code, const char* what, log_offset limit) {
    promise.deliver(to_caf(failure{code,
                                   "offset " + std::to_string(offset.value)
                                     + what + std::to_string(limit.value),
                                   limit.value}));
  };
  if (offset < channel.earliest)
    return refuse(ec::offset_trimmed,
                  " was removed by retention; the earliest is ",
                  channel.earliest);
  if (offset > channel.end)
    return refuse(ec::offset_out_of_range, " is beyond the channel's end ",
                  channel.end);
  if (const auto& range = spec_.replay;
      range
      && (offset < range->from || offset > range->end
          || window_.epoch() != channel.info.epoch))
    return refuse(ec::offset_out_of_range,
                  " is no part of the replay, which ends at ", range->end);
  reader_.seek(channel, offset);
  seal_wait_.begin_again();
  placed_ = true;
  keeper_.answer_when_durable(promise, offset);
  reports_.on_change();
  pump();
}

// -- the actor ----------------------------------------------------------------

subscription_self_actor::behavior_type subscription_state::make_behavior() {
  note_node_flag();
  host_.join_team(spec_);
  start();
  return {
    [this](atom::configure, subscription_spec& changed) {
      configure(std::move(changed));
    },
    [this](atom::seek, log_offset offset) { return seek(offset); },
    [this](atom::inquire, const inquiry_request& x) { return inquire(x); },
    [this](atom::status) { return status(); },
    [this](atom::rest) { return keeper_.rest(); },
    [this](atom::tick) { host_.on_tick(); },
  };
}

subscription_self_actor::behavior_type subscription(
  subscription_self_actor::stateful_pointer<subscription_holder> self,
  subscription_wiring wiring, subscription_spec spec) {
  if (!wiring.stats)
    wiring.stats = std::make_shared<node_stats>();
  self->state.held = std::make_shared<subscription_state>(
    self, std::move(wiring), std::move(spec));
  return self->state.held->make_behavior();
}

} // namespace eventd::actors
