// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/errors/error.hpp"
#include "actors/channel/source_claims.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source_reporter.hpp"

namespace eventd::actors {

/// Finds the stored position of a source, and claims its channel. It reads the
/// home shard first. Then it asks the channel that the position names, and the
/// current sink, for changes that were stored with events since then.
class position_finder {
public:
  using found_handler = std::function<void(source_position, const sink_place&)>;
  using text_handler = std::function<void(const std::string&)>;

  position_finder(const source_env& env, source_reporter& reporter,
                  found_handler on_found, text_handler on_failure)
    : env_(env), reporter_(reporter), on_found_(std::move(on_found)),
      on_failure_(std::move(on_failure)) {}

  /// Calls one of the two handlers later.
  void start() {
    EVENTD_ASSERT(!is_searching_);
    is_searching_ = true;
    uses_claims_ = can_use_claims();
    read_row(env_.wiring().home, order_.uid, [this](const std::string& whole) {
      found_ = source_position{whole};
      if (found_.generation() > order_.generation)
        return fail(
          "the source was changed, and this node does not have the change yet");
      read_changes();
    });
  }

  bool uses_claims() const { return uses_claims_; }
  bool can_use_claims() const {
    return env_.wiring().members.all_speak(feature::claims).has_value();
  }

  /// Appends to the channel that the last search has found.
  void append(const event_batch& batch, auto then, auto failed) const {
    EVENTD_ASSERT(!is_searching_);
    if (uses_claims_)
      env_.ask(sink(), atom::append_v, order_.uid, claim_.token, batch)
        .then(then, failed);
    else
      env_.ask(claim_.channel, atom::append_v, batch).then(then, failed);
  }

  /// Makes `release_claims` skip the claim on the current sink.
  void keep_claim() { claim_.token = 0; }

  void release_claims() const {
    for (const auto& [channel, token] : {former_claim_, claim_})
      if (token != 0)
        env_
          .ask(caf::actor_cast<caf::actor>(channel), atom::release_v,
               order_.uid, token)
          .then([] {}, [](const caf::error&) {});
  }

private:
  struct claim {
    channel_actor channel;
    uint64_t token = 0; ///< 0 if the channel is not claimed.
  };

  source_sink_actor sink() const {
    return caf::actor_cast<source_sink_actor>(claim_.channel);
  }

  /// Any replica would answer, but only the leader is sure to be up to date.
  void read_row(const replica_actor& shard, const std::string& row,
                text_handler then) {
    auto failed = [this](const caf::error& why) { fail(from_caf(why).detail); };
    auto read = [this, shard, row, then, failed](raft_index) {
      env_.ask(shard, atom::cursor_v, row)
        .then([then](const std::string& text) { then(text); }, failed);
    };
    env_.ask(shard, atom::confirm_v).then(read, failed);
  }

  void read_changes() {
    auto row = changes_row(order_.uid);
    read_row(env_.wiring().home, row, [this](const std::string& changes) {
      found_.catch_up(changes);
      const auto& former = found_.sink().channel;
      if (former.empty())
        open_sink(order_.channel);
      else if (uses_claims_)
        open_sink(former);
      else
        read_sink_row(former);
    });
  }

  /// Claims the channel, and gets the changes of the position that it holds.
  void open_sink(const std::string& name) {
    if (name.empty())
      return succeed(/*end=*/{});
    auto failed = [this, name](const caf::error& why) {
      cannot_open_sink(name, from_caf(why));
    };
    auto inspect = [this, name, failed] {
      env_.ask(claim_.channel, atom::status_v)
        .then([this, name](const channel_status& x) { inspect_sink(name, x); },
              failed);
    };
    auto claimed = [this, inspect](uint64_t token, const std::string& changes) {
      claim_.token = token;
      found_.catch_up(changes);
      inspect();
    };
    auto opened = [this, inspect, claimed, failed](const channel_actor& found) {
      claim_ = {found, 0};
      if (!uses_claims_)
        return inspect();
      env_.ask(sink(), atom::claim_v, order_.uid, order_.generation)
        .then(claimed, failed);
    };
    env_.look_up(name).then(opened, failed);
  }

  void cannot_open_sink(const std::string& name, const failure& why) {
    if (why != ec::not_found)
      return fail(why.detail);
    if (name == order_.channel)
      return fail("the Channel '" + name + "' does not run");
    // The former sink is deleted, or does not run yet.
    read_sink_row(order_.channel);
  }

  /// Reads the changes from the shard of the former sink, without a claim.
  void read_sink_row(const std::string& next_sink) {
    const auto& former = found_.sink();
    const auto& shards = env_.wiring().shards;
    if (!former.is_claimed || former.shard.value >= shards.size())
      return open_sink(next_sink);
    read_row(shards[former.shard.value], storage::position_row(order_.uid),
             [this, next_sink](const std::string& changes) {
               found_.catch_up(changes);
               open_sink(next_sink);
             });
  }

  void inspect_sink(const std::string& name, const channel_status& log) {
    sink_place end{name, log.info.epoch, log.info.shard, log.end, uses_claims_};
    const auto& former = found_.sink();
    auto is_in_events = former.channel == name && former.epoch == end.epoch
                        && !(former.is_claimed && uses_claims_);
    scan(is_in_events ? std::max(former.at, log.earliest) : log.end, end);
  }

  /// Without a claim, the newest changes are only in the events.
  void scan(log_offset from, const sink_place& end) {
    constexpr uint32_t page_events = 1'000;
    constexpr uint64_t page_bytes = uint64_t{1} << 20;
    if (from >= end.at) {
      if (end.channel == order_.channel)
        return succeed(end);
      former_claim_ = {claim_.channel, std::exchange(claim_.token, 0)};
      return open_sink(order_.channel);
    }
    auto read = [this, from, end](const read_result& page) {
      for (const auto& batch : page.batches)
        for (size_t i = 0; i < batch.size(); ++i)
          if (auto changes = position_in(batch[i], order_.uid))
            found_.catch_up(*changes);
      scan(page.next > from ? page.next : end.at, end);
    };
    auto failed = [this, end](const caf::error& error) {
      auto why = from_caf(error);
      if (why != ec::corrupt_record && why != ec::offset_out_of_range)
        return fail(why.detail);
      reporter_.warn({1, "a part of the position cannot be read, so events may "
                         "be sent again: "
                           + why.detail});
      scan(end.at, end);
    };
    read_request request{from, page_events, page_bytes};
    env_.ask(claim_.channel, atom::read_v, request).then(read, failed);
  }

  void succeed(const sink_place& end) {
    auto position = end_search();
    // An earlier SOURCE was still writing while its rows were read.
    if (position.has_gap() && !std::exchange(has_read_twice_, true))
      return start();
    has_read_twice_ = false;
    on_found_(std::move(position), end);
  }

  void fail(const std::string& why) {
    end_search();
    on_failure_(why);
  }

  source_position end_search() {
    EVENTD_ASSERT(is_searching_);
    is_searching_ = false;
    return std::exchange(found_, source_position{});
  }

  const source_env& env_;
  const source_order& order_ = env_.order();
  source_reporter& reporter_;
  found_handler on_found_;
  text_handler on_failure_;
  source_position found_; ///< The result of the search so far.
  bool is_searching_ = false;
  bool has_read_twice_ = false;
  bool uses_claims_ = false;
  claim claim_;
  claim former_claim_; ///< Keeps older generations away from the former sink.
};

} // namespace eventd::actors
