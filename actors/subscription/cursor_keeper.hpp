// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/group_target.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/subscription/backlog_watch.hpp"
#include "actors/subscription/failure_tracker.hpp"
#include "actors/subscription/schedules.hpp"
#include "actors/subscription/subscription_host.hpp"
#include "storage/state/failure_rows.hpp"

namespace eventd::actors {

/// Stores the cursor and the list of failed events, and answers all who wait
/// for a change to be durable.
class cursor_keeper {
public:
  using inquiry_promise = caf::typed_response_promise<inquiry_answer>;
  using seek_promise = caf::typed_response_promise<log_offset>;

  cursor_keeper(subscription_host& host, const subscription_spec& spec,
                delivery_window& window, cursor_history& history,
                failure_tracker& failures, backlog_watch& watch,
                report_schedule& reports)
    : host_(host), spec_(spec), window_(window), history_(history),
      failures_(failures), watch_(watch), reports_(reports) {}

  /// Whether the position in the channel is durable.
  bool is_ready() const { return ready_; }
  bool has_stored_all() const {
    return commits_.durable() >= window_.version();
  }
  bool is_seeking() const { return seeking_.has_value(); }
  bool is_full() const {
    return pending_answers_.size() >= pending_answers_max;
  }
  /// The subscription makes no attempt before this time.
  int64_t rests_until_ms() const { return rests_until_ms_; }

  void begin(bool is_durable) {
    ready_ = is_durable;
    if (is_durable)
      commits_.begin_at(window_.version());
  }
  void answer_when_durable(const seek_promise& promise, log_offset offset) {
    seeking_ = {promise, offset, window_.version()};
  }
  void answer_when_durable(const inquiry_promise& promise,
                           inquiry_answer answer) {
    pending_answers_.push_back({promise, std::move(answer), window_.touch()});
  }

  void note_receipts(const open_attempt& sent, const std::string& token,
                     event_fate fate) {
    // Beyond it, we drop the oldest receipt, and its GROUP reports a timeout.
    constexpr size_t receipts_max = 16'384;
    if (fate == event_fate::forgotten)
      return;
    if (auto to = group_target_of(sent.url); to && !token.empty())
      receipts_.push_back({sent.step.offset, std::string{to->group}, token});
    if (receipts_.size() > receipts_max)
      receipts_.erase(receipts_.begin());
    if (fate == event_fate::goes_on)
      return;
    for (auto& x : receipts_)
      if (x.offset == sent.step.offset)
        x.version = window_.hurry();
  }

  /// Subtracts the time since the cursor was stored from its waits.
  void resume_waits(cursor& stored) {
    if (!host_.shard_clock().is_settled()
        || (stored.has_waits() && stored.written.log.value == 0))
      unsettled_ = std::make_unique<cursor>(stored);
    stored.advance_to(host_.shard_time(), knows_time(wiring_.map.get()));
  }

  void commit_changes(int64_t now) {
    if (unsettled_)
      settle_waits(now);
    auto version = window_.version();
    if (version <= commits_.durable())
      return;
    auto is_awaited = !rest_promises_.empty() || !pending_answers_.empty()
                      || seeking_ || !receipts_.empty();
    auto due_ms = commits_.due_ms(
      is_awaited, window_.has_only_retried_since(commits_.durable()));
    if (now < due_ms)
      return host_.wake_at(due_ms);
    auto urgent = !rest_promises_.empty() || failures_.has_changes()
                  || !commits_.has_sent(window_.urgent_version())
                  || commits_.is_far_behind(version);
    if (!commits_.may_send(urgent))
      return;
    auto here = window_.to_cursor(now);
    if (here.has_waits())
      here.written = host_.shard_time();
    history_.listed = failures_.listed.size();
    history_.unlisted = failures_.unlisted.size();
    history_.failures_version += failures_.has_changes() ? 1 : 0;
    auto marks = window_.marks(now);
    history_.overtaken_end = marks.overtaken_end.value;
    history_.denied_ms
      = marks.denied_for_ms ? wiring_.wall_ms() - *marks.denied_for_ms : 0;
    failures_.save_reasons();
    if (spec_.replay)
      history_.replay_end = spec_.replay->end;
    here.history = encode(history_);
    cursor_commit commit{spec_.uid, whole_id(wiring_.info.id), encode(here),
                         urgent};
    commits_.on_sent(urgent, version, commit.cursor.size(), now);
    if (failures_.has_changes())
      store_failures(std::move(commit), version);
    else
      store_cursor(commit, version);
  }

  caf::result<caf::unit_t> rest() {
    auto promise = host_.promise<caf::unit_t>();
    rest_promises_.push_back(promise);
    rests_until_ms_ = host_.now_ms() + rest_ms;
    rest_deadline_ms_ = host_.now_ms() + rest_ms_max;
    host_.pump();
    return promise;
  }

  void answer_rest(int64_t now, bool is_placed) {
    if (rest_promises_.empty())
      return;
    auto is_durable = !is_placed
                      || (window_.in_flight() == 0
                          && commits_.durable() >= window_.version());
    if (!is_durable && now < rest_deadline_ms_)
      return host_.wake_at(rest_deadline_ms_);
    for (auto& x : std::exchange(rest_promises_, {}))
      x.deliver(caf::unit);
  }

private:
  /// The most unstored changes of the list. More fail with `ec::overloaded`.
  static constexpr size_t pending_answers_max = 256;

