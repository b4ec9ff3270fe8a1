// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/queue.hpp"

#include <algorithm>

#include "actors/extensions/queue/intake.hpp"
#include "actors/extensions/queue/queue_eraser.hpp"
#include "actors/extensions/queue/queue_peek.hpp"
#include "actors/extensions/queue/seal.hpp"
#include "actors/extensions/queue/spill_keeper.hpp"
#include "actors/extensions/queue/target_actor.hpp"
#include "actors/extensions/queue/unused_timer.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

constexpr auto deserted_cause = "its last consumer has gone (auto-delete)";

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

/// How often an unused queue checks whether its shard's clock has settled.
constexpr int64_t clock_poll_ms = 1'000;

/// How seldom it asks again whether all members can keep its timer.
constexpr int64_t version_check_ms = 10'000;

/// The REPLICA adds up to `limits::cursor_interval_ms`.
constexpr int64_t ack_store_ms = 25;

/// After a crash, a queue with priorities first reads what its cursor has not
/// sorted. So new messages make it store the cursor too, but seldom.
constexpr uint64_t sorted_per_store = 256;
constexpr int64_t levels_store_ms = 1'000;

/// The pause after a read or a removal has failed.
constexpr int64_t queue_retry_ms = 500;

/// So long after a read or a publish, the bodies in a log leave the memory.
constexpr int64_t evict_after_ms = 5'000;

/// The shortest read, for a queue that finds no room in the node's cache.
constexpr uint32_t uncached_read_events = 8;

bool has_real_queue(const std::vector<target_ptr>& targets) {
  return std::ranges::any_of(
    targets, [](const auto& to) { return to->queue && !to->is_tap(); });
}

/// Whether an exchange stores the letter, and routes it after its x-delay.
bool delays_letter(const std::vector<target_ptr>& targets,
                   const event_view& letter) {
  auto message = envelope::of(letter);
  return message && delay_of(message->parsed().get(property::headers)) > 0
         && std::ranges::any_of(targets, [](const auto& to) {
              return to->exchange && to->exchange->is_delayed;
            });
}

class queue_impl final : public target_actor {
public:
  using target_actor::target_actor;

  const char* name() const override { return "eventd.queue"; }

  void on_exit() override {
    cached_.set(0);
    spilled_.clear();
    read_permit_ = letters_permit_ = nullptr;
    leases_.clear();
    deferred_.clear();
    core_.forget_bodies();
    core_ = {{}, has_log()};
    target_actor::on_exit();
  }

private:
  struct lease {
    uint64_t node = 0;
    ticket waiting = 0;
    int64_t end_ms = 0; ///< Of the wait, or if there is none, of the lease.
    /// Messages that were read for it count until its next request.
    std::vector<permit_ptr> reads = {};
  };

  /// The queue delivers only if it knows that the stored cursor has no seal.
  enum class seal_state : uint8_t { none, sealed, removing };

  const queue_spec& spec() const { return target_->queue.value(); }
  uint64_t ready() const { return core_.ready(); }

  void prepare(const std::function<void()>& then) override {
    spilled_.load(then);
  }

