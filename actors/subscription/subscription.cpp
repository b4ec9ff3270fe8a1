// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/subscription.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/protocol/error.hpp"
#include "actors/protocol/partition.hpp"

namespace eventd::actors {

namespace {

/// No timer is longer: a sleeping subscription looks around now and then, and
/// a timer that is out of date does not keep an ended actor's memory for long.
constexpr int64_t timer_max_ms = 60'000;

} // namespace

// -- the way to ready ---------------------------------------------------------

void subscription_state::start() {
  starting = true;
  load_failures();
}

void subscription_state::load_cursor() {
  self->request(wiring.replica, caf::infinite, atom::cursor_v, spec.uid)
    .then(
      [this](std::string& bytes) {
        ask_channel(atom::status_v)
          .then([this, bytes = std::move(bytes)](
                  const channel_status& channel) { on_cursor(bytes, channel); },
                [this](const caf::error& why) { start_again(why); });
      },
      [this](const caf::error& why) { start_again(why); });
}

void subscription_state::start_again(const caf::error& why) {
  starting = false;
  last_error = from_caf(why).detail;
  reports.on_change();
  start_backoff.on_failure(now_ms());
  pump();
}

void subscription_state::on_cursor(const std::string& bytes,
                                   const channel_status& channel) {
  end = channel.end;
  if (bytes.empty()) {
    forget_epoch();
    resolve_start(channel);
    return;
  }
  auto from = decode_cursor(bytes);
  if (!from) {
    // To start anywhere else would skip or repeat in silence: a seek mends it.
    starting = false;
    last_error = from.error().detail;
    damage.stop();
    reports.on_change();
    cursor nowhere;
    nowhere.epoch = channel.info.epoch;
    window = delivery_window{spec, nowhere, now_ms()};
    history.reached = channel.end.value;
    history.filter_mark = filter.mark();
    pump();
    return;
  }
  if (from->epoch == channel.info.epoch && from->low <= channel.end)
    return begin(*from, true);
  // An in-memory channel begins again at 0 in each of its lives, and so does a
  // topic that was replaced.
  if (partition_in(spec.channel))
    last_error = "the topic was replaced; events that had not been delivered "
                 "from it are lost";
  forget_epoch();
  cursor anew;
  anew.epoch = channel.info.epoch;
  if (from->epoch == anew.epoch)
    anew.low = partition_in(spec.channel) ? channel.earliest : channel.end;
  history.mark(0, anew.low.value, event_state::unknown);
  note_loss(from->waiting.size(), loss_by_new_start);
  anew.history = encode(history);
  anew.given_up = from->given_up;
  anew.skipped = from->skipped + from->waiting.size();
  anew.last_given_up = from->last_given_up;
  anew.gone = from->gone;
  begin(anew, false);
}

void subscription_state::resolve_start(const channel_status& channel) {
  cursor first;
  first.epoch = channel.info.epoch;
  first.low = channel.end;
  auto value = static_cast<uint64_t>(std::max<int64_t>(spec.start_value, 0));
  auto locate = [this, &first](auto what) {
    self
      ->request(caf::actor_cast<caf::actor>(wiring.channel), caf::infinite,
                atom::locate_v, std::move(what))
      .then(
        [this, first](log_offset found) mutable {
          first.low = found;
          begin(first, false);
        },
        [this, first](const caf::error& error) mutable {
          auto why = from_caf(error);
          if (why != ec::not_found || !why.offset)
            return start_again(error);
          last_error = why.detail + ", so it begins at the earliest event";
          first.low = log_offset{*why.offset};
          begin(first, false);
        });
  };
  switch (spec.start) {
  case start_kind::latest:
    break;
  case start_kind::earliest:
    first.low = channel.earliest;
    break;
  case start_kind::offset:
    first.low = std::clamp(log_offset{value}, channel.earliest, channel.end);
    break;
  case start_kind::time:
    return locate(log_time{value});
  case start_kind::group:
    if (!spec.is_complete) // Another node has sent it, without the name.
      return start_again(to_caf(failure{ec::not_leader, "it is starting"}));
    return locate(spec.start_group);
  }
  begin(first, false);
}

void subscription_state::begin(const cursor& from, bool is_durable) {
  window = delivery_window{spec, from, now_ms()};
  auto known = decode_history(from.history);
  history = known.value_or(cursor_history{});
  if (!known) // The cursor is new, or an older eventd has written it.
    history.filter_mark = filter.mark();
  // The list is shorter if it is damaged, or was stored just before a crash.
  if (!known || failures.size() < history.listed) {
    auto state = is_durable ? event_state::unknown : event_state::before_start;
    history.mark(0, window.touched().value, state);
  }
  starting = false;
  placed = true;
  note_filter();
  ready = is_durable;
  reports.on_change();
  if (is_durable)
    commits.begin_at(window.version());
  start_backoff.on_success();
  pump();
}

// -- what others ask ----------------------------------------------------------

void subscription_state::configure(subscription_spec changed) {
  auto was_paused = spec.paused;
  spec = std::move(changed);
  warned_of_reply = false;
  window.configure(spec, now_ms());
  if (placed)
    read_elsewhere();
  if (filter.configure(spec.filter))
    change_filter(was_paused);
  note_filter();
  reports.on_change();
  pump();
}

caf::result<log_offset> subscription_state::seek(log_offset offset) {
  auto is_starting = !placed && !damage.has_stopped();
  if (is_starting || seek_under_way)
    return to_caf(failure{is_starting ? ec::not_leader : ec::overloaded,
                          "subscription " + spec.namespace_name + "/"
                            + std::string{whole_name(spec.name)}
                            + " is still starting"});
  seek_under_way = true;
  pending_seek request{self->make_response_promise<log_offset>(), offset, 0};
  ask_channel(atom::status_v)
    .then([this, request](
            const channel_status& channel) { seek_in(channel, request); },
          [this, request](caf::error& why) mutable {
            seek_under_way = false;
            request.promise.deliver(std::move(why));
          });
  return request.promise;
}

void subscription_state::seek_in(const channel_status& channel,
                                 pending_seek request) {
  auto refuse = [&](ec code, const char* what, log_offset limit) {
    seek_under_way = false;
    request.promise.deliver(
      to_caf(failure{code,
                     "offset " + std::to_string(request.offset.value) + what
                       + std::to_string(limit.value),
                     limit.value}));
  };
  if (request.offset < channel.earliest)
    return refuse(ec::offset_trimmed,
                  " was removed by retention; the earliest is ",
                  channel.earliest);
  if (request.offset > channel.end)
    return refuse(ec::offset_out_of_range, " is beyond the channel's end ",
                  channel.end);
  if (window.epoch() != channel.info.epoch)
    begin_epoch(channel.info.epoch);
  history.on_seek(window.to_cursor(0), window.touched().value,
                  request.offset.value);
  window.reset(channel.info.epoch, request.offset);
  failures.stop_resending(0, UINT64_MAX);
  failures.forget_troubles();
  filter.count_again();
  buffer.clear();
  read_elsewhere();
  placed = true;
  end = channel.end;
  request.version = window.version();
  seeking = std::move(request);
  reports.on_change();
  pump();
}

// -- time ---------------------------------------------------------------------

int64_t subscription_state::now_us() const {
  return std::chrono::duration_cast<std::chrono::microseconds>(
           self->clock().now().time_since_epoch())
    .count();
}

void subscription_state::wake_at(int64_t at_ms) {
  // CAF's timers cannot be taken back: one that fires earlier will do.
  auto has_timer = [&] { return !ticks.empty() && *ticks.begin() <= at_ms; };
  if (has_timer()) // The usual case does not read the clock.
    return;
  auto now = now_ms();
  at_ms = std::clamp(at_ms, now + 1, now + timer_max_ms);
  if (has_timer())
    return;
  ticks.insert(at_ms);
  self->delayed_send(self, std::chrono::milliseconds(at_ms - now),
                     atom::tick_v);
}

void subscription_state::on_tick() {
  ticks.erase(ticks.begin(), ticks.upper_bound(now_ms()));
  pump();
}

// -- the actor ----------------------------------------------------------------

subscription_self_actor::behavior_type
subscription(subscription_self_actor::stateful_pointer<subscription_state> self,
             subscription_wiring wiring, subscription_spec spec) {
  auto& state = self->state;
  state.self = self;
  state.random.seed(static_cast<uint32_t>(wiring.seed));
  state.wiring = std::move(wiring);
  state.spec = std::move(spec);
  state.key = state.spec.namespace_name + '/' + state.spec.name;
  state.filter.configure(state.spec.filter);
  state.filter.has_holes = partition_in(state.spec.channel).has_value();
  if (!state.wiring.stats)
    state.wiring.stats = std::make_shared<node_stats>();
  state.start();
  return {
    [self](atom::configure, subscription_spec& changed) {
      self->state.configure(std::move(changed));
    },
    [self](atom::seek, log_offset offset) { return self->state.seek(offset); },
    [self](atom::find, const inquiry_request& x) {
      return self->state.inquire(x);
    },
    [self](atom::status) { return self->state.status(); },
    [self](atom::rest) { return self->state.rest(); },
    [self](atom::tick) { self->state.on_tick(); },
  };
}

} // namespace eventd::actors