  static constexpr int64_t settle_poll_ms = 1'000;

  /// A member waits to hear that the end of its event is durable.
  struct receipt {
    log_offset offset;
    std::string group;
    std::string token;
    uint64_t version = 0; ///< Of the cursor; 0: its reply is still on its way.
  };

  /// A seek whose position is not durable yet.
  struct pending_seek {
    seek_promise promise;
    log_offset offset;
    uint64_t version = 0;
  };

  /// A change of the list of failed events that is not durable yet.
  struct pending_answer {
    inquiry_promise promise;
    inquiry_answer answer;
    uint64_t version = 0;
  };

  /// The shard's clock jumps when it settles. This subtracts the jump from the
  /// restored waits, or each restart would lose that time. Then it stores the
  /// cursor again, whose time may be missing or from before the jump.
  void settle_waits(int64_t now) {
    if (!host_.shard_clock().is_settled()) {
      if (!window_.retrying().empty())
        host_.wake_at(now + settle_poll_ms);
      return;
    }
    auto stored = std::exchange(unsettled_, nullptr);
    stored->advance_to(host_.shard_time(), /*is_wall_known=*/true);
    window_.shorten_waits(*stored, now);
    if (window_.waiting() > 0) {
      window_.touch();
      host_.wake_at(now);
    }
  }

  /// In CAF 0.17, an answer of `unit_t` is an empty message. Only the
  /// continuation of an untyped request accepts that.
  template <class Commit>
  auto ask_to_store(Commit&& commit) {
    return host_.ask(caf::actor_cast<caf::actor>(wiring_.replica),
                     atom::commit_v, std::forward<Commit>(commit));
  }

  /// Stores the list before the cursor, because the cursor must not pass a
  /// failed event that the list lacks.
  void store_failures(cursor_commit then, uint64_t version) {
    struct progress {
      size_t open = 0;
      caf::error problem;
    };
    auto listed = failures_.listed.take_changes();
    auto unlisted = failures_.unlisted.take_changes();
    auto left = listed.size() + unlisted.size();
    auto all = std::make_shared<progress>(progress{left, {}});
    auto ended = [this, all, then = std::move(then), version] {
      if (--all->open > 0)
        return;
      if (all->problem)
        on_commit_failed(/*was_urgent=*/true, all->problem);
      else
        store_cursor(then, version);
    };
    auto store = [&](std::vector<row_update>& pages, auto row_of, auto* owner) {
      for (auto& [number, bytes] : pages)
        ask_to_store(cursor_commit{row_of(spec_.uid, number),
                                   whole_id(wiring_.info.id), std::move(bytes),
                                   /*urgent=*/--left == 0})
          .then([ended] { ended(); },
                [owner, all, ended, number](const caf::error& why) {
                  owner->put_back(number);
                  all->problem = why;
                  ended();
                });
    };
    store(listed, storage::failure_row, &failures_.listed);
    store(unlisted, storage::failed_runs_row, &failures_.unlisted);
  }

  void store_cursor(const cursor_commit& commit, uint64_t version) {
    ask_to_store(commit).then(
      [this, urgent = commit.urgent, version] {
        commits_.on_stored(urgent, version);
        on_committed(version);
        host_.pump();
      },
      [this, urgent = commit.urgent](const caf::error& why) {
        on_commit_failed(urgent, why);
      });
  }

  void on_commit_failed(bool was_urgent, const caf::error& why) {
    commits_.on_failed(was_urgent, host_.now_ms());
    watch_.on_error("the cursor was not stored: " + from_caf(why).detail);
    reports_.on_change();
    host_.pump();
  }

  void on_committed(uint64_t version) {
    window_.on_committed(version);
    std::erase_if(receipts_, [&](const receipt& owed) {
      if (owed.version == 0 || owed.version > version)
        return false;
      host_
        .ask(wiring_.groups, atom::call_v,
             group_request{owed.group, group_verb::receipt{owed.token}})
        .then([](const group_answer&) {}, [](const caf::error&) {});
      return true;
    });
    std::erase_if(pending_answers_, [version](pending_answer& pending) {
      if (pending.version <= version)
        pending.promise.deliver(pending.answer);
      return pending.version <= version;
    });
    ready_ = true;
    reports_.on_change();
    if (seeking_ && version >= seeking_->version) {
      seeking_->promise.deliver(seeking_->offset);
      seeking_.reset();
    }
  }

  subscription_host& host_;
  const subscription_wiring& wiring_ = host_.wiring();
  const subscription_spec& spec_;
  delivery_window& window_;
  cursor_history& history_;
  failure_tracker& failures_;
  backlog_watch& watch_;
  report_schedule& reports_;
  commit_schedule commits_;
  bool ready_ = false;
  std::unique_ptr<cursor> unsettled_; ///< As it was stored. See `settle_waits`.
  std::vector<receipt> receipts_;
  std::vector<pending_answer> pending_answers_;
  std::optional<pending_seek> seeking_;
  std::vector<caf::typed_response_promise<caf::unit_t>> rest_promises_;
  int64_t rests_until_ms_ = 0;
  int64_t rest_deadline_ms_ = 0;
};

} // namespace eventd::actors
