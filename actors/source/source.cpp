// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source.hpp"

#include <algorithm>
#include <chrono>
#include <type_traits>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/behavior.hpp>
#include <caf/duration.hpp>
#include <caf/system_messages.hpp>

#include "actors/channel/source_claims.hpp"
#include "actors/kind/status.hpp"
#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "actors/protocol/http_status.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source_outbox.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "actors/text/utf8.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

/// The pause before a lane restarts begins at a second, and doubles up to a
/// minute.
constexpr int64_t first_pause_ms = 1'000;
constexpr int64_t pause_ms_max = 60'000;

/// Once a lane has worked for this long, its earlier failures no longer count.
constexpr int64_t healthy_ms = 60'000;
constexpr int64_t trial_ms = 10'000;

/// A longer sleep is cut into pieces, so that no time overflows.
constexpr int64_t sleep_ms_max = 24 * 3'600'000LL;

give_up as_problem(const failure& why) {
  return {reason_for(why),
          why.detail.empty() ? std::string{name_of(why.code)} : why.detail,
          false};
}

constexpr uint32_t place_events_max = 1'000;
constexpr uint64_t place_bytes_max = uint64_t{1} << 20;

constexpr int64_t keep_pause_ms = 1'000; ///< After a failure.

/// During an upgrade, a large position can only be written whole.
constexpr int64_t large_keep_pause_ms = 5'000;

/// If other messages come for so long, another consumer has got the repeat.
constexpr int64_t repeat_wait_ms = 5 * 60'000LL;

uint64_t hash_of_id(const source_event& x) {
  return stable_hash(x.source + '\0' + x.id);
}

uint64_t hash_of_event(const source_event& x) {
  return x.digest != 0 ? x.digest : hash_of_id(x);
}

/// Returns what the position remembers of an event with a ticket.
uint64_t hash_of_receipt(uint64_t event, bool has_arrived) {
  return has_arrived ? event : ~event;
}

delivery_outcome outcome_of_append(const result<append_result>& x) {
  delivery_outcome made;
  made.status = x ? 202
                : is_refusal(x.error().code)
                  ? static_cast<int32_t>(http_status(x.error().code))
                  : 503;
  if (!x)
    made.error = made.body = x.error().detail;
  return made;
}

/// After this many failures in a row, the sink or the shard counts as failed.
constexpr uint32_t sink_failures_max = 3;

/// The least time between two reports. It is shorter at the start, because
/// somebody may be waiting for the source to get ready.
constexpr int64_t report_pause_ms = 1'000;
constexpr int64_t starting_report_pause_ms = 50;

/// How many marks `status.eventd.position` shows, and how much of each.
constexpr size_t shown_marks_max = 20;
constexpr size_t shown_mark_bytes_max = 512;

/// Anybody can cause a warning with a bad request, so few of them are logged.
constexpr int64_t warning_log_pause_ms = 60'000;

/// Returns those figures of a subscription that a source has, too.
json::object backlog_figures(const subscription_status& status) {
  json::object all;
  add_figures(all, status);
  json::object figures;
  for (const auto* name : {"delivery", "pending", "retrying", "oldestWaiting"})
    if (const auto* value = object_at(all, "eventd").if_contains(name))
      figures[name] = *value;
  if (auto* oldest = figures.if_contains("oldestWaiting"))
    oldest->get_object().erase("offset");
  return figures;
}

} // namespace

void source_state::init(pointer self, source_wiring wiring,
                        source_order order) {
  self_ = self;
  wiring_ = std::move(wiring);
  order_ = std::move(order);
  self_->set_exit_handler([this](caf::exit_msg&) { end_now(); });
  take_turn();
}

// -- stopping -----------------------------------------------------------------

void source_state::stop() {
  if (stop_due_ms_)
    return;
  stop_due_ms_ = now() + limits::source_stop_ms;
  wake_at(*stop_due_ms_);
  for (auto& x : lanes_) {
    // A lane that payloads refer to stays, to settle what is on its way.
    if (x.lane.use_count() > 1)
      x.serial = ++last_serial_;
    else
      end_lane(x);
  }
  // A source that stops does not retry what has failed.
  if (!is_busy_ || send_due_ms_ || (keep_due_ms_ && when_kept_))
    return finish();
  pump();
}

/// Stores which events of the batch have arrived. A source that stops does so
/// after each answer, because a change of leader may not wait for the last.
void source_state::keep_progress() {
  position_.remember(payloads_.front().done);
  if (const auto& lane = payloads_.front().settler)
    remember_unconfirmed(*lane, true);
  if (when_kept_)
    keep_soon();
  else
    keep_then([] {});
}

/// Waits for the open attempts, stores the position, and quits.
void source_state::finish() {
  is_busy_ = is_finishing_ = true;
  if (outbox_ && outbox_->window().in_flight() > 0)
    return;
  outbox_.reset();
  is_delivering_ = false;
  end_lanes();
  drop_lane_payloads();
  if (has_unkept_position())
    keep_then([this] { quit(); });
  else
    quit();
}

/// Sends the position to its shard, but does not wait for the answer.
void source_state::end_now() {
  stop_due_ms_ = now();
  end_lanes();
  drop_lane_payloads();
  if (has_unkept_position())
    keep_then([] {});
  token_ = 0; // Keep the claim, because a pending append carries a position.
  quit();
}

/// Returns false after a lost claim, when a write could overwrite the position
/// of the successor.
bool source_state::has_unkept_position() const {
  return !must_find_ && (keeping_ || keep_due_ms_ || position_.needs_whole());
}

void source_state::quit() {
  for (auto& x : std::exchange(payloads_, {}))
    if (!x.lane)
      x.promise.deliver(
        to_caf(failure{ec::not_leader, "the source is stopping"}));
  // For a channel without a disk, the claim holds the position.
  if (!must_find_ && !keeping_ && keep_failures_ == 0)
    release_claims();
  self_->quit();
}

// -- lanes --------------------------------------------------------------------

