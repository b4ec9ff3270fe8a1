// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/channel/dedup_cache.hpp"
#include "actors/channel/log_followers.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

/// Applies retention, one trim at a time. A READER plans where the log should
/// start, and the shard commits that.
class log_trimmer {
public:
  log_trimmer(const channel_host& host, committed_log& log, dedup_cache& dedup,
              fingerprint_keeper& keeper, log_followers& followers)
    : host_(host), log_(log), dedup_(dedup), keeper_(keeper),
      followers_(followers) {}

  bool is_busy() const { return is_busy_; }
  int64_t due_ms() const { return due_ms_; }
  void configure() {
    due_ms_ = 0;
    keeper_.configure();
  }
  void note_consumed(log_offset end) { consumed_ = end; }

  /// Whether it is an exchange without copies and without Subscriptions.
  bool keeps_nothing() const {
    const auto& rules = host_.settings();
    return rules.copies == copy_policy::none && rules.subscriptions.empty();
  }

  /// Whether a trim would remove copies if no open message came before them,
  /// and the disks have enough free space to spill that message.
  bool should_shrink() const {
    // The rest of the reserve is enough even if all queues spill at once.
    constexpr overdraft allowed{limits::disk_reserve_bytes
                                - (uint64_t{56} << 20)};
    const auto& rules = host_.settings();
    auto first_ms = static_cast<int64_t>(log_.status().earliest_ms);
    auto is_old = first_ms != 0 && rules.retention_age_ms != 0
                  && host_.wiring().wall_ms() - first_ms
                       > std::max(rules.retention_age_ms, 2 * interval_ms_max);
    auto is_large = rules.retention_bytes != 0
                    && log_.bytes() > rules.retention_bytes + tail_bytes;
    return (is_old || is_large || drops_copies())
           && host_.room().admit(/*space=*/{}, allowed, /*bytes=*/0);
  }

  uint64_t gain_per_event() const {
    return !log_.empty() && should_shrink()
             ? log_.bytes() / (log_.end() - log_.start())
             : 0;
  }

  void trim_memory() {
    const auto& rules = host_.settings();
    auto bytes = rules.retention_bytes != 0
                   ? rules.retention_bytes
                   : limits::memory_channel_bytes_default;
    // A channel with a size of its own keeps it, and refuses events instead.
    if (rules.retention_bytes == 0 || rules.keep_from)
      bytes = std::min(bytes, log_.fair_bytes());
    auto age_ms = keeps_nothing() ? tail_ms : rules.retention_age_ms;
    if (log_.has_oversized_batch(bytes)) {
      auto grace_ms = rules.keep_from ? tail_ms : oversized_batch_ms;
      age_ms = age_ms == 0 ? grace_ms : std::min(age_ms, grace_ms);
    }
    log_.trim_memory({bytes, rules.retention_events,
                      static_cast<uint64_t>(age_ms),
                      rules.keep_from ? consumed_ : log_.end()});
  }

  void trim_disk_if_due(int64_t now_ms) {
    const auto& rules = host_.settings();
    if (is_busy_ || now_ms < due_ms_)
      return;
    due_ms_
      = now_ms + (rules.limits_size() ? interval_ms_min : interval_by_age_ms());
    auto has_limit = rules.limits_size() || rules.retention_age_ms != 0;
    if (!log_.empty()
        && ((has_limit && may_trim()) || !log_.knows_start_time()))
      trim_disk();
    else
      finish();
  }

  /// Publishers could use up the free space before the next trim is due.
  void trim_disk_if_giving_way() {
    if (!is_busy_ && log_.bytes() > 2 * tail_bytes && gives_way())
      trim_disk();
  }

  /// Continues a trim that has waited for the dedup window.
  void resume() {
    if (auto plan = std::exchange(held_, std::nullopt))
      propose(*plan);
  }

private:
  static constexpr int64_t interval_ms_min = 1'000;
  static constexpr int64_t interval_ms_max = 30'000;
  static constexpr int64_t retry_ms = 5'000;

  /// A trim that drops copies keeps this much for readers at the log's end.
  static constexpr int64_t tail_ms = 1'000;

  /// How long readers have to read a batch that does not fit into memory. They
  /// may wait 15 s for memory themselves.
  static constexpr int64_t oversized_batch_ms = 20'000;
  static constexpr uint64_t tail_bytes = uint64_t{256} << 10;

  int64_t interval_by_age_ms() const {
    auto age_ms = host_.settings().retention_age_ms;
    return age_ms == 0
             ? interval_ms_max
             : std::clamp(age_ms / 10, interval_ms_min, interval_ms_max);
  }

  /// If only the age counts, nothing can go before the oldest event expires. An
  /// idle channel still checks now and then, in case the wall clock is set.
  void wait_for_oldest(const trim_plan& plan) {
    constexpr int64_t wait_ms_max = 120'000;
    auto left_ms
      = host_.settings().retention_age_ms - static_cast<int64_t>(plan.age_ms);
    if (!host_.settings().limits_size() && due_ms_ != 0
        && plan.stored_at.value != 0)
      due_ms_
        = std::max(due_ms_, host_.now_ms() + std::min(left_ms, wait_ms_max));
  }

