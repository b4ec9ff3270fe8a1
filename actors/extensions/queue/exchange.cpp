// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/schedule.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/message.hpp"
#include "actors/extensions/queue/target_actor.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// To pass messages that were routed already costs only a read after a restart,
/// so that progress is stored seldom.
constexpr int64_t skip_store_ms = 2'000;

/// After so many bytes, the CHANNEL hears at once how far it may trim.
constexpr uint64_t exchange_release_bytes = uint64_t{256} << 10;

constexpr int64_t exchange_retry_ms = 500;

class exchange_impl final : public target_actor {
public:
  using target_actor::target_actor;

  const char* name() const override { return "eventd.exchange"; }

private:
  void begin(const channel_status& log, std::optional<cursor> stored) override {
    end_ = log.end;
    is_in_memory_ = log.info.in_memory;
    next_ = stored ? std::min(stored->low, end_) : end_;
    if (stored)
      return;
    // What the Channel had before it became an exchange is not routed.
    is_busy_ = true;
    auto start = [this](const result<log_offset>& x) {
      if (x)
        next_ = std::min(*x, next_);
      is_busy_ = false;
      store_urgently();
    };
    ask<log_offset>(log_, start, atom::locate_v, born_at_);
  }

  uint64_t known_end() const override { return end_.value; }
  void grow(uint64_t end) override { end_.value = std::max(end_.value, end); }

  cursor position() const override {
    cursor made;
    made.low = next_;
    return made;
  }

  void serve(queue_request& x, ticket number) override {
    if (x.verb != queue_verb::publish)
      return answer(number,
                    queue_answer{.reports = {with_publishers(report())}});
    // It is answered at the first failure, or when all parts are stored.
    auto open = std::make_shared<size_t>(0);
    auto end_part = [this, number, open](const auto& done) {
      if (!done)
        answer(number, done.error());
      else if (--*open == 0)
        answer(number, queue_answer{});
    };
    std::erase_if(x.events, [&](const event_batch& event) {
      auto delay_ms = delay_in(event[0]);
      if (delay_ms > 0) {
        ++*open;
        ask<schedule_answer>(caf::actor_cast<schedule_actor>(log_), end_part,
                             atom::schedule_v,
                             mark_delayed(event[0], target_->uid),
                             schedule_request{.when = {delay_ms, true},
                                              .is_accepted = x.is_accepted});
      }
      return delay_ms > 0;
    });
    if (x.events.empty() && *open > 0)
      return;
    ++*open;
    auto stored = [this, end_part](const result<append_result>& done) {
      end_part(done);
      if (!done || done->stored == 0)
        return;
      grow(done->first.value + done->stored);
      if (!is_busy_ && next_ == done->first)
        advance(next_ + done->stored, skip_store_ms);
    };
    auto batch = joined(x.events);
    unreleased_bytes_ += batch.records().size();
    append(std::move(batch), x.is_accepted, stored);
  }

  /// Returns for how long this exchange holds a message back.
  int64_t delay_in(const event_view& event) const {
    auto x = target_->exchange && target_->exchange->is_delayed
               ? envelope::of(event)
               : std::nullopt;
    return x ? std::min(delay_of(x->parsed().get(property::headers)),
                        limits::delay_ms_max)
             : 0;
  }

  bool was_delayed(const event_view& event) const {
    auto mark = event.find_header(delayed_header);
    return mark && mark->value == target_->uid;
  }

  queue_report report() {
    queue_report made;
    auto why = read_problem_.empty() ? forward_problem_ : read_problem_;
    if (why.empty() && waits_since_ms_
        && now_ms() - *waits_since_ms_ >= long_memory_wait_ms)
      why = "other exchanges of the namespace hold all memory for routing";
    if (!why.empty()) {
      made.reason = "RoutingFails";
      made.message = "events of " + target_->log_key + " wait: " + why;
      made.offset = next_.value;
      made.since_ms = static_cast<int64_t>(next_stored_at_.value);
    }
    return made;
  }