void source_state::begin_lanes() {
  auto fresh = order_.plan->begin(position_.marks(), wall_ms());
  resume_stored_events(fresh);
  lanes_.clear();
  for (size_t i = 0; i < fresh.size(); ++i) {
    auto& x = lanes_.emplace_back();
    x.lane = std::move(fresh[i]);
    x.name = order_.uid + "/" + std::to_string(i);
    x.serial = ++last_serial_;
    x.begun_ms = now();
  }
  for (size_t i = 0; i < lanes_.size(); ++i)
    go_on(i);
  report_soon();
}

/// Goes on with the events that an earlier SOURCE has set aside.
void source_state::resume_stored_events(source_lanes& lanes) {
  outbox_.reset();
  auto events = stored_events(position_.aside());
  warn({position_.aside().size() - events.size(),
        "an event in the position cannot be read"});
  if (events.empty())
    return;
  if (!log_name().empty())
    return lanes.push_back(lane_of(std::move(events)));
  for (auto& event : events)
    outbox().add(std::move(event), now());
  watch_backlog();
  pump();
}

void source_state::end_lanes() {
  for (auto& x : lanes_)
    end_lane(x);
}

void source_state::end_lane(lane_run& x) {
  if (!x.lane)
    return;
  remember_unconfirmed(*x.lane, true);
  x.serial = ++last_serial_;
  x.lane = nullptr;
  x.due_ms.reset();
  if (wiring_.host)
    self_->send(wiring_.host, atom::stop_v, x.name);
}

/// Carries out the next step of the lane.
void source_state::go_on(size_t i) {
  auto& x = lanes_[i];
  x.due_ms.reset();
  if (!x.lane)
    return;
  if (x.lane->is_timer() && !knows_time(wiring_.map.get()))
    return fail(i, {"ClocksDisagree", std::string{why_time_is_unknown}});
  auto step = x.lane->next(wall_ms());
  warn(x.lane->take_warnings());
  if (auto note = x.lane->note() + x.lane->obstacle(); note != x.note) {
    x.note = std::move(note);
    report_soon();
  }
  if (auto* why = std::get_if<give_up>(&step))
    return fail(i, std::move(*why));
  clear_problem(x);
  if (const auto* until = std::get_if<sleep_until>(&step)) {
    note_work(x);
    clear_problem(x);
    sleep(x, until->at_ms);
  } else if (auto* emitted = std::get_if<emit_events>(&step)) {
    emit(i, std::move(*emitted));
  } else {
    ask(i, std::get<host_request>(std::move(step)));
  }
}

/// The lane continues at the next tick, to avoid recursion.
void source_state::resume(lane_run& x) {
  note_work(x);
  x.sleeps_until_ms = 0;
  x.due_ms = now();
  wake_at(now());
}

/// After one failure, the problem is cleared as soon as the lane works. After
/// several, the lane has to work for `trial_ms` first.
void source_state::clear_problem(lane_run& x) {
  if (!x.works || x.problem.message.empty())
    return;
  if (x.failures > 1 && now() < x.begun_ms + trial_ms)
    return wake_at(x.begun_ms + trial_ms);
  x.problem = {};
  report_soon();
}

void source_state::sleep(lane_run& x, int64_t until_ms) {
  x.sleeps_until_ms = until_ms;
  x.due_ms = now() + std::clamp<int64_t>(until_ms - wall_ms(), 0, sleep_ms_max);
  wake_at(*x.due_ms);
}

void source_state::note_work(lane_run& x) {
  if (x.works || !x.lane->is_at_work())
    return;
  x.works = true;
  report_soon();
}

void source_state::ask(size_t i, host_request what) {
  if (!wiring_.host)
    return fail(i, {"NotSupported",
                    "this node cannot call servers, read files or run programs",
                    true});
  auto serial = lanes_[i].serial;
  self_
    ->request(wiring_.host, caf::infinite, atom::call_v, lanes_[i].name,
              std::move(what))
    .then(
      [this, i, serial](host_answer& answer) {
        if (serial != lanes_[i].serial)
          return;
        lanes_[i].lane->take(std::move(answer));
        note_work(lanes_[i]);
        go_on(i);
      },
      [this, i, serial](const caf::error& why) {
        if (serial != lanes_[i].serial)
          return;
        if (lanes_[i].lane->recover(from_caf(why), wall_ms()))
          go_on(i);
        else
          fail(i, as_problem(from_caf(why)));
      });
}

/// Shows why the lane cannot continue, and restarts it after a pause.
void source_state::fail(size_t i, give_up why) {
  auto& x = lanes_[i];
  x.serial = ++last_serial_;
  if (std::exchange(x.works, false) && now() > x.begun_ms + healthy_ms)
    x.failures = 0;
  if (x.problem.message != why.message)
    log(why.message);
  x.problem = std::move(why);
  x.sleeps_until_ms = 0;
  if (wiring_.host)
    self_->send(wiring_.host, atom::stop_v, x.name);
  note_failure(x.problem.message);
  if (x.problem.is_final)
    return;
  auto pause = backoff(first_pause_ms, pause_ms_max, x.failures++);
  x.begins_again = true;
  auto asked = std::min(x.problem.pause_ms, limits::retry_after_ms_max);
  x.due_ms = now() + std::max(pause, asked);
  wake_at(*x.due_ms);
}

void source_state::begin_again(size_t i) {
  auto& x = lanes_[i];
  // A lane without room would only use up the attempts that its origin allows.
  if (x.parallelism > 0 && outbox_ && outbox_->size() >= x.parallelism) {
    x.due_ms = now() + first_pause_ms;
    return;
  }
  remember_unconfirmed(*x.lane, true);
  x.begins_again = false;
  x.begun_ms = now();
  auto fresh = order_.plan->begin(position_.marks(), wall_ms());
  if (i < fresh.size()) {
    x.lane = std::move(fresh[i]);
    go_on(i);
  }
}

// -- requests -----------------------------------------------------------------

