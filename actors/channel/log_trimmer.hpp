// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <utility>

#include "actors/channel/dedup_cache.hpp"
#include "actors/channel/log_followers.hpp"
#include "actors/channel/log_holds.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

/// Applies retention, one trim at a time. A READER plans where the log should
/// start, and the shard commits that. A limit that a user has set is strict. A
/// default one goes only as far as `log_holds` allows.
class log_trimmer {
public:
  log_trimmer(channel_host& host, committed_log& log, dedup_cache& dedup,
              fingerprint_keeper& keeper, log_followers& followers,
              log_holds& holds)
    : host_(host), log_(log), dedup_(dedup), keeper_(keeper),
      followers_(followers), holds_(holds) {}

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
    return rules.copies == copy_policy::none && !rules.has_subscriptions;
  }

  /// Call it when a subscription is active, or a publisher is refused. A holder
  /// may then let go, which nothing else would report.
  void check_holders_soon() {
    const auto& holders = log_.held().holders;
    if (holders.empty() || is_busy_
        || holders.front().reason == hold_reason::conditions)
      return;
    int64_t soon_ms = holders.front().has_only_copies ? 10'000 : 2'000;
    due_ms_ = std::min(due_ms_, host_.now_ms() + soon_ms);
    host_.tick_in(soon_ms);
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
    auto age_ms = keeps_nothing()        ? tail_ms
                  : rules.is_age_default ? 0
                                         : rules.retention_age_ms;
    if (log_.has_oversized_batch(bytes)) {
      auto grace_ms = rules.keep_from ? tail_ms : oversized_batch_ms;
      age_ms = age_ms == 0 ? grace_ms : std::min(age_ms, grace_ms);
    }
    log_.trim_memory({bytes, with_erased(rules.retention_events),
                      static_cast<uint64_t>(age_ms),
                      rules.keep_from ? consumed_ : log_.end()});
  }

  /// Applies the default age to a log in memory.
  void expire_memory_if_due(int64_t now_ms) {
    const auto& rules = host_.settings();
    if (is_busy_ || now_ms < due_ms_ || rules.may_be_stale)
      return;
    due_ms_ = now_ms + interval_ms_max;
    auto age_ms = static_cast<uint64_t>(rules.retention_age_ms);
    auto due
      = log_.plan_in_memory(age_ms, rules.keep_from ? consumed_ : log_.end());
    if (!rules.is_age_default || due.start <= log_.start())
      return holds_.report({}, due, due);
    is_busy_ = true;
    holds_.search(log_.start(), due.start, [this, age_ms, due](auto found) {
      is_busy_ = false;
      if (!found || !holds_.is_current() || !host_.settings().is_age_default)
        return;
      holds_.report(std::move(found->holders),
                    log_.plan_in_memory(age_ms, found->floor),
                    log_.plan_in_memory(age_ms, due.start));
      log_.trim_memory({UINT64_MAX, 0, age_ms, found->floor});
      followers_.wake_for_retention();
    });
  }

  void trim_disk_if_due(int64_t now_ms) {
    const auto& rules = host_.settings();
    if (is_busy_ || now_ms < due_ms_)
      return;
    due_ms_
      = now_ms + (rules.limits_size() ? interval_ms_min : interval_by_age_ms());
    auto has_limit = rules.limits_size() || rules.retention_age_ms != 0;
    if (holds_.has_copies() || (!log_.empty() && !log_.knows_start_time()))
      return trim_disk();
    if (!log_.empty() && has_limit && may_trim()) {
      auto age_ms = oldest_age_ms_max();
      if (rules.limits_size() || gives_way()
          || std::cmp_greater_equal(age_ms, rules.retention_age_ms))
        return trim_disk();
      wait_for_oldest(age_ms);
    }
    holds_.report({}, {}, {});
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
  static constexpr int64_t wait_ms_max = 120'000;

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

  /// The first event's wall time bounds its age, so most idle channels need not
  /// read the disk. @pre `log_.knows_start_time()`
  uint64_t oldest_age_ms_max() const {
    return storage::age_ms({.log = {}, .wall = log_.start_time_bound()},
                           host_.time());
  }

  /// If only the age counts, nothing can go before the oldest event expires. An
  /// idle channel still checks now and then, in case the wall clock is set.
  void wait_for_oldest(uint64_t age_ms) {
    auto left_ms
      = host_.settings().retention_age_ms - static_cast<int64_t>(age_ms);
    if (!host_.settings().limits_size() && due_ms_ != 0)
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

  /// Returns how many of the last offsets have so many events that are not
  /// erased. 0 stays 0, which means no limit.
  uint64_t with_erased(uint64_t events) const {
    if (events == 0 || log_.erased().empty())
      return events;
    auto first = log_.erased().last_kept({log_.start(), log_.end()}, events);
    return std::max<uint64_t>(events, log_.end() - first);
  }

  void ask_for_plan(channel_settings rules,
                    const std::function<void(const trim_plan&)>& then) {
    rules.retention_events = with_erased(rules.retention_events);
    host_
      .ask(host_.reader(), atom::plan_trim_v, host_.info(), rules, host_.time(),
           log_.space_of_erased())
      .then([then](const trim_plan& x) { then(x); },
            [this](const caf::error&) { is_busy_ = false; });
  }

  /// Where each kind of limit would put the start of the log.
  struct plans {
    trim_plan due;    ///< All limits.
    trim_plan wanted; ///< The same, or further if copies give way.
    trim_plan strict; ///< The limits that a user has set.
  };

  static const trim_plan& further(const trim_plan& a, const trim_plan& b) {
    return b.start > a.start ? b : a;
  }

  void ask_for_plan_up_to(log_offset end,
                          const std::function<void(const trim_plan&)>& then) {
    ask_for_plan(
      {.retention_age_ms = 0, .retention_bytes = 1, .keep_from = end}, then);
  }

  void trim_disk() {
    is_busy_ = true;
    has_searched_ = false;
    auto rules = host_.settings();
    if (rules.keep_from)
      rules.keep_from = consumed_;
    ask_for_plan(rules, [this, rules](const trim_plan& due) {
      if (due.stored_at.value != 0)
        wait_for_oldest(due.age_ms);
      if (!gives_way())
        return plan_strict_limits(rules, {due, due, {}});
      ask_for_plan(rules_without_copies(), [=, this](const trim_plan& tail) {
        plan_strict_limits(rules, {due, further(due, tail), {}});
      });
    });
  }

  channel_settings rules_without_copies() const {
    auto is_full = !host_.room().admit(host_.info().namespace_name,
                                       /*allowed=*/{}, /*bytes=*/0);
    return {.retention_age_ms = is_full ? 1 : tail_ms,
            .retention_bytes = tail_bytes,
            .keep_from = consumed_};
  }

  void plan_strict_limits(channel_settings rules, plans all) {
    // A node that lacks some objects may not know all Subscriptions.
    if (rules.may_be_stale) {
      log_.note_time(all.due.start, all.due.stored_at);
      return finish();
    }
    if (all.wanted.start <= log_.start() || !rules.waits()) {
      all.strict = all.due;
      if (holds_.has_copies())
        return wait_for_holders(all);
      holds_.report({}, all.due, all.due);
      return propose(all.due);
    }
    if (rules.is_age_default)
      rules.retention_age_ms = 0;
    if (rules.is_size_default)
      rules.retention_bytes = 0;
    if (rules.retention_age_ms == 0 && rules.retention_bytes == 0
        && rules.retention_events == 0)
      return wait_for_holders(all);
    ask_for_plan(rules, [this, all](const trim_plan& strict) {
      wait_for_holders({all.due, all.wanted, strict});
    });
  }

  void wait_for_holders(const plans& all) {
    has_searched_ = true;
    holds_.search(all.strict.start, all.wanted.start, [this, all](auto found) {
      if (!found)
        return retry_later();
      auto go_on = [this, all, found](const trim_plan& allowed) {
        const auto& plan = further(allowed, all.strict);
        holds_.report(found->holders, plan, all.due);
        if (found->is_partial)
          due_ms_ = std::min(due_ms_, host_.now_ms());
        else if (log_.held().first() && !host_.settings().limits_size()
                 && due_ms_ != 0)
          due_ms_ = host_.now_ms() + wait_ms_max;
        propose(plan);
      };
      if (found->floor >= all.wanted.start)
        go_on(all.wanted);
      else
        ask_for_plan_up_to(found->floor, go_on);
    });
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
      ask_for_plan_up_to(keeper_.record().end, [this](const trim_plan& part) {
        part.start > log_.start() ? commit(part) : retry_later();
      });
    });
  }

  void commit(const trim_plan& plan) {
    if (has_searched_ && !holds_.is_current())
      return retry_later();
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

  channel_host& host_;
  committed_log& log_;
  dedup_cache& dedup_;
  fingerprint_keeper& keeper_;
  log_followers& followers_;
  log_holds& holds_;
  bool has_searched_ = false; ///< The current plan relies on `holds_`.
  bool is_busy_ = false;
  int64_t due_ms_ = 0;
  std::optional<trim_plan> held_;
  log_offset consumed_; ///< By the channel's QUEUE or EXCHANGE, if it has one.
};

} // namespace eventd::actors