  void advance(log_offset next, int64_t store_ms) {
    is_busy_ = false;
    next_ = next;
    grow(next.value);
    // A log in memory ends with its node, and what the gateway has routed is
    // only skipped. So neither has to wait for a durable cursor.
    if (is_in_memory_
        || (unreleased_bytes_ >= exchange_release_bytes
            && routed_end_ <= released())) {
      unreleased_bytes_ = 0;
      release(next);
    }
    store_later(store_ms);
  }

  void work() override {
    if (next_ >= end_ || is_resting() || std::exchange(is_busy_, true))
      return;
    waits_since_ms_ = now_ms();
    acquire(hub().exchange_reads, demand_for_batches(),
            [this](const permit_ptr& permit) { read_next(permit); });
  }

  void read_next(const permit_ptr& permit) {
    waits_since_ms_.reset();
    auto go_on = [this, permit](const result<read_result>& x) {
      read_problem_.clear();
      x ? route(*x, permit) : fail(x.error());
    };
    ask<read_result>(log_, go_on, atom::read_v,
                     read_request{next_, limits::read_ahead_events_max,
                                  limits::read_ahead_bytes_max});
  }

  void fail(const failure& why) {
    // Retention removes only what was routed, but the cursor may be older.
    if (why == ec::offset_trimmed && why.offset > next_.value)
      return advance(log_offset{why.offset.value_or(0)}, 0);
    read_problem_ = why.detail;
    after(exchange_retry_ms, [this] { is_busy_ = false; });
  }

  void route(const read_result& read, const permit_ptr& permit) {
    for (const auto& batch : read.batches)
      unreleased_bytes_ += batch.records().size();
    batches_.withdraw(read.erased.offsets);
    auto next = read.next;
    auto store_ms = skip_store_ms;
    for (const auto& batch : read.batches)
      for (size_t i = 0; i < batch.size() && !batches_.is_full(); ++i)
        if (auto event = batch[i]; !envelope::of(event) || was_delayed(event)) {
          route(event, batch.first_offset + i);
          store_ms = limits::owner_retry_ms;
          if (batches_.is_full())
            next = batch.first_offset + i + 1;
        }
    if (batches_.bytes() == 0)
      return advance(next, store_ms);
    routed_end_ = next;
    next_stored_at_ = read.batches.front().stored_at;
    forward(permit, [this, next, store_ms](std::optional<uint64_t> done) {
      is_busy_ = false;
      if (done)
        advance(next, store_ms);
    });
  }

  void route(const event_view& event, log_offset at) {
    std::string memory;
    auto x = envelope::of(event, memory);
    const auto& own = target_->spec().name;
    auto headers = headers_to_match(event, x);
    // A carried message is not held back again.
    if (was_delayed(event)
        || (target_->exchange.value().is_delayed && delay_of(headers) > 0)) {
      x.properties = memory = properties_after_delay(x);
      headers = without_field(headers, "x-delay");
    }
    if (!was_delayed(event))
      x.exchange = own;
    auto targets
      = hub().routes.route(target_->namespace_name, own, x.key, headers);
    std::erase_if(targets,
                  [&](const auto& y) { return y->uid == target_->uid; });
    if (targets.empty() && !batches_.has_postponed())
      return;
    auto copy = with_envelope(event, x, body_of(event, x), token_for(at),
                              deaths_of(event));
    batches_.add(at, std::move(targets), std::move(copy));
  }

  const log_time born_at_{static_cast<uint64_t>(hub().wall_ms())};
  log_offset next_; ///< All events below it are routed.
  log_offset end_;
  log_offset routed_end_; ///< It has passed on no event from here on.
  log_time next_stored_at_;
  std::optional<int64_t> waits_since_ms_; ///< For a permit to read.
  uint64_t unreleased_bytes_ = 0;
  bool is_busy_ = false;
  bool is_in_memory_ = false;
  std::string read_problem_;
};

} // namespace

caf::actor spawn_exchange(caf::actor_system& system, queue_wiring wiring,
                          target_ptr target) {
  return system.spawn<exchange_impl>(std::move(wiring), std::move(target));
}

} // namespace eventd::actors
