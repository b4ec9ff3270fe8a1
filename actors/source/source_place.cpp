// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SOURCE finds out how far it has come. Its position is stored now and
// then, with the offset up to which it counts; events that were stored later
// bring their own.

#include <algorithm>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/protocol/error.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/codec/bytes.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

namespace {

constexpr uint32_t place_events_max = 1'000;
constexpr uint64_t place_bytes_max = uint64_t{1} << 20;

/// A long text is stored less often.
constexpr size_t short_place_bytes = 16 * 1024;
constexpr int64_t long_place_pause_ms = 30'000;

/// At a restart, a source reads about so many events of others at most, but for
/// those of the last minute.
constexpr uint64_t old_events_max = 10'000;
constexpr int64_t look_pause_ms = 60'000;

constexpr int64_t keep_pause_ms = 1'000; ///< After a failure.

} // namespace

source_marks marks_in_place(const std::string& text) {
  storage::byte_reader in{text};
  in.string();
  in.varint();
  in.varint();
  return marks_of(in.rest());
}

std::string source_state::place_text() const {
  std::string out;
  storage::put_string(out, old_channel_);
  storage::put_varint(out, epoch_.value);
  storage::put_varint(out, at_.value);
  return out + to_text(marks_);
}

/// Reads the stored position, then the events behind it.
void source_state::find_place() {
  placed_ = false;
  has_read_on_ = false;
  place_due_ms_.reset();
  auto life = ++place_life_;
  self_->request(wiring_.home, caf::infinite, atom::cursor_v, order_.uid)
    .then(
      [this, life](const std::string& text) {
        if (life != place_life_)
          return;
        place_is_new_ = text.empty();
        storage::byte_reader in{text};
        old_channel_ = in.string();
        epoch_ = incarnation{in.varint()};
        at_ = log_offset{in.varint()};
        marks_ = marks_of(in.rest());
        if (old_channel_.empty())
          return settle();
        with_channel(old_channel_, [this](const channel_status* x) {
          if (x && x->info.epoch == epoch_ && at_ < x->end)
            read_old_events(std::max(at_, x->earliest), x->end);
          else
            settle();
        });
      },
      [this, life](const caf::error& why) {
        if (life == place_life_)
          start_again(from_caf(why).detail);
      });
}

/// Calls `then` with where the channel stands, or null: there is none.
void source_state::with_channel(
  const std::string& name, std::function<void(const channel_status*)> then) {
  auto life = place_life_;
  auto fail = [this, life, then](const caf::error& error) {
    if (life != place_life_)
      return;
    auto why = from_caf(error);
    if (why == ec::not_found)
      then(nullptr);
    else
      start_again(why.detail);
  };
  self_
    ->request(wiring_.directory, caf::infinite, atom::lookup_v,
              order_.namespace_name + "/" + name)
    .then(
      [this, life, then, fail](const channel_actor& found) {
        if (life != place_life_)
          return;
        channel_ = found;
        self_->request(found, caf::infinite, atom::status_v)
          .then(
            [this, life, then](const channel_status& x) {
              if (life == place_life_)
                then(&x);
            },
            fail);
      },
      fail);
}

void source_state::read_old_events(log_offset from, log_offset end) {
  auto life = place_life_;
  self_
    ->request(channel_, caf::infinite, atom::read_v,
              read_request{from, place_events_max, place_bytes_max})
    .then(
      [this, life, end](const read_result& x) {
        if (life != place_life_)
          return;
        for (const auto& batch : x.batches)
          for (size_t i = 0; i < batch.size(); ++i)
            if (auto news = position_in(batch[i], order_.uid))
              update(marks_, marks_of(*news));
        at_ = x.next;
        if (x.next < end && !x.batches.empty())
          return read_old_events(x.next, end);
        has_read_on_ = true;
        settle();
      },
      [this, life](const caf::error& error) {
        if (life != place_life_)
          return;
        auto why = from_caf(error);
        // The disk is damaged there: what was stored with those events is
        // lost. The ids of its next events are the same as before.
        has_read_on_ = true;
        if (why == ec::corrupt_record || why == ec::offset_out_of_range)
          settle();
        else
          start_again(why.detail);
      });
}