caf::result<hook_answer> source_state::hook(const hook_request& request) {
  if (!has_position_ || stop_due_ms_)
    return to_caf(
      failure{ec::not_leader, "the source is starting or stopping"});
  auto answer
    = order_.plan->receive
        ? order_.plan->receive(request, position_.marks(), wall_ms())
        : hook_answer{404, "this source does not accept requests", {}};
  if (answer.status >= 400)
    warn({1, "a request was refused: " + answer.message});
  else if (!answer.warning.empty())
    warn({1, answer.warning});
  if (answer.events.empty())
    return answer;
  if (payloads_.size() >= limits::hooks_waiting_max) {
    const std::string why
      = "too many requests wait for the sink of this source";
    warn({1, "a request was refused: " + why});
    return to_caf(failure{ec::overloaded, why});
  }
  payload made;
  made.since_ms = wall_ms();
  made.promise = self_->make_response_promise<hook_answer>();
  made.events = std::exchange(answer.events, {});
  made.marks = std::exchange(answer.marks, {});
  made.answer = std::move(answer);
  auto promise = made.promise;
  send(std::move(made));
  return promise;
}

// -- time ---------------------------------------------------------------------

void source_state::clock_was_set() {
  for (auto& x : lanes_)
    if (x.due_ms && x.sleeps_until_ms > 0)
      sleep(x, x.sleeps_until_ms);
}

/// The timer is the timeout of a request that is never sent. CAF cancels it
/// when the actor ends, whereas a delayed message would keep the actor in
/// memory until it is due.
void source_state::wake_at(int64_t at_ms) {
  if (!ticks_.empty() && *ticks_.begin() <= at_ms)
    return;
  ticks_.insert(at_ms);
  auto id = self_->new_request_id(caf::message_priority::normal);
  self_->add_multiplexed_response_handler(
    id.response_id(), caf::behavior{[this, at_ms](caf::error&) {
      ticks_.erase(at_ms);
      tick();
    }});
  std::chrono::milliseconds wait{std::max<int64_t>(at_ms - now(), 0)};
  self_->request_response_timeout(caf::duration{wait}, id);
}

void source_state::tick() {
  auto time = now();
  if (stop_due_ms_) {
    if (*stop_due_ms_ <= time)
      return end_now();
    return wake_at(*stop_due_ms_);
  }
  if (send_due_ms_ && *send_due_ms_ <= time) {
    send_due_ms_.reset();
    take_turn();
  }
  if (keep_due_ms_ && *keep_due_ms_ <= time)
    keep_position();
  pump();
  if (backlog_due_ms_ && *backlog_due_ms_ <= time)
    check_backlog();
  for (size_t i = 0; i < lanes_.size(); ++i)
    if (lanes_[i].due_ms && *lanes_[i].due_ms <= time) {
      if (lanes_[i].sleeps_until_ms > wall_ms())
        sleep(lanes_[i], lanes_[i].sleeps_until_ms);
      else if (lanes_[i].begins_again)
        begin_again(i);
      else
        go_on(i);
    }
  if (has_news_ && report_due_ms_ <= time)
    report_soon();
  auto next = std::optional<int64_t>{};
  auto also = [&next](const std::optional<int64_t>& x) {
    if (x)
      next = next ? std::min(*next, *x) : *x;
  };
  also(keep_due_ms_);
  also(send_due_ms_);
  also(backlog_due_ms_);
  for (auto& x : lanes_) {
    clear_problem(x);
    also(x.due_ms);
  }
  if (has_news_)
    also(report_due_ms_);
  if (next)
    wake_at(*next);
}

// -- finding the position -----------------------------------------------------

/// Reads the position from the home shard. Then it asks the channel that the
/// position names, and the current sink, for changes that were stored with
/// events since then.
void source_state::find_position() {
  is_claiming_ = wiring_.members.all_speak(claims_protocol).has_value();
  read_row(wiring_.home, order_.uid, [this](const std::string& whole) {
    found_ = source_position{whole};
    if (found_.generation() > order_.generation)
      return search_failed(
        "the source was changed, and this node does not have the change yet");
    read_row(wiring_.home, changes_row(order_.uid),
             [this](const std::string& changes) {
               found_.catch_up(changes);
               const auto& old = found_.sink().channel;
               if (old.empty())
                 open_sink(order_.channel);
               else if (is_claiming_)
                 open_sink(old);
               else
                 read_sink_row(old);
             });
  });
}

/// Any replica would answer, but only the leader is sure to have the newest
/// row.
void source_state::read_row(const replica_actor& shard, const std::string& row,
                            std::function<void(const std::string&)> then) {
  auto fail
    = [this](const caf::error& x) { search_failed(from_caf(x).detail); };
  self_->request(shard, caf::infinite, atom::confirm_v)
    .then(
      [this, shard, row, then, fail](raft_index) {
        self_->request(shard, caf::infinite, atom::cursor_v, row)
          .then([then](const std::string& text) { then(text); }, fail);
      },
      fail);
}

/// Claims the channel, and gets the changes of the position that it holds.
void source_state::open_sink(const std::string& name) {
  if (name.empty())
    return use_position({});
  auto fail = [this, name](const caf::error& x) { cannot_open_sink(name, x); };
  auto look = [this, name, fail] {
    self_->request(channel_, caf::infinite, atom::status_v)
      .then([this, name](const channel_status& x) { inspect_sink(name, x); },
            fail);
  };
  self_
    ->request(wiring_.directory, caf::infinite, atom::lookup_v,
              order_.namespace_name + "/" + name)
    .then(
      [this, look, fail](const channel_actor& found) {
        channel_ = found;
        token_ = 0;
        if (!is_claiming_)
          return look();
        self_
          ->request(caf::actor_cast<source_sink_actor>(channel_), caf::infinite,
                    atom::claim_v, order_.uid, order_.generation)
          .then(
            [this, look](uint64_t token, const std::string& changes) {
              token_ = token;
              found_.catch_up(changes);
              look();
            },
            fail);
      },
      fail);
}

void source_state::cannot_open_sink(const std::string& name,
                                    const caf::error& error) {
  auto why = from_caf(error);
  if (why != ec::not_found)
    return search_failed(why.detail);
  if (name == order_.channel)
    return search_failed("the Channel '" + name + "' does not run");
  // The former sink is deleted, or does not run yet.
  read_sink_row(order_.channel);
}

