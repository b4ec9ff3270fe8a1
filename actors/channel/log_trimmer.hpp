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
              log_followers& followers)
    : host_(host), log_(log), dedup_(dedup), followers_(followers) {}

  bool is_busy() const { return is_busy_; }
  int64_t due_ms() const { return due_ms_; }
  void configure() { due_ms_ = 0; }
  void note_consumed(log_offset end) { consumed_ = end; }

  void trim_memory() {
    const auto& rules = host_.settings();
    auto bytes = rules.retention_bytes;
    log_.trim_memory({bytes != 0 ? bytes : limits::memory_channel_bytes_default,
                      rules.retention_events,
                      static_cast<uint64_t>(rules.retention_age_ms),
                      rules.keep_from ? consumed_ : log_.end()});
  }

  void trim_disk_if_due(int64_t now_ms) {
    if (is_busy_ || now_ms < due_ms_)
      return;
    auto rules = host_.settings();
    auto by_size = rules.retention_bytes != 0 || rules.retention_events != 0;
    if (!by_size && rules.retention_age_ms == 0) {
      due_ms_ = now_ms + interval_ms_max;
      return;
    }
    auto interval_ms = by_size ? 0 : rules.retention_age_ms / 10;
    due_ms_
      = now_ms + std::clamp(interval_ms, interval_ms_min, interval_ms_max);
    if (log_.empty() || (rules.keep_from && consumed_ <= log_.start()))
      return;
    if (rules.keep_from) {
      rules.keep_from = consumed_;
      if (is_queue_without_room())
        rules.retention_age_ms = 1;
    }
    is_busy_ = true;
    host_
      .ask(host_.reader(), atom::plan_trim_v, host_.info(), rules,
           host_.log_now())
      .then([this](const trim_plan& plan) { propose(plan); },
            [this](const caf::error&) { is_busy_ = false; });
  }

  /// Continues a trim that has waited for the dedup window.
  void resume() {
    if (auto plan = std::exchange(held_, std::nullopt))
      propose(*plan);
  }

private:
  static constexpr int64_t interval_ms_min = 1'000;
  static constexpr int64_t interval_ms_max = 60'000;

  /// Consumed messages must not keep new ones out. But the Subscriptions of an
  /// exchange may still need its events.
  bool is_queue_without_room() const {
    const auto& info = host_.info();
    return info.name.starts_with("queues/")
           && (host_.is_disk_full()
               || !host_.stats().storage.admit(info.namespace_name, 0));
  }

  void propose(const trim_plan& plan) {
    EVENTD_ASSERT(is_busy_ && !held_);
    if (plan.start <= log_.start()) {
      is_busy_ = false;
      return;
    }
    // The window can be longer than the retention.
    if (dedup_.lacks_below(std::min(plan.start, log_.end()))) {
      held_ = plan;
      return dedup_.load(plan.start);
    }
    shared_bytes command{std::make_shared<const std::string>(storage::encode(
      storage::trim_channel{host_.info().id, plan.start, plan.bytes_below}))};
    host_.ask(host_.shard(), atom::propose_v, std::move(command))
      .then(
        [this, plan](const proposed&) {
          is_busy_ = false;
          log_.trim(plan.start, plan.bytes_below);
          followers_.wake_for_retention();
          log_.report();
        },
        [this](const caf::error&) { is_busy_ = false; });
  }

  const channel_host& host_;
  committed_log& log_;
  dedup_cache& dedup_;
  log_followers& followers_;
  bool is_busy_ = false;
  int64_t due_ms_ = 0;
  std::optional<trim_plan> held_;
  log_offset consumed_; ///< By the channel's QUEUE or EXCHANGE, if it has one.
};

} // namespace eventd::actors
