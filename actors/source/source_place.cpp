// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SOURCE finds its position, and stores it. It searches for the position
// when it starts, and whenever it does not know whether the channel has stored
// a batch.

#include <algorithm>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/channel/source_claims.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

constexpr uint32_t place_events_max = 1'000;
constexpr uint64_t place_bytes_max = uint64_t{1} << 20;

constexpr int64_t keep_pause_ms = 1'000; ///< After a failure.

/// During an upgrade, a large position can only be written whole.
constexpr int64_t large_keep_pause_ms = 5'000;

} // namespace

// -- finding it ---------------------------------------------------------------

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
                    atom::open_v, order_.uid, order_.generation)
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
  retry(why, 0);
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

// -- storing it in the home shard ---------------------------------------------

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
                    static_cast<bool>(when_kept_)};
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
  if (auto then = std::exchange(when_kept_, {}))
    then();
  else if (keep_again_)
    keep_soon();
}

void source_state::not_kept(const std::string& why) {
  keeping_ = false;
  ++keep_failures_;
  if (stop_due_ms_)
    return quit();
  keep_problem_ = "the position cannot be stored: " + why;
  note_failure(keep_problem_);
  keep_due_ms_ = now() + keep_pause_ms;
  wake_at(*keep_due_ms_);
}

} // namespace eventd::actors