/// Reads the changes from the shard of the former sink, without a claim.
void source_state::read_sink_row(const std::string& next_sink) {
  const auto& old = found_.sink();
  if (!old.is_claimed || old.shard.value >= wiring_.shards.size())
    return open_sink(next_sink);
  read_row(wiring_.shards[old.shard.value], storage::position_row(order_.uid),
           [this, next_sink](const std::string& changes) {
             found_.catch_up(changes);
             open_sink(next_sink);
           });
}

void source_state::inspect_sink(const std::string& name,
                                const channel_status& x) {
  sink_place here{name, x.info.epoch, x.info.shard, x.end, is_claiming_};
  const auto& old = found_.sink();
  auto is_in_events = old.channel == name && old.epoch == here.epoch
                      && !(old.is_claimed && is_claiming_);
  read_old_events(is_in_events ? std::max(old.at, x.earliest) : x.end, here);
}

/// Without a claim, the newest changes are only in the events.
void source_state::read_old_events(log_offset from, const sink_place& here) {
  if (from >= here.at) {
    if (here.channel == order_.channel)
      return use_position(here);
    former_claim_ = {channel_, std::exchange(token_, 0)};
    return open_sink(order_.channel);
  }
  self_
    ->request(channel_, caf::infinite, atom::read_v,
              read_request{from, place_events_max, place_bytes_max})
    .then(
      [this, here](const read_result& x) {
        for (const auto& batch : x.batches)
          for (size_t i = 0; i < batch.size(); ++i)
            if (auto changes = position_in(batch[i], order_.uid))
              found_.catch_up(*changes);
        read_old_events(x.batches.empty() ? here.at : x.next, here);
      },
      [this, here](const caf::error& error) {
        auto why = from_caf(error);
        if (why != ec::corrupt_record && why != ec::offset_out_of_range)
          return search_failed(why.detail);
        warn({1, "a part of the position cannot be read, so events may be "
                 "sent again: "
                   + why.detail});
        read_old_events(here.at, here);
      });
}

void source_state::release_claims() {
  for (const auto& x : {former_claim_, std::pair{channel_, token_}})
    if (x.second != 0)
      self_
        ->request(caf::actor_cast<caf::actor>(x.first), caf::infinite,
                  atom::release_v, order_.uid, x.second)
        .then([] {}, [](const caf::error&) {});
}

void source_state::search_failed(const std::string& why) {
  found_ = source_position{};
  missing_sink_ = why;
  retry(why);
}

/// Continues from the position that was found. Lanes and webhooks do not notice
/// the search, unless another SOURCE has come further in the meantime.
void source_state::use_position(const sink_place& sink) {
  // An earlier SOURCE was still at work while its rows were read.
  if (found_.has_gap() && !std::exchange(has_read_twice_, true))
    return find_position();
  auto found = std::exchange(found_, source_position{});
  auto is_further = found.step() > position_.step();
  auto was_stored = is_further && ends_first_payload(found);
  auto begins = !has_position_ || (is_further && !was_stored);
  if (!has_position_ || is_further)
    position_ = std::move(found);
  position_.move_to(sink, order_.generation);
  // The changes in the batch refer to the old position, so pack it again.
  if (!payloads_.empty() && !order_.channel.empty())
    payloads_.front().batch = {};
  if (was_stored) {
    stored(0);
    close_payload();
  } else if (begins) {
    end_lanes();
    drop_lane_payloads();
  }
  auto go_on_sending = [this, begins] {
    if (!std::exchange(missing_sink_, {}).empty() || begins) {
      send_failures_ = 0;
      report_soon();
    }
    must_find_ = has_read_twice_ = false;
    has_position_ = true;
    if (begins && !stop_due_ms_)
      begin_lanes();
    take_turn();
  };
  // The changes that go with the next events refer to this position.
  if (has_position_ || position_.needs_whole())
    keep_then(go_on_sending);
  else
    go_on_sending();
}

/// Whether this position shows that the unanswered batch was stored.
bool source_state::ends_first_payload(const source_position& found) const {
  if (payloads_.empty() || payloads_.front().batch.empty()
      || found.step() != position_.step() + 1
      || found.last_batch() != payloads_.front().hash)
    return false;
  auto expected = position_.marks();
  update(expected, payloads_.front().marks);
  return expected == found.marks();
}

// -- storing the position in the home shard -----------------------------------

void source_state::keep_soon() {
  if (keeping_ || keep_due_ms_) {
    keep_again_ = true;
  } else if (!is_claiming_ && position_.is_large()) {
    keep_due_ms_ = now() + large_keep_pause_ms;
    wake_at(*keep_due_ms_);
  } else {
    keep_position();
  }
}

/// Calls `then` once the position is durable, however many tries that takes.
void source_state::keep_then(std::function<void()> then) {
  when_kept_ = std::move(then);
  keep_position();
}

void source_state::keep_position() {
  keeping_ = true;
  keep_again_ = false;
  keep_due_ms_.reset();
  auto serial = ++keep_serial_;
  auto write = position_.next_write(is_claiming_);
  if (write.text.size() > limits::position_bytes_max)
    return not_kept("it has more than "
                    + std::to_string(limits::position_bytes_max >> 20)
                    + " MiB");
  cursor_commit row{write.is_whole ? order_.uid : changes_row(order_.uid),
                    storage::no_channel, std::move(write.text),
                    when_kept_ || stop_due_ms_};
  // An answer of `unit_t` is an empty message, which a typed request's
  // continuation refuses in CAF 0.17; the untyped one takes it.
  self_
    ->request(caf::actor_cast<caf::actor>(wiring_.home), caf::infinite,
              atom::commit_v, std::move(row))
    .then(
      [this, serial, is_whole = write.is_whole, step = write.step] {
        if (serial != keep_serial_)
          return;
        if (is_whole)
          position_.stored(step);
        kept();
      },
      [this, serial](const caf::error& why) {
        if (serial == keep_serial_)
          not_kept(from_caf(why).detail);
      });
}