  bool may_trim() const {
    return !host_.settings().keep_from || consumed_ > log_.start();
  }

  bool gives_way() const { return may_trim() && drops_copies(); }

  bool drops_copies() const {
    auto copies = host_.settings().copies;
    return copies != copy_policy::retained
           && (copies == copy_policy::none
               || host_.room().is_short(host_.info().namespace_name));
  }

  void ask_for_plan(const channel_settings& rules,
                    const std::function<void(const trim_plan&)>& then) {
    host_
      .ask(host_.reader(), atom::plan_trim_v, host_.info(), rules, host_.time())
      .then([then](const trim_plan& x) { then(x); },
            [this](const caf::error&) { is_busy_ = false; });
  }

  void trim_disk() {
    is_busy_ = true;
    auto rules = host_.settings();
    if (rules.keep_from)
      rules.keep_from = consumed_;
    ask_for_plan(rules, [this](const trim_plan& by_retention) {
      wait_for_oldest(by_retention);
      gives_way() ? give_way(by_retention) : propose(by_retention);
    });
  }

  /// Also removes the copies that all Subscriptions have passed.
  void give_way(const trim_plan& by_retention) {
    auto asked = host_.settings().subscriptions;
    auto choose = [this, by_retention, asked](const trim_plan& plan) {
      auto holds = gives_way() && asked == host_.settings().subscriptions;
      propose(holds && plan.start > by_retention.start ? plan : by_retention);
    };
    host_.ask(host_.shard(), atom::cursor_v, asked)
      .then(
        [this, choose](const std::vector<std::string>& cursors) {
          ask_for_plan(rules_without_copies(cursors), choose);
        },
        [this](const caf::error&) { is_busy_ = false; });
  }

  channel_settings
  rules_without_copies(const std::vector<std::string>& cursors) const {
    const auto& info = host_.info();
    auto needed = consumed_;
    for (const auto& cursor : cursors)
      needed
        = std::min(needed, host_.wiring().first_needed(cursor, info.epoch));
    auto is_full
      = !host_.room().admit(info.namespace_name, /*allowed=*/{}, /*bytes=*/0);
    return {.retention_age_ms = is_full ? 1 : tail_ms,
            .retention_bytes = tail_bytes,
            .keep_from = needed};
  }

  void propose(const trim_plan& plan) {
    EVENTD_ASSERT(is_busy_ && !held_);
    if (plan.start <= log_.start() || host_.settings().may_be_stale) {
      log_.note_time(plan.start, plan.stored_at);
      return finish();
    }
    // A default window outlasts retention only in memory.
    if (!keeper_.keeps()
        && dedup_.lacks_below(std::min(plan.start, log_.end()))) {
      held_ = plan;
      return dedup_.load(plan.start);
    }
    keeper_.prepare_trim(plan, [this, plan](bool may_trim) {
      // The retention may have been raised while the events were read.
      if (!may_trim || (keeper_.keeps() && due_ms_ == 0))
        return retry_later();
      if (!keeper_.is_partial())
        return commit(plan);
      ask_for_plan({.retention_age_ms = 0,
                    .retention_bytes = 1,
                    .keep_from = keeper_.record().end},
                   [this](const trim_plan& part) {
                     part.start > log_.start() ? commit(part) : retry_later();
                   });
    });
  }

  void commit(const trim_plan& plan) {
    shared_bytes command{std::make_shared<const std::string>(storage::encode(
      storage::trim_channel{host_.info().id, plan.start, plan.bytes_below}))};
    host_.ask(host_.shard(), atom::propose_v, std::move(command))
      .then(
        [this, plan](const proposed&) {
          log_.trim(plan.start, plan.bytes_below, plan.removed_until);
          log_.note_time(plan.start, plan.stored_at);
          if (keeper_.take_damage())
            dedup_.outdate();
          followers_.wake_for_retention();
          log_.report();
          keeper_.is_partial() ? trim_disk() : finish();
        },
        [this](const caf::error&) { retry_later(); });
  }

  /// Ends each round by tidying the fingerprint log.
  void finish() {
    is_busy_ = !host_.settings().may_be_stale;
    if (is_busy_)
      keeper_.tidy([this](bool) { is_busy_ = false; });
  }

  void retry_later() {
    is_busy_ = false;
    due_ms_ = std::min(due_ms_, host_.now_ms() + retry_ms);
  }

  const channel_host& host_;
  committed_log& log_;
  dedup_cache& dedup_;
  fingerprint_keeper& keeper_;
  log_followers& followers_;
  bool is_busy_ = false;
  int64_t due_ms_ = 0;
  std::optional<trim_plan> held_;
  log_offset consumed_; ///< By the channel's QUEUE or EXCHANGE, if it has one.
};

} // namespace eventd::actors
