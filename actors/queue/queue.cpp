// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/queue/queue.hpp"

#include <algorithm>

#include "actors/queue/intake.hpp"
#include "actors/queue/seal.hpp"
#include "actors/queue/target_actor.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// A receiver gets an empty answer after its poll, and is dropped if it has not
/// asked again within its lease. On this node, that hardly ever happens.
struct receiver_times {
  int64_t poll_ms;
  int64_t lease_ms;
};
constexpr receiver_times near_receiver{20'000, 60'000};
constexpr receiver_times far_receiver{2'000, limits::receiver_lease_ms};

/// In a cluster, a new QUEUE gives receivers this long to say what they have.
constexpr int64_t attach_grace_ms = 1'000;

/// An auto-delete queue waits so long for a consumer whose node has gone.
constexpr uint64_t deserted_ms = 60'000;

/// The REPLICA adds up to `limits::cursor_interval_ms`.
constexpr int64_t ack_store_ms = 25;

/// The pause after a read or a removal has failed.
constexpr int64_t queue_retry_ms = 500;

/// So long after a read or a publish, the bodies in a log leave the memory.
constexpr int64_t shed_after_ms = 5'000;

class queue_impl final : public target_actor {
public:
  using target_actor::target_actor;

  const char* name() const override { return "eventd.queue"; }

  void on_exit() override {
    hub().memory -= counted_memory_;
    core_ = {{}, has_log()};
    target_actor::on_exit();
  }

private:
  struct lease {
    uint64_t node = 0;
    ticket waiting = 0;
    int64_t end_ms = 0; ///< Of the wait, or if there is none, of the lease.
  };

  /// The queue delivers only if it knows that the stored cursor has no seal.
  enum class seal_state : uint8_t { none, sealed, removing };

  const queue_spec& spec() const { return target_->queue.value(); }
  uint64_t ready() const { return core_.line().ready().size(); }

  void begin(const channel_status& log, std::optional<cursor> stored) override {
    core_.restore(stored.value_or(cursor{}), log.earliest.value, log.end.value);
    // Even a cursor without a seal may still be on its way to the disk.
    seal_ = stored ? seal_state::sealed : seal_state::none;
    if (!hub().wiring.link)
      return;
    used_ms_ += attach_grace_ms;
    const auto& x = spec().rules;
    is_in_grace_ = log.end.value > 0
                   && (ready() > 0 || x.has_single_consumer || x.ttl_ms
                       || x.length_max || x.bytes_max || spec().auto_deletes);
    if (is_in_grace_)
      after(attach_grace_ms, [this] {
        is_in_grace_ = false;
        core_.spare_new_messages();
      });
  }

  void reconfigure() override { core_.configure(spec().rules); }
  uint64_t known_end() const override { return core_.line().end(); }
  void grow(uint64_t end) override { core_.grow(end); }

  cursor position() const override {
    auto at = core_.line().position();
    if (seal_ == seal_state::sealed && hub().members.all_speak(seal_protocol))
      at.history = encode_seal(core_.seen(), epoch());
    return at;
  }

  void begin_rest() override {
    if (!has_log())
      return;
    core_.recall();
    seal_ = seal_state::sealed;
    ++rests_;
  }

  void remove_seal() {
    seal_ = seal_state::removing;
    store_now([this, rests = rests_](const result<void>& stored) {
      auto enter = [this, rests](seal_state next) {
        if (rests == rests_)
          seal_ = next;
      };
      seal_problem_ = stored ? "" : stored.error().detail;
      if (stored)
        enter(seal_state::none);
      else
        after(queue_retry_ms, [enter] { enter(seal_state::sealed); });
    });
  }

  void serve(queue_request& x, ticket number) override {
    if (is_retired_)
      return answer(number, failure{ec::not_leader, "it is being deleted"});
    queue_answer made{.count = ready()};
    switch (x.verb) {
    case queue_verb::publish:
      return publish(x, number);
    case queue_verb::sync:
      return sync(x.sync, number);
    case queue_verb::purge:
      // Open deliveries are not purged, but they are not known yet.
      if (is_in_grace_)
        return answer(number, failure{ec::not_leader, "it is starting"});
      core_.purge();
      return store_and_answer(number, made);
    case queue_verb::retire:
      if (x.if_unused && core_.consumers() > 0)
        return answer(number, failure{ec::conflict, "in use"});
      if (x.if_empty && ready() + intake_.arriving() > 0)
        return answer(number, failure{ec::conflict, "not empty"});
      retire();
      break;
    case queue_verb::declare:
      used_ms_ = now_ms();
      [[fallthrough]];
    case queue_verb::inspect:
    case queue_verb::trace:
      made.state = core_.state_of(x.offset);
      made.report = report();
      made.is_retired = target_->is_lost();
    }
    answer(number, std::move(made));
  }

  queue_report report() {
    auto made = core_.report();
    auto say = [&](const char* reason, const std::string& message) {
      made.reason = reason;
      made.message = message;
    };
    if (read_problem_)
      say(*read_problem_ == ec::corrupt_record ? "Damaged" : "Unavailable",
          read_problem_->detail);
    else if (seal_ == seal_state::removing && !seal_problem_.empty())
      say("Unavailable", "it cannot store its position: " + seal_problem_);
    else if (!forward_problem_.empty())
      say("DeadLetterFails", forward_problem_);
    return with_publishers(std::move(made));
  }

  void publish(queue_request& x, ticket number) {
    auto lacks_memory
      = !has_log()
        && (hub().memory >= limits::queues_memory_max
            || counted_memory_ >= (target_->object
                                     ? limits::queue_memory_max
                                     : limits::replies_memory_max));
    auto taken = intake_.admit(std::move(x.events), spec().rules, lacks_memory,
                               hub().wall_ms());
    auto batch = has_log() ? joined(taken.events) : event_batch{};
    auto finish = [this, number, own = std::move(taken)](
                    const result<append_result>& stored) mutable {
      answer(number, intake_.finish(std::move(own), stored, hub().wall_ms()));
      shed_later();
    };
    if (batch.empty())
      finish(append_result{log_offset{known_end()}});
    else
      append(std::move(batch), x.has_dead_letters, std::move(finish));
  }

  // -- receivers --------------------------------------------------------------

  const receiver_times& times_of(const lease& x) const {
    return x.node == hub().node() ? near_receiver : far_receiver;
  }

  void set_end(lease& x, int64_t wait_ms) {
    x.end_ms = now_ms() + wait_ms;
    leases_due_ms_ = std::min(leases_due_ms_, x.end_ms);
  }

  void sync(const receiver_sync& x, ticket number) {
    if (auto old = leases_.find(x.id); old != leases_.end())
      answer(std::exchange(old->second.waiting, 0),
             queue_answer{.count = ready()});
    // The receiver keeps its acks for the next QUEUE.
    if (is_resting())
      return answer(number, failure{ec::not_leader, "it is moving"});
    auto had_consumers = core_.consumers() > 0;
    auto ok = core_.sync(x);
    if (!ok && ok.error() == ec::forbidden) {
      // The exclusive consumer may be coming back through another node.
      drop_receivers([this](const lease& y) { return hub().is_away(y.node); });
      ok = core_.sync(x);
    }
    if (!ok)
      return answer(number, ok.error());
    auto& own = leases_[x.id] = {x.node, number};
    set_end(own, times_of(own).poll_ms);
    if (x.wish == receiver_wish::one)
      used_ms_ = now_ms();
    if (had_consumers)
      check_last_consumer(x.is_forced);
    if (x.is_urgent || x.wish == receiver_wish::leave)
      end_wait(x.id, own);
    if (x.wish == receiver_wish::leave)
      leases_.erase(x.id);
  }

  void end_wait(uint64_t id, lease& x) {
    if (x.waiting == 0)
      return;
    answer(std::exchange(x.waiting, 0),
           queue_answer{core_.take(id), {}, ready(), is_retired_});
    set_end(x, times_of(x).lease_ms);
  }

  void drop_receivers(const std::function<bool(const lease&)>& which) {
    std::erase_if(leases_, [&](const auto& x) {
      if (!which(x.second))
        return false;
      answer(x.second.waiting,
             failure{ec::not_attached, "the lease has ended"});
      core_.drop(x.first);
      return true;
    });
  }

  void check_leases(int64_t now) {
    auto had_consumers = core_.consumers() > 0;
    drop_receivers(
      [now](const lease& x) { return x.waiting == 0 && x.end_ms <= now; });
    leases_due_ms_ = INT64_MAX;
    for (auto& [id, x] : leases_) {
      if (x.end_ms <= now)
        end_wait(id, x);
      // Many consumers share one pass.
      leases_due_ms_ = std::min(leases_due_ms_, std::max(x.end_ms, now + 250));
    }
    if (had_consumers)
      check_last_consumer(true);
  }

  /// @param is_forced the client may come back through another node
  void check_last_consumer(bool is_forced) {
    if (core_.consumers() > 0)
      return;
    used_ms_ = now_ms();
    is_deserted_ = spec().auto_deletes;
    auto may_return = is_forced && (has_log() || hub().wiring.link);
    if (is_deserted_ && !is_in_grace_ && !may_return)
      retire();
  }

  /// The runner ends the actor as soon as the object is marked for deletion.
  void retire() {
    is_retired_ = true;
    for (auto& [id, x] : leases_)
      end_wait(id, x);
    auto again = [this](const result<object_response>&) {
      after(queue_retry_ms, [this] { retire(); });
    };
    if (wiring_.store)
      ask<object_response>(wiring_.store, again, atom::change_v,
                           removal_of(*target_));
  }

  // -- work -------------------------------------------------------------------

  void work() override {
    auto now = now_ms();
    if (now >= leases_due_ms_)
      check_leases(now);
    if (!leases_.empty())
      wake_at(leases_due_ms_);
    if (is_retired_ || is_resting())
      return;
    if (seal_ == seal_state::sealed && !leases_.empty() && ready() > 0)
      remove_seal();
    if (!is_in_grace_ && seal_ != seal_state::removing)
      step(now);
    read_missing();
    if (core_.take_change())
      store_later(ack_store_ms);
    if (!has_log())
      hub().memory += core_.line().memory()
                      - std::exchange(counted_memory_, core_.line().memory());
  }

  void step(int64_t now) {
    auto wall_ms = hub().wall_ms();
    if (auto due_ms = core_.step(wall_ms))
      wake_at(now + *due_ms - wall_ms);
    for (auto id : core_.take_due())
      if (auto x = leases_.find(id); x != leases_.end())
        end_wait(id, x->second);
    send_dead_letters(wall_ms);
    auto idle_ms = spec().rules.expires_ms;
    if (is_deserted_ && spec().auto_deletes)
      idle_ms = std::min(idle_ms.value_or(deserted_ms), deserted_ms);
    if (idle_ms && core_.consumers() == 0) {
      auto end_ms = used_ms_ + static_cast<int64_t>(*idle_ms);
      now >= end_ms ? retire() : wake_at(end_ms);
    }
  }

  void read_missing() {
    auto from = core_.missing();
    if (!from)
      read_problem_.reset();
    if (!from || std::exchange(is_reading_, true))
      return;
    // An idle queue needs only its head. Damage may lie behind the head.
    auto wants_one = read_problem_ || (leases_.empty() && !will_shed_);
    read_request what{log_offset{*from},
                      wants_one ? 1 : limits::read_ahead_events_max,
                      limits::read_ahead_bytes_max};
    auto load = [this](const result<read_result>& x) {
      if (!x) {
        auto wait_ms = read_problem_ ? queue_retry_ms : 0;
        read_problem_ = x.error();
        return after(wait_ms, [this] { is_reading_ = false; });
      }
      is_reading_ = false;
      read_problem_.reset();
      core_.load(x->batches);
      shed_later();
    };
    ask<read_result>(log_, load, atom::read_v, what);
  }

  void shed_later() {
    if (has_log() && !std::exchange(will_shed_, true))
      after(shed_after_ms, [this] {
        will_shed_ = false;
        core_.shed();
      });
  }

  void send_dead_letters(int64_t wall_ms) {
    auto dead = core_.take_dead();
    if (dead.empty())
      return;
    parcels all;
    auto unrouted = dead.size();
    for (const auto& x : dead) {
      auto letter = dead_letter_of(x.event[0], spec(), x.why, wall_ms,
                                   token_for(x.event.first_offset));
      auto targets = hub().routes.route_dead_letter(*target_, letter[0]);
      for (const auto& to : targets)
        add_to(all, to, letter);
      unrouted -= !targets.empty() && targets.front()->queue ? 1 : 0;
    }
    forward(std::move(all), [this, unrouted](uint64_t refused) {
      core_.buried(unrouted + refused);
    });
  }

  queue_core core_{spec().rules, has_log()};
  intake intake_{core_};
  std::map<uint64_t, lease> leases_; ///< By receiver.
  int64_t leases_due_ms_ = INT64_MAX;
  int64_t used_ms_ = now_ms();
  uint64_t counted_memory_ = 0; ///< Its part of `queue_hub::memory`.
  std::optional<failure> read_problem_;
  std::string seal_problem_;
  uint64_t rests_ = 0;
  seal_state seal_ = seal_state::none;
  bool is_deserted_ = false; ///< It has lost its last consumer once.
  bool is_in_grace_ = false;
  bool is_reading_ = false;
  bool is_retired_ = false;
  bool will_shed_ = false;
};

} // namespace

caf::actor spawn_queue(caf::actor_system& system, queue_wiring wiring,
                       target_ptr target) {
  return system.spawn<queue_impl>(std::move(wiring), std::move(target));
}

} // namespace eventd::actors