void source_state::kept() {
  keeping_ = false;
  if (std::exchange(keep_failures_, 0) > 0)
    report_soon();
  auto then = std::exchange(when_kept_, {});
  if (keep_again_)
    keep_soon();
  if (then)
    then();
}

void source_state::not_kept(const std::string& why) {
  keeping_ = false;
  ++keep_failures_;
  if (stop_due_ms_) {
    // The next tick ends the source. The caller may still need its payload.
    stop_due_ms_ = now();
    return wake_at(now());
  }
  keep_problem_ = "the position cannot be stored: " + why;
  note_failure(keep_problem_);
  keep_due_ms_ = now() + keep_pause_ms;
  wake_at(*keep_due_ms_);
}

// -- sending ------------------------------------------------------------------

void source_state::emit(size_t i, emit_events step) {
  payload made;
  made.lane = i;
  made.since_ms = wall_ms();
  made.events = std::move(step.events);
  made.marks = std::move(step.marks);
  if (!made.events.empty() && made.events.front().ticket) {
    made.settler = lanes_[i].lane;
    drop_repeats(made);
    if (step.parallelism > 0 || made.settler->can_leave())
      drop_begun(made);
  }
  if (step.parallelism == 0)
    return send(std::move(made));
  lanes_[i].parallelism = step.parallelism;
  pack(made);
  watch_backlog();
  deliver(made, false);
  resume(lanes_[i]);
}

void source_state::send(payload x) {
  EVENTD_ASSERT(x.events.size() <= emitted_events_max);
  if (!x.events.empty())
    watch_backlog();
  payloads_.push_back(std::move(x));
  if (!is_busy_)
    take_turn();
}

/// Begins the next piece of work. Each one ends with `take_turn` or `retry`, so
/// no two ever overlap.
void source_state::take_turn() {
  is_busy_ = true;
  if (stop_due_ms_) {
    // Only webhooks are finished. A lane will emit its events again.
    drop_lane_payloads();
    if (payloads_.empty() || must_find_ || send_failures_ > 0)
      return finish();
  }
  if (payloads_.empty() && !must_find_) {
    is_busy_ = false;
    return;
  }
  // The last node of the cluster may have been upgraded since the start.
  if (!is_claiming_ && wiring_.members.all_speak(claims_protocol))
    must_find_ = true;
  if (must_find_)
    return find_position();
  auto& x = payloads_.front();
  if (x.batch.empty())
    pack(x);
  if (x.events.empty())
    sent(!x.marks.empty());
  else if (!order_.engine_log.empty() && !x.is_too_large)
    append_whole();
  else if (order_.channel.empty())
    deliver(x, true);
  else
    append();
}

void source_state::pack(payload& x) {
  if (x.lane && !x.settler)
    std::erase_if(x.events, [&](const source_event& event) {
      auto hash = hash_of_event(event);
      auto is_done = position_.remembers(hash);
      if (is_done)
        x.done.push_back(hash);
      return is_done;
    });
  if (x.events.empty())
    return;
  x.hash = hash_of_event(x.events.back());
  auto position
    = order_.channel.empty()
        ? std::string{}
        : order_.uid + " " + position_.changes_with(x.marks, x.hash);
  x.batch = to_batch(x.events, order_.overrides, position);
}

// -- to a channel -------------------------------------------------------------

void source_state::append() {
  auto appended = [this](const append_result& x) {
    if (x.stored > 0)
      position_.reach(x.first + x.stored);
    stored(x.duplicates);
    // The channel may have dropped the event that has the position.
    sent(x.duplicates > 0);
  };
  auto failed = [this](const caf::error& error) {
    auto why = from_caf(error);
    // After any other error, only the channel knows whether it has the events.
    must_find_ = why != ec::overloaded && why != ec::no_space;
    if (!must_find_ || send_failures_ > 0)
      return retry(why.detail);
    // Most likely the channel has moved, so retry at once without an error.
    ++send_failures_;
    take_turn();
  };
  const auto& batch = payloads_.front().batch;
  if (is_claiming_)
    self_
      ->request(caf::actor_cast<source_sink_actor>(channel_), caf::infinite,
                atom::append_v, order_.uid, token_, batch)
      .then(appended, failed);
  else
    self_->request(channel_, caf::infinite, atom::append_v, batch)
      .then(appended, failed);
}

// -- to a log in an engine ----------------------------------------------------

/// Looks the log up each time, because it may have been replaced.
void source_state::append_to_engine(
  const event_batch& events,
  const std::function<void(const result<append_result>&)>& then) {
  auto failed = [then](const caf::error& why) { then(from_caf(why)); };
  self_
    ->request(wiring_.directory, caf::infinite, atom::lookup_v,
              order_.namespace_name + "/" + order_.engine_log)
    .then(
      [this, events, then, failed](const channel_actor& found) {
        self_->request(found, caf::infinite, atom::append_v, events)
          .then([then](const append_result& x) { then(x); }, failed);
      },
      failed);
}

void source_state::append_whole() {
  append_to_engine(payloads_.front().batch, [this](const auto& answer) {
    auto& x = payloads_.front();
    if (answer) {
      stored(answer->duplicates);
      refusals_ = 0;
      sent(false);
    } else if (is_refusal(answer.error().code)) {
      x.is_too_large = true;
      send_failures_ = 0;
      take_turn();
    } else {
      retry(answer.error().detail);
    }
  });
}

// -- what the origin is told --------------------------------------------------

/// Called when a log has taken the first payload.
void source_state::stored(uint32_t duplicates) {
  auto& x = payloads_.front();
  events_ += x.events.size();
  duplicates_ += duplicates;
  if (!x.settler)
    return;
  for (const auto& event : x.events)
    settle(x, hash_of_event(event), event.ticket, true);
  // The origin now removes them, and only their producer knows if that is
  // right.
  warn({duplicates, "the sink has dropped a message as a duplicate of an "
                    "earlier one with the same id"});
}

void source_state::settle(payload& x, uint64_t hash,
                          std::optional<uint64_t> ticket, bool has_arrived) {
  if (!ticket)
    x.done.push_back(hash);
  else if (x.settler->settle(*ticket, has_arrived))
    x.done.push_back(hash_of_receipt(hash, has_arrived));
}