  void begin(const channel_status& log, std::optional<cursor> stored) override {
    auto at = stored.value_or(cursor{});
    core_.restore(at, log.earliest.value, log.end.value, spilled_.all());
    core_.erase(log.erased.offsets);
    meter_ = traffic_meter{now_ms(), log.end.value};
    spilled_.watch();
    unused_ = unused_timer::decode(at.unused);
    must_resume_ = may_look_unused_ = unused_.has_value();
    if (unused_ && unused_->expires_ms != expires_ms_)
      note_use();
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

  void reconfigure() override {
    core_.configure(spec().rules);
    // A new x-expires counts from now.
    if (std::exchange(expires_ms_, spec().rules.expires_ms)
        != spec().rules.expires_ms)
      note_use();
  }

  uint64_t known_end() const override { return core_.line().end(); }
  void grow(uint64_t end) override { core_.grow(end); }

  cursor position() const override {
    auto at = core_.line().position();
    if (seal_ == seal_state::sealed && hub().members.all_speak(feature::seal))
      at.history = encode_seal(core_.seen(), epoch());
    if (auto letters = core_.held().encode();
        !letters.empty() && hub().members.all_speak(feature::held_letters))
      at.letters = std::move(letters);
    if (unused_)
      at.unused = unused_->encode();
    return at;
  }

  log_offset first_needed(const cursor& at) const override {
    return spilled_.first_needed(at);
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
    if (may_look_unused_ && !is_retired_ && must_defer(x))
      return defer(x, number);
    serve_now(x, number);
  }

  void serve_now(queue_request& x, ticket number) {
    // The CONTROLLER counts the messages with a trace before it deletes them.
    if (is_retired_ && x.verb != queue_verb::trace)
      return answer(number, failure{ec::not_ready, "it is being deleted"});
    if (spec().is_protected
        && (x.verb == queue_verb::purge || x.verb == queue_verb::retire))
      return answer(number, refusal_by_protection(*target_->object,
                                                  x.verb == queue_verb::purge
                                                    ? "it cannot be purged"
                                                    : "it cannot be deleted"));
    queue_answer made{.count = ready()};
    switch (x.verb) {
    case queue_verb::publish:
      return publish(x, number);
    case queue_verb::sync:
      return sync(x.sync, number);
    case queue_verb::peek:
    case queue_verb::release:
    case queue_verb::offer:
      return serve_operator(x, number);
    case queue_verb::erase:
      return std::make_shared<queue_eraser>(*this, core_, spilled_, number)
        ->start(x.selection);
    case queue_verb::purge:
      // Open deliveries are not purged, but they are not known yet.
      if (is_in_grace_)
        return answer(number, failure{ec::not_ready, "it is starting"});
      made.count += core_.held_count();
      core_.purge();
      return store_and_answer(number, made);
    case queue_verb::retire:
      if (x.if_unused && core_.consumers() > 0)
        return answer(number, failure{ec::conflict, "in use"});
      if (x.if_empty && ready() + core_.held_count() + intake_.arriving() > 0)
        return answer(number, failure{ec::conflict, "not empty"});
      retire({});
      break;
    case queue_verb::declare:
      note_use();
      [[fallthrough]];
    case queue_verb::inspect:
    case queue_verb::trace:
      made.state
        = core_.state_of(x.offset, static_cast<uint8_t>(x.sync.priority));
      auto& own = made.reports.emplace_back(report());
      own.receivers
        = x.peek.count > 0
            ? inspector_.receivers(x.peek.count)
            : inspector_.holder_of(x.verb == queue_verb::trace ? x.offset
                                                               : own.offset);
      made.is_retired = target_->is_lost();
    }
    answer(number, std::move(made));
  }

  void serve_operator(queue_request& x, ticket number) {
    // In the grace, messages that consumers hold still look ready.
    if (is_in_grace_ || is_resting())
      return answer(number, failure{ec::not_leader, "it is moving"});
    if (x.verb == queue_verb::peek)
      return std::make_shared<queue_peek>(*this, core_, spilled_, std::move(x),
                                          number)
        ->start();
    if (x.verb == queue_verb::release) {
      inspector_.release(x.sync.id, x.sync.acked);
      return store_and_answer(number, {.count = ready()});
    }
    queue_answer full{.count = inspector_.room_for(x.events, intake_.arriving(),
                                                   x.is_accepted)};
    if (full.count == x.events.size())
      return publish(x, number);
    for (size_t i = 0; i < x.events.size(); ++i)
      full.refused.push_back(i);
    answer(number, std::move(full));
  }

  queue_report report() {
    auto made = core_.report();
    if (!hub().members.all_speak(feature::held_letters))
      made.held_letters = 0;
    meter_.add_to(made, now_ms());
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
    else if (letters_permit_ && !letters_permit_->is_granted()
             && now_ms() - letters_asked_ms_ >= long_memory_wait_ms)
      say("DeadLetterFails",
          "other queues of the namespace hold all memory for dead letters");
    if (auto stuck = spilled_.stuck_offset())
      made.message += "; the log keeps all from offset "
                      + std::to_string(*stuck)
                      + " on, because that message cannot be spilled";
    return with_publishers(std::move(made));
  }

  void publish(queue_request& x, ticket number) {
    auto held = core_.line().memory();
    auto most
      = target_->object ? limits::queue_memory_max : limits::replies_memory_max;
    auto lacks_memory = account_ && (held >= most || !account_->admits(held));
    auto taken = intake_.admit(std::move(x.events), spec().rules, lacks_memory,
                               hub().wall_ms(),
                               x.verb == queue_verb::offer && x.is_accepted);
    if (target_->is_tap()) // A reader must not make a publish fail.
      taken.answer = {};
    auto batch = has_log() ? joined(taken.events) : event_batch{};
    auto finish = [this, number, own = std::move(taken)](
                    const result<append_result>& stored) mutable {
      answer(number, intake_.finish(std::move(own), stored, hub().wall_ms()));
      evict_later();
    };
    if (batch.empty())
      finish(append_result{log_offset{known_end()}});
    else
      append(std::move(batch), x.is_accepted, std::move(finish));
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
    if (auto old = leases_.find(x.id);
        old != leases_.end() && old->second.waiting != 0)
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
    if (x.attaches)
      inspector_.introduce(x);
    last_heard_node_ = x.node;
    auto& own = leases_[x.id] = {x.node, number};
    set_end(own, times_of(own).poll_ms);
    if (x.demand == receiver_demand::one)
      note_use();
    if (had_consumers)
      check_last_consumer(x.is_forced);
    if (x.is_urgent || x.demand == receiver_demand::leave)
      end_wait(x.id, own);
    if (x.demand == receiver_demand::leave)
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
    note_use();
    is_deserted_ = spec().goes_when_deserted();
    auto may_return = is_forced && (has_log() || hub().wiring.link);
    if (is_deserted_ && !is_in_grace_ && !may_return)
      retire(deserted_cause);
  }

  /// The runner ends the actor as soon as the object is marked for deletion.
  /// @param cause empty if a user has asked for it
  void retire(const std::string& cause) {
    is_retired_ = true;
    for (auto& [id, x] : leases_)
      end_wait(id, x);
    auto again = [this, cause](const result<object_response>& done) {
      if (done || done.error() != ec::forbidden)
        return after(queue_retry_ms, [this, cause] { retire(cause); });
      // It has been protected in the meantime.
      is_retired_ = is_deserted_ = false;
      note_use();
    };
    auto removal = removal_of(*target_);
    removal.cause = cause;
    if (wiring_.store)
      ask<object_response>(wiring_.store, again, atom::change_v, removal);
  }

  // -- x-expires --------------------------------------------------------------

  void note_use() {
    used_ms_ = now_ms();
    was_used_ = true;
    must_resume_ = false;
    if (std::exchange(unused_, std::nullopt))
      store_later(0);
  }

  /// Whether the request is a use, or must not overtake one.
  bool must_defer(const queue_request& x) const {
    if (x.verb != queue_verb::sync)
      return x.verb == queue_verb::declare;
    return x.sync.is_consumer || x.sync.demand == receiver_demand::one
           || !deferred_.empty();
  }

  /// A use waits until a cursor without the timer is durable. Otherwise a crash
  /// could forget the use, and the queue would expire early.
  void defer(queue_request& x, ticket number) {
    note_use();
    deferred_.emplace_back(std::move(x), number);
    if (deferred_.size() > 1)
      return;
    store_now([this](const result<void>& stored) {
      may_look_unused_ = !stored;
      for (auto& [request, waiting] : std::exchange(deferred_, {}))
        // A full disk must not keep consumers away.
        if (stored || stored.error() == ec::no_space)
          serve_now(request, waiting);
        else
          answer(waiting, stored.error());
    });
  }

  /// Continues the stored timer, or stores one. Until the shard's clock has
  /// settled, the queue counts from its start.
  void keep_unused_timer(int64_t now, uint64_t expires_ms) {
    if (unused_ && !must_resume_)
      return;
    // A node that restarts again and again must get to store it, too.
    auto store_ms = used_ms_
                    + std::min(was_used_ ? INT64_MAX : clock_poll_ms,
                               unused_timer::store_after_ms(expires_ms));
    if (!unused_ && now < store_ms)
      return wake_at(store_ms);
    const auto& clock = wiring_.stats->clocks[target_->shard.value];
    if (!clock.is_settled())
      return wake_at(now + clock_poll_ms);
    auto time = clock.now(hub().wall_ms(), now);
    if (std::exchange(must_resume_, false) && unused_) {
      auto was_extended = unused_->is_extended;
      used_ms_ = now - unused_->resume(time);
      if (unused_->is_extended != was_extended)
        store_later(0);
    } else if (now >= next_version_check_ms_) {
      if (!hub().members.all_speak(feature::unused_times)) {
        next_version_check_ms_ = now + version_check_ms;
        return wake_at(next_version_check_ms_);
      }
      unused_.emplace(unused_timer{{}, expires_ms}).set(time, now - used_ms_);
      may_look_unused_ = true;
      store_later(0);
    }
  }

  // -- work -------------------------------------------------------------------

  void work() override {
    auto now = now_ms();
    if (now >= leases_due_ms_)
      check_leases(now);
    if (!leases_.empty())
      wake_at(leases_due_ms_);
    if (is_retired_ || is_resting()) {
      read_permit_ = letters_permit_ = nullptr;
      return limit_cache();
    }
    if (seal_ == seal_state::sealed && !leases_.empty() && ready() > 0)
      remove_seal();
    auto delivers = !is_in_grace_ && seal_ != seal_state::removing;
    if (delivers)
      step(now);
    else
      letters_permit_ = nullptr;
    meter_.note(now, inspector_.totals());
    last_read_.reset();
    limit_cache();
    read_missing(delivers);
    if (core_.take_change()) {
      store_later(ack_store_ms);
      spilled_.watch();
    }
    if (const auto* levels = core_.line().levels();
        levels && levels->sorted_end() >= next_store_offset_) {
      next_store_offset_ = levels->sorted_end() + sorted_per_store;
      store_later(levels_store_ms);
    }
  }

  void step(int64_t now) {
    core_.hold_expiry(!knows_time(hub().wiring.map.get()));
    auto wall_ms = hub().wall_ms();
    if (auto due_ms = core_.step(wall_ms))
      wake_at(now + *due_ms - wall_ms);
    for (auto id : core_.take_due())
      if (auto x = leases_.find(id); x != leases_.end()) {
        if (auto permit = last_read_.lock();
            permit && x->second.node == reads_for_node_)
          x->second.reads.push_back(std::move(permit));
        end_wait(id, x->second);
      }
    if (auto due_ms = core_.retry_held(now, hub().routes.version()))
      wake_at(*due_ms);
    send_dead_letters(wall_ms);
    auto idle_ms = spec().rules.expires_ms;
    if (is_deserted_ && spec().goes_when_deserted())
      idle_ms = std::min(idle_ms.value_or(deserted_ms), deserted_ms);
    if (idle_ms && core_.consumers() == 0 && deferred_.empty()) {
      if (expires_ms_ && has_log())
        keep_unused_timer(now, *expires_ms_);
      auto end_ms = used_ms_ + static_cast<int64_t>(*idle_ms);
      if (now < end_ms)
        wake_at(end_ms);
      else
        retire(idle_ms != spec().rules.expires_ms
                 ? deserted_cause
                 : "it has expired after " + std::to_string(*idle_ms)
                     + " ms without use");
    }
  }

  // -- bodies -----------------------------------------------------------------

  void read_missing(bool delivers) {
    auto from = core_.missing(delivers,
                              letters_permit_ && letters_permit_->is_granted());
    if (!from) {
      read_problem_.reset();
      read_permit_ = nullptr;
    }
    if (!from || is_reading_)
      return;
    // Each node with consumers counts apart, because one may hang. So do the
    // idle queues, which all read after a start.
    if (!read_permit_) {
      reads_for_node_ = leases_.empty() ? 0 : last_heard_node_;
      const auto* known = core_.line().find(*from);
      auto bytes = std::max(known ? known->bytes : last_entry_bytes_,
                            limits::entry_bytes_max);
      read_permit_
        = acquire(hub().queue_reads, {bytes, std::to_string(reads_for_node_)});
    }
    if (!read_permit_->is_granted())
      return;
    // A read of damage waits for a repair, which must not stop other queues.
    if (read_problem_ && *read_problem_ == ec::corrupt_record) {
      read_permit_->resize(0);
      if (letters_permit_ && letters_permit_->is_granted())
        letters_permit_->resize(0);
    }
    is_reading_ = true;
    if (auto own = spilled_.all().find(*from); own != spilled_.all().end()) {
      read_result read;
      read.batches = {own->second};
      read.next = own->second.end_offset();
      return after(0, [this, read, at = *from,
                       permit = std::exchange(read_permit_, nullptr)] {
        load(at, read, permit);
      });
    }
    // An idle queue needs only its head. Damage may lie behind the head.
    auto wants_one = read_problem_ || (leases_.empty() && !will_evict_);
    ask<read_result>(
      log_,
      [this, at = *from, permit = std::exchange(read_permit_, nullptr)](
        const auto& x) { load(at, x, permit); },
      atom::read_v,
      read_request{log_offset{*from}, wants_one ? 1 : read_events_,
                   limits::read_ahead_bytes_max});
  }

  void load(uint64_t from, const result<read_result>& read,
            const permit_ptr& permit) {
    if (!read) {
      auto wait_ms = read_problem_ ? queue_retry_ms : 0;
      read_problem_ = read.error();
      core_.note_failed_read();
      return after(wait_ms, [this] { is_reading_ = false; });
    }
    is_reading_ = false;
    read_problem_.reset();
    read_bytes_ = 0;
    for (const auto& batch : read->batches)
      read_bytes_ += batch.buffer()->size();
    if (!read->batches.empty())
      last_entry_bytes_ = read->batches.back().records().size();
    permit->resize(read_bytes_);
    last_read_ = permit;
    read_events_ = std::min(2 * read_events_, limits::read_ahead_events_max);
    core_.load(from, *read);
    // The gateway may have died before it told the queue.
    if (read->erased.version > erased_version_) {
      erased_version_ = read->erased.version;
      core_.erase(read->erased.offsets);
      batches_.withdraw(read->erased.offsets);
    }
    evict_later();
  }

  /// Keeps the bodies that this turn has not used only if the node has room.
  void limit_cache() {
    auto bytes = has_log() ? core_.line().memory() : 0;
    if (bytes == 0)
      read_bytes_ = 0;
    bytes = std::max(bytes, read_bytes_);
    if (bytes == cached_.bytes())
      return;
    auto most = cached_.budget().bytes_max() / (leases_.empty() ? 4 : 1);
    if (!cached_.set(bytes, most)) {
      core_.evict_bodies();
      read_bytes_ = 0;
      cached_.set(0);
      // Unless the queue measures its messages, it has read these in vain.
      if (!spec().rules.bytes_max || !core_.line().unmeasured())
        read_events_ = std::max(read_events_ / 4, uncached_read_events);
    }
  }

  void evict_later() {
    if (has_log() && !std::exchange(will_evict_, true))
      after(evict_after_ms, [this] {
        will_evict_ = false;
        core_.evict_bodies();
      });
  }

  // -- dead letters -----------------------------------------------------------

  void send_dead_letters(int64_t wall_ms) {
    if (!core_.has_dead()) {
      letters_permit_ = nullptr;
      return;
    }
    if (!letters_permit_) {
      letters_permit_ = acquire(hub().dead_letters, demand_for_batches());
      letters_asked_ms_ = now_ms();
    }
    if (!letters_permit_->is_granted())
      return;
    auto dead = core_.take_dead();
    if (dead.empty())
      return;
    size_t count = 0;
    size_t unrouted = 0;
    while (count < dead.size() && !batches_.is_full()) {
      const auto& x = dead[count++];
      auto letter = dead_letter_of(x.event[0], spec(), x.why, wall_ms,
                                   token_for(x.event.first_offset));
      auto targets = hub().routes.route_dead_letter(*target_, letter[0]);
      auto offset = x.event.first_offset.value;
      auto is_routed = has_real_queue(targets);
      if (spec().rules.holds_dead_letters) {
        is_routed = is_routed || delays_letter(targets, letter[0]);
        targets
          = core_.held().route(offset, x.why, std::move(targets), is_routed);
      } else {
        unrouted += is_routed ? 0 : 1;
        // The strategy may have changed while the letter was held.
        std::erase_if(targets, [&](const auto& to) {
          return core_.held().has_reached(offset, *to);
        });
      }
      batches_.add(x.event.first_offset, std::move(targets), std::move(letter));
    }
    core_.limit_dead(count);
    if (spec().rules.holds_dead_letters)
      return forward_once(
        std::exchange(letters_permit_, nullptr),
        [this](const queue_request& sent, const result<queue_answer>& done) {
          core_.held().note_answer(sent, done, now_ms());
        },
        [this] { core_.hold_or_finish_dead(); });
    forward(std::exchange(letters_permit_, nullptr),
            [this, unrouted](std::optional<uint64_t> refused) {
              refused ? core_.on_dead_lettered(unrouted + *refused)
                      : core_.limit_dead(0);
            });
  }

  const std::shared_ptr<transient_bodies::account> account_
    = has_log() ? nullptr
                : (target_->is_tap() ? hub().taps : hub().transient)
                    .account_of(target_->namespace_name);
  queue_core core_{spec().rules, has_log(), account_.get()};
  intake intake_{core_};
  queue_inspector inspector_{core_};
  traffic_meter meter_{now_ms()};
  spill_keeper spilled_{*this, core_.line()};
  raft_index erased_version_;        ///< The newest that a read has shown.
  std::map<uint64_t, lease> leases_; ///< By receiver.
  int64_t leases_due_ms_ = INT64_MAX;
  int64_t used_ms_ = now_ms();
  std::optional<uint64_t> expires_ms_ = spec().rules.expires_ms;
  std::optional<unused_timer> unused_;
  int64_t next_version_check_ms_ = 0;
  bool was_used_ = false;        ///< Since this actor has started.
  bool must_resume_ = false;     ///< `used_ms_` does not follow `unused_` yet.
  bool may_look_unused_ = false; ///< The cursor on the disk may have a timer.
  std::vector<std::pair<queue_request, ticket>> deferred_;
  permit_ptr read_permit_;    ///< For the next read.
  permit_ptr letters_permit_; ///< For the next dead letters.
  int64_t letters_asked_ms_ = 0;
  uint64_t last_heard_node_ = 0; ///< Of a receiver.
  uint64_t reads_for_node_ = 0;  ///< The key of the last permit to read.
  /// The permit of the read that has ended in this turn.
  std::weak_ptr<byte_semaphore::permit> last_read_;
  uint64_t read_bytes_ = 0; ///< The entries that the last read keeps alive.
  byte_budget::charge cached_{(*hub().memory)[memory_pool::queue_cache]};
  uint64_t last_entry_bytes_ = 0; ///< The next one may be as large.
  uint32_t read_events_ = limits::read_ahead_events_max;
  std::optional<failure> read_problem_;
  std::string seal_problem_;
  uint64_t next_store_offset_ = sorted_per_store;
  uint64_t rests_ = 0;
  seal_state seal_ = seal_state::none;
  bool is_deserted_ = false; ///< It has lost its last consumer once.
  bool is_in_grace_ = false;
  bool is_reading_ = false;
  bool is_retired_ = false;
  bool will_evict_ = false;
};

} // namespace

caf::actor spawn_queue(caf::actor_system& system, queue_wiring wiring,
                       target_ptr target) {
  return system.spawn<queue_impl>(std::move(wiring), std::move(target));
}

} // namespace eventd::actors