/// Goes over to the sink that it has now.
void source_state::settle() {
  if (order_.channel.empty()) {
    place_is_new_ = place_is_new_ || !old_channel_.empty();
    old_channel_.clear();
    epoch_ = {};
    at_ = {};
    begin_at_place();
    return;
  }
  with_channel(order_.channel, [this](const channel_status* x) {
    if (!x)
      return start_again("the Channel '" + order_.channel + "' does not run");
    auto is_known = old_channel_ == order_.channel && epoch_ == x->info.epoch;
    // It did not run yet when it was asked for the first time.
    if (is_known && !has_read_on_ && at_ < x->end)
      return read_old_events(std::max(at_, x->earliest), x->end);
    if (!is_known) {
      place_is_new_ = true;
      old_channel_ = order_.channel;
      epoch_ = x->info.epoch;
      at_ = x->end;
    }
    begin_at_place();
  });
}

/// A new place is stored first: without it the marks of the first events would
/// not be found again.
void source_state::begin_at_place() {
  if (std::exchange(place_is_new_, false)) {
    keep_place(true);
    return;
  }
  placed_ = true;
  place_failures_ = 0;
  if (has_read_on_)
    keep_place(false);
  look_due_ms_ = now() + look_pause_ms;
  missing_sink_.clear();
  begin_lanes();
}

void source_state::start_again(const std::string& why) {
  drop_parcels(why);
  end_lanes();
  missing_sink_ = why;
  place_due_ms_ = now() + default_delay_ms(++place_failures_);
  wake_at(*place_due_ms_);
  report_soon();
}

/// Others write into the channel, too. Their events need not be read again
/// after a restart.
void source_state::look_at_channel() {
  look_due_ms_ = now() + look_pause_ms;
  if (!parcels_.empty())
    return;
  auto life = place_life_;
  auto before = at_;
  self_->request(channel_, caf::infinite, atom::status_v)
    .then(
      [this, life, before](const channel_status& x) {
        // Nothing of ours may be on its way, or have come in between.
        if (life != place_life_ || !parcels_.empty() || at_ != before
            || x.info.epoch != epoch_ || x.end < at_ + old_events_max)
          return;
        at_ = x.end;
        keep_place(false);
      },
      [](const caf::error&) {});
}

/// Stores the position, unless it is being stored already or was just now.
void source_state::keep_place(bool is_first) {
  if (!is_first && (keeping_ || now() < keep_after_ms_)) {
    if (!std::exchange(keep_again_, true) && !keeping_)
      wake_at(keep_after_ms_);
    return;
  }
  keeping_ = true;
  keep_again_ = false;
  auto text = place_text();
  keep_after_ms_
    = text.size() > short_place_bytes ? now() + long_place_pause_ms : 0;
  auto life = place_life_;
  // An answer of `unit_t` is an empty message, which a typed request's
  // continuation refuses in CAF 0.17; the untyped one takes it.
  self_
    ->request(
      caf::actor_cast<caf::actor>(wiring_.home), caf::infinite, atom::commit_v,
      cursor_commit{order_.uid, storage::no_channel, std::move(text), is_first})
    .then(
      [this, life, is_first] {
        keeping_ = false;
        if (life == place_life_ && is_first)
          begin_at_place();
        if (keep_again_)
          keep_place(false);
      },
      [this, life, is_first](const caf::error& why) {
        keeping_ = false;
        if (life != place_life_)
          return;
        if (is_first)
          return start_again(from_caf(why).detail);
        keep_after_ms_ = now() + keep_pause_ms;
        keep_again_ = true;
        wake_at(keep_after_ms_);
      });
}

} // namespace eventd::actors