void source_state::remember_unconfirmed(source_lane& lane, bool is_ending) {
  std::vector<uint64_t> hashes;
  for (const auto& x : lane.take_unconfirmed(is_ending))
    hashes.push_back(hash_of_receipt(x.message.digest, x.has_arrived));
  if (hashes.empty())
    return;
  position_.remember(hashes);
  forget_due_ms_.reset();
}

/// Settles the events that come again although the source was done with them.
/// Different messages can be alike in everything, so each hash counts once.
void source_state::drop_repeats(payload& x) {
  remember_unconfirmed(*x.settler, false);
  if (!position_.remembers_any())
    return;
  forget_due_ms_ = forget_due_ms_.value_or(now() + repeat_wait_ms);
  if (forget_due_ms_ < now())
    position_.forget_all();
  duplicates_ += std::erase_if(x.events, [&](const source_event& event) {
    if (event.is_new)
      return false;
    auto hash = hash_of_event(event);
    // Versions up to 0.3.0 remembered only ids.
    auto has_arrived
      = position_.forget_one(hash) || position_.forget_one(hash_of_id(event));
    if (!has_arrived && !position_.forget_one(hash_of_receipt(hash, false)))
      return false;
    settle(x, hash, event.ticket, has_arrived);
    return true;
  });
  if (position_.needs_whole() && !must_find_)
    keep_soon();
  report_soon();
}

// -- all sinks ----------------------------------------------------------------

/// Called when the sink has the events of the first payload. If nothing else
/// has stored its marks, `must_keep` makes the source wait until they are
/// durable.
void source_state::sent(bool must_keep) {
  const auto& x = payloads_.front();
  auto is_step
    = !x.marks.empty() || (!x.events.empty() && !order_.channel.empty());
  if (is_step)
    position_.advance(x.marks);
  auto go_on_sending = [this] {
    close_payload();
    take_turn();
  };
  // A source whose position cannot be stored does not run ahead of it.
  if (is_step && x.lane && (must_keep || keep_failures_ > 0))
    return keep_then(go_on_sending);
  if (is_step)
    keep_soon();
  go_on_sending();
}

/// Removes the first payload, and answers its webhook or resumes its lane.
void source_state::close_payload() {
  auto x = std::move(payloads_.front());
  payloads_.pop_front();
  position_.forget(x.done);
  if (!x.events.empty()) {
    send_failures_ = 0;
    last_event_ms_ = wall_ms();
  }
  if (!x.lane) {
    x.promise.deliver(std::move(x.answer));
  } else if (auto& run = lanes_[*x.lane]; run.lane) {
    resume(run);
  }
  report_soon();
}

void source_state::drop_lane_payloads() {
  for (const auto& x : payloads_)
    if (x.lane)
      position_.remember(x.done);
  std::erase_if(payloads_, [](const payload& x) { return x.lane.has_value(); });
}

/// Repeats an append, or the search for the position, after a pause.
void source_state::retry(const std::string& why) {
  ++send_failures_;
  if (stop_due_ms_)
    return finish();
  sink_problem_ = "the sink does not accept events: " + why;
  // At a start, the channel often needs a moment longer than the source.
  if (has_position_)
    note_failure(sink_problem_);
  else
    report_soon();
  send_due_ms_ = now() + default_delay_ms(send_failures_);
  wake_at(*send_due_ms_);
}

// -- one event at a time ------------------------------------------------------

/// Returns an empty text unless the sink is a log.
const std::string& source_state::log_name() const {
  return order_.channel.empty() ? order_.engine_log : order_.channel;
}

source_outbox& source_state::outbox() {
  if (!outbox_) {
    delivery_policy forever;
    forever.retry = UINT32_MAX;
    outbox_ = std::make_shared<source_outbox>(
      order_.sink_uri, order_.dead_letter_uri,
      log_name().empty() ? order_.delivery.policy : forever);
  }
  return *outbox_;
}

/// Drops the events that come again while the source still works on them.
void source_state::drop_begun(payload& x) {
  if (!outbox_)
    return;
  std::erase_if(x.events, [&](const source_event& event) {
    auto* begun = event.is_new ? nullptr
                               : outbox_->find_begun(hash_of_event(event),
                                                     x.settler.get());
    if (!begun)
      return false;
    if (begun->held_by == outgoing_event::holder::origin) {
      x.settler->leave(*event.ticket, x.marks);
    } else {
      begun->settler = x.settler;
      begun->ticket = event.ticket;
    }
    return true;
  });
}

/// Moves the events to the outbox.
/// @param is_batch `x` is the first payload, and the others wait for it
void source_state::deliver(payload& x, bool is_batch) {
  using holder = outgoing_event::holder;
  for (size_t i = 0; i < x.events.size(); ++i) {
    const auto& event = x.events[i];
    auto stream = is_batch ? event.stream : std::nullopt;
    if (x.is_too_large) // A log gets all events in their order.
      stream = 0;
    outbox().add({x.batch.slice(i, i + 1), x.since_ms,
                  is_batch ? holder::batch : holder::lane, hash_of_event(event),
                  stream, event.ticket, x.settler},
                 now());
  }
  x.events.clear();
  is_delivering_ = is_delivering_ || is_batch;
  pump();
}

/// Makes the attempts that are due, and ends the batch if it can.
void source_state::pump() {
  if (!outbox_)
    return;
  if (is_finishing_)
    return finish();
  // A source that stops works only for webhooks.
  if (!stop_due_ms_ || (is_delivering_ && !payloads_.front().lane)) {
    auto step = outbox_->next(now());
    for (; step.what == delivery_step::kind::send; step = outbox_->next(now()))
      attempt(step);
    if (step.what == delivery_step::kind::wait)
      wake_at(step.until_ms);
  }
  if (!is_delivering_)
    return;
  if (!outbox_->has_batch()) {
    is_delivering_ = false;
    sent(false);
  } else if (stop_due_ms_) {
    if (outbox_->window().in_flight() == 0)
      finish();
    else if (payloads_.front().lane)
      keep_progress();
  } else if (outbox_->is_stuck(now()) && may_set_aside()) {
    set_aside();
  } else if (now() < outbox_->grace_end_ms()) {
    wake_at(outbox_->grace_end_ms());
  }
}

delivery_request source_state::request_for(const delivery_step& step) const {
  delivery_request request;
  request.event = outbox_->record_of(step);
  request.namespace_name = order_.namespace_name;
  request.format = order_.delivery.policy.format;
  if (step.leg == delivery_leg::dead_letter) {
    request.target = order_.dead_letter_uri;
    if (const auto& to = order_.delivery.dead_letter)
      request.ca = std::make_shared<const std::string>(to->ca_certs);
    request.leg = step.leg;
    request.error = outbox_->window().at(step).error;
  } else {
    request.target = order_.sink_uri;
    request.ca = order_.ca;
    request.flow.is_alone = outbox_->window().at(step).is_suspect;
    // The source ignores the body of the answer.
    request.leg = delivery_leg::reply;
    for (const auto& header : request.event[0].headers())
      request.headers.emplace_back(header.name, header.value);
  }
  return request;
}

void source_state::attempt(const delivery_step& step) {
  // A source that finds a newer position begins again with another outbox.
  std::weak_ptr<source_outbox> own = outbox_;
  auto answered = [this, own, step](const delivery_outcome& outcome) {
    if (own.expired())
      return;
    on_outcome(step, outcome);
    pump();
  };
  if (!order_.engine_log.empty() && step.leg != delivery_leg::dead_letter)
    return append_to_engine(
      outbox_->record_of(step),
      [answered](const auto& x) { answered(outcome_of_append(x)); });
  auto request = request_for(step);
  const auto& receiver = wiring_.router.route(request);
  request.timeout_ms
    = wiring_.router.timeout_ms_for(order_.delivery.policy, request.to);
  self_->request(receiver, caf::infinite, atom::deliver_v, std::move(request))
    .then(answered, [this, own, step](const caf::error& error) {
      if (own.expired())
        return;
      auto why = from_caf(error);
      if (auto failed = outbox_->on_obstacle(step, why, now()))
        on_outcome(step, *failed);
      else
        note_failed_attempt(step, why.detail);
      pump();
    });
}

void source_state::on_outcome(const delivery_step& step,
                              const delivery_outcome& outcome) {
  auto [fate, event] = outbox_->on_outcome(step, outcome, now());
  if (fate == event_fate::goes_on) {
    if (outbox_->window().at(step).leg == step.leg)
      return note_failed_attempt(step, outcome.error);
    return note_failure("an event goes to the dead letter sink: "
                        + outcome.error);
  }
  last_event_ms_ = wall_ms();
  if (fate == event_fate::given_up) {
    ++refused_;
    ++refusals_;
    sink_problem_ = "the sink refused an event: " + outcome.error;
    auto id = readable(
      std::string{event.record[0].id().substr(0, shown_mark_bytes_max)});
    auto sentence = sink_problem_ + " (id '" + id + "')";
    log_rarely(sentence);
    note_failure(std::move(sentence));
    // A webhook must not hear that it is stored.
    if (is_delivering_ && payloads_.front().is_too_large)
      payloads_.front().answer = {outcome.status, sink_problem_, {}};
  } else {
    ++(fate == event_fate::dead_lettered ? dead_letters_ : events_);
    refusals_ = 0;
  }
  end_event(event, fate != event_fate::given_up);
  report_soon();
}

void source_state::note_failed_attempt(const delivery_step& step,
                                       const std::string& why) {
  sink_problem_ = "the sink does not accept events: ";
  if (step.leg == delivery_leg::dead_letter)
    sink_problem_ += "its dead letter sink fails, too: ";
  sink_problem_ += why;
  if (step.attempt >= sink_failures_max)
    log_rarely(sink_problem_);
  note_failure(sink_problem_);
}

/// Tells the holder of an event that it is finished.
void source_state::end_event(const outgoing_event& event, bool has_arrived) {
  switch (event.held_by) {
  case outgoing_event::holder::batch:
    EVENTD_ASSERT(is_delivering_);
    return settle(payloads_.front(), event.hash, event.ticket, has_arrived);
  case outgoing_event::holder::lane:
    event.settler->settle(*event.ticket, has_arrived);
    return remember_unconfirmed(*event.settler, false);
  case outgoing_event::holder::position:
    position_.advance({{event.mark, ""}});
    return keep_soon();
  case outgoing_event::holder::origin:
    position_.remember({hash_of_receipt(event.hash, has_arrived)});
    forget_due_ms_.reset();
    return keep_soon();
  }
}

result<void> source_state::may_set_aside() const {
  if (!outbox_->has_room(position_.remembered(), now()))
    return failure{ec::overloaded, "too many events wait for another attempt"};
  // An older node that took the source over would lose the events.
  return wiring_.members.all_speak(aside_protocol, "how to set events aside");
}

/// Ends the first payload, although the sink lacks some of its events. One
/// write stores them together with the marks that pass them.
void source_state::set_aside() {
  is_delivering_ = false;
  auto& marks = payloads_.front().marks;
  auto tickets = outbox_->set_aside(marks, position_.step() + 1);
  position_.advance(marks);
  keep_then([this, tickets] {
    for (auto ticket : tickets)
      payloads_.front().settler->settle(ticket, true);
    close_payload();
    take_turn();
  });
}

// -- the status and the log ---------------------------------------------------

void source_state::log(const std::string& sentence) const {
  if (wiring_.warn)
    wiring_.warn(order_.kind + " " + order_.namespace_name + "/" + order_.name
                 + ": " + sentence);
}

void source_state::log_rarely(const std::string& sentence) {
  if (now() >= log_due_ms_) {
    log_due_ms_ = now() + warning_log_pause_ms;
    log(sentence);
  }
}

void source_state::warn(lane_warnings what) {
  if (what.count == 0)
    return;
  warnings_ += what.count;
  failures_ += what.count;
  log_rarely(what.newest);
  last_error_ = std::move(what.newest);
  last_error_ms_ = wall_ms();
  report_soon();
}

void source_state::note_failure(std::string sentence) {
  ++failures_;
  if (sink_has_failed() || refusals_ > 0)
    log_rarely(sink_problem_);
  last_error_ = std::move(sentence);
  last_error_ms_ = wall_ms();
  report_soon();
}

void source_state::report_soon() {
  if (!wiring_.watcher || stop_due_ms_)
    return;
  has_news_ = true;
  if (now() < report_due_ms_) {
    wake_at(report_due_ms_);
    return;
  }
  has_news_ = false;
  auto report = standing();
  report_due_ms_
    = now()
      + (report.standing == source_standing::starting ? starting_report_pause_ms
                                                      : report_pause_ms);
  self_->send(wiring_.watcher, atom::report_v, readable(std::move(report)));
}

bool source_state::sink_has_failed() const {
  return send_failures_ >= sink_failures_max
         || (outbox_ && outbox_->sink_failures() >= sink_failures_max);
}

void source_state::watch_backlog() {
  if (backlog_due_ms_)
    return;
  backlog_due_ms_ = now() + report_pause_ms;
  wake_at(*backlog_due_ms_);
}

/// Reports while events wait, because a sink that hangs causes no other report.
void source_state::check_backlog() {
  backlog_due_ms_.reset();
  auto is_idle = payloads_.empty() && (!outbox_ || outbox_->size() == 0);
  if (!is_idle || outbox_)
    report_soon();
  if (is_idle)
    outbox_.reset();
  else
    watch_backlog();
}

/// Describes the unfinished events as a subscription would.
subscription_status source_state::backlog_status() const {
  subscription_status status;
  auto& oldest = status.oldest;
  if (outbox_ && outbox_->size() > 0) {
    status = outbox_->status(now(), wall_ms());
    if (oldest.block == wait_block::none && outbox_->is_stuck(now()))
      if (auto allowed = may_set_aside(); !allowed) {
        oldest.block = wait_block::limit;
        oldest.message
          += "; the source reads no further, because " + allowed.error().detail;
      }
  }
  for (const auto& x : payloads_) {
    if (oldest.pending == 0 && !x.events.empty()) {
      auto fails = send_failures_ > 0 && !sink_problem_.empty();
      oldest.reason = fails ? wait_reason::unavailable : wait_reason::in_line;
      oldest.message = fails ? sink_problem_ : "the sink has not answered yet";
      oldest.since_ms = x.since_ms;
      oldest.is_late = wall_ms() >= x.since_ms + late_event_ms;
    }
    oldest.pending += x.events.size();
  }
  return status;
}

source_report source_state::standing() const {
  source_report made;
  made.uid = order_.uid;
  made.name = order_.namespace_name + "/" + order_.name;
  made.kind = order_.kind;
  made.events = events_;
  made.failures = failures_;
  if (has_position_)
    made.standing = source_standing::running;
  for (const auto& x : lanes_) {
    if (!x.works && x.problem.message.empty() && has_position_)
      made.standing = source_standing::starting;
    if (x.problem.message.empty())
      continue;
    made.standing
      = x.problem.is_final ? source_standing::broken : source_standing::failing;
    made.reason = x.problem.reason;
    made.message = x.problem.message;
    break;
  }
  for (const auto& x : lanes_) {
    auto why = x.lane ? x.lane->obstacle() : std::string{};
    if (why.empty() || !made.message.empty())
      continue;
    made.standing = source_standing::failing;
    made.reason = "Unreadable";
    made.message = std::move(why);
  }
  auto fails = [&made](const char* reason, const std::string& message) {
    made.standing = source_standing::failing;
    made.reason = reason;
    made.message = message;
  };
  if (!missing_sink_.empty())
    fails("SinkNotReady", missing_sink_);
  else if (sink_has_failed())
    fails("SinkFailed", sink_problem_);
  else if (keep_failures_ >= sink_failures_max)
    fails("PositionNotStored", keep_problem_);
  else if (refusals_ >= sink_failures_max)
    fails("SinkRefuses", sink_problem_);
  made.status = order_.plan->status;
  made.status["observedGeneration"] = order_.generation;
  if (!order_.dead_letter_uri.empty())
    made.status["deadLetterSinkUri"] = order_.dead_letter_uri;
  json::array attributes;
  for (const auto& [type, source] : order_.plan->attributes)
    attributes.push_back(json::object{{"type", type}, {"source", source}});
  if (!attributes.empty())
    made.status["ceAttributes"] = std::move(attributes);
  made.figures = figures();
  return made;
}

json::object source_state::figures() const {
  auto made = backlog_figures(backlog_status());
  made["events"] = events_;
  if (refused_ > 0)
    made["refused"] = refused_;
  if (dead_letters_ > 0)
    made["deadLettered"] = dead_letters_;
  if (duplicates_ > 0)
    made["duplicates"] = duplicates_;
  if (warnings_ > 0)
    made["warnings"] = warnings_;
  if (last_event_ms_ > 0)
    made["lastEvent"] = format_time(last_event_ms_);
  if (!last_error_.empty()) {
    made["lastError"] = last_error_;
    made["lastErrorTime"] = format_time(last_error_ms_);
  }
  json::object position;
  for (const auto& [key, value] : position_.marks()) {
    if (position.size() == shown_marks_max)
      break;
    position[key.empty() ? "reached" : key]
      = value.size() <= shown_mark_bytes_max
          ? value
          : value.substr(0, shown_mark_bytes_max) + "...";
  }
  if (!position.empty())
    made["position"] = std::move(position);
  std::string output;
  for (const auto& x : lanes_)
    if (x.lane)
      output += x.lane->note();
  if (!output.empty())
    made["output"] = output;
  return made;
}

source_actor::behavior_type source(source_state::pointer self,
                                   source_wiring wiring, source_order order) {
  self->state.init(self, std::move(wiring), std::move(order));
  return {
    [self](atom::hook, const hook_request& x) { return self->state.hook(x); },
    [self](atom::stop) { self->state.stop(); },
    [self](atom::tick) { self->state.clock_was_set(); },
  };
}

} // namespace eventd::actors
