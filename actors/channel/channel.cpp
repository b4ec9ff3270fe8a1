// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/channel.hpp"

#include <caf/system_messages.hpp>

#include "actors/channel/append_pipeline.hpp"
#include "actors/channel/condition_gate.hpp"
#include "actors/channel/erase_gate.hpp"
#include "actors/channel/later_gate.hpp"
#include "actors/channel/log_trimmer.hpp"
#include "actors/channel/read_gate.hpp"
#include "actors/channel/seal_gate.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

/// Takes events to the shard, which makes them durable. An append goes through
/// `accept`, `place`, `propose` and `committed`. The data belongs to the parts,
/// which are listed at the end of the class.
class channel_state {
public:
  channel_state(channel_whole_actor::pointer self, channel_info info,
                channel_settings settings, channel_wiring wiring)
    : host_(self, std::move(info), std::move(settings), std::move(wiring),
            [this](const caf::error& why) { stop(why); }) {
    self->set_exit_handler([this](caf::exit_msg& x) {
      quit(x.reason, {ec::shutting_down, "the channel is closed"});
    });
    host_.tick_in();
    if (log_.in_memory())
      continue_at(new_place_in_memory());
    else
      find_place();
  }

  channel_whole_actor::behavior_type make_behavior() {
    return {
      // CAF tries the handlers in order, and most messages are of this kind.
      [this](atom::append, joined_append& joined) {
        return append_joined(joined);
      },
      [this](atom::append, event_batch& batch) {
        return append(batch, work_kind::publish);
      },
      [this](atom::append_if, event_batch& events, append_conditions& x) {
        return append_if(events, x);
      },
      [this](atom::read, const read_request& x) {
        trimmer_.check_holders_soon();
        return reads_.when_leading<read_result>(
          [this, x](auto& promise) { followers_.read(x, promise); });
      },
      [this](atom::locate, log_time when) {
        return reads_.when_leading<log_offset>(
          [this, when](auto& promise) { log_.locate(when, promise); });
      },
      [this](atom::await, const await_request& x) {
        trimmer_.check_holders_soon();
        return reads_.when_open<log_offset>(
          [this, x](auto& promise) { followers_.await(x, promise); });
      },
      [this](atom::status) { return status(); },
      [this](atom::configure, const channel_settings& x) { configure(x); },
      [this](atom::tick) { tick(); },
      [this](atom::claim, const std::string& uid, uint64_t generation) {
        return claim(uid, generation);
      },
      [this](atom::append, const std::string& uid, uint64_t token,
             event_batch& batch) { return append_claimed(uid, token, batch); },
      [this](atom::release, const std::string& uid, uint64_t token) {
        claims_.release(uid, token);
      },
      [this](atom::retain, log_offset end) { note_consumed(end); },
      [this](atom::retain) { return trimmer_.gain_per_event(); },
      [this](atom::pass_on, event_batch& batch) {
        return append(batch, work_kind::move);
      },
      [this](atom::deliver, const std::string& space, event_batch& batch) {
        return append(batch, kind_of_delivery_from(space));
      },
      [this](atom::copy, bool is_accepted, event_batch& batch) {
        return append_if_read(batch, is_accepted);
      },
      [this](atom::schedule, event_batch& events, schedule_request& request) {
        return pass_to_schedule(events, request);
      },
      [this](atom::dedup, event_batch& events) { return find_copies(events); },
      [this](atom::moved, event_batch& events) { return find_sealed(events); },
      [this](atom::append_due, event_batch& events, shared_bytes& command) {
        return append_due(events, command);
      },
      [this](atom::erase, const erase_request& x) { return erase(x); },
      [this](atom::erased, const kept_events& x) { return last_kept(x); },
    };
  }

private:
  using append_results = std::vector<append_result>;

  caf::result<channel_status> status() {
    trimmer_.check_holders_soon();
    return reads_.when_leading<channel_status>(
      [this](auto& promise) { promise.deliver(log_.status()); });
  }

  caf::result<erase_answer> erase(const erase_request& request) {
    return reads_.when_leading<erase_answer>([this, request](auto& promise) {
      if (request.spilled)
        holds_.erase_copies(*request.spilled, promise);
      else
        erases_.erase(request, promise);
    });
  }

  caf::result<kept_events> last_kept(const kept_events& among) {
    return reads_.when_leading<kept_events>([this, among](auto& promise) {
      promise.deliver(erases_.last_kept(among));
    });
  }

  // -- the path of an event ---------------------------------------------------

  caf::result<append_result> append(event_batch& batch, work_kind kind) {
    if (batch.empty())
      return append_result{appends_.next_offset(), 0, 0};
    return accept<append_result>(pending_append{std::move(batch)}, kind);
  }

  work_kind kind_of_delivery_from(const std::string& space) const {
    return space == host_.info().namespace_name ? work_kind::delivery
                                                : work_kind::import;
  }

  caf::result<append_result> append_if_read(event_batch& batch,
                                            bool is_accepted) {
    if (trimmer_.keeps_nothing())
      return append_result{log_.end(), 0, 0};
    return append(batch, is_accepted ? work_kind::move : work_kind::publish);
  }

  caf::result<append_results> append_joined(joined_append& joined) {
    uint64_t events = 0;
    for (auto size : joined.sizes)
      events += size > 0 ? size : ~uint32_t{0};
    if (joined.sizes.empty() || events != joined.events.size())
      return to_caf(failure{
        ec::invalid_request,
        "the sizes of the requests do not add up to the number of events"});
    pending_append pending{std::move(joined.events)};
    pending.sizes = std::move(joined.sizes);
    pending.is_publish = true;
    return accept<append_results>(std::move(pending));
  }

  caf::result<append_results> append_if(event_batch& events,
                                        append_conditions& conditions) {
    pending_append pending{std::move(events)};
    if (auto ok = conditions_.attach(pending, std::move(conditions)); !ok)
      return to_caf(ok.error());
    return accept<append_results>(std::move(pending));
  }

  template <class Answer>
  caf::result<Answer> accept(pending_append&& pending,
                             work_kind kind = work_kind::publish) {
    if (auto ok = admit(pending, kind); !ok)
      return to_caf(ok.error());
    pending.reply.bind<Answer>(host_.self());
    if (parked_.empty() && can_place(pending))
      place(pending);
    else
      park(std::move(pending));
    return caf::delegated<Answer>{};
  }

  /// A search may take seconds, in which the disk or the queue may fill.
  void readmit(pending_append&& pending) {
    if (auto ok = admit(pending, work_kind::publish); !ok)
      return pending.refuse(to_caf(ok.error()));
    park(std::move(pending));
  }

  void park(pending_append&& pending) {
    parked_.push_back(std::move(pending));
    place_parked();
  }

  result<void> admit(const pending_append& pending, work_kind kind) {
    const auto& info = host_.info();
    auto name = [&] { return info.namespace_name + "/" + info.name; };
    if (host_.settings().is_read_only)
      return host_.refusal_of_writes();
    if (seal_.is_closed())
      return seal_gate::refusal();
    // Deliveries pass, because they may be what a holder waits for.
    if (log_.held().first() && kind == work_kind::publish
        && !pending.batch.empty()) {
      trimmer_.check_holders_soon();
      EVENTD_TRY(holds_.admit_publish());
    }
    if (log_.in_memory()) {
      const auto& settings = host_.settings();
      auto is_full = log_.lacks_memory();
      auto most = settings.retention_bytes
                  + (is_full ? 0 : limits::memory_channel_bytes_default);
      if (settings.keep_from && log_.bytes() > most)
        return failure{ec::overloaded, "the exchange " + name()
                                         + " is full of unrouted events"};
      // A channel that has reached its size only replaces its oldest events.
      auto grows
        = !settings.keep_from
          && log_.bytes() + pending.bytes() <= settings.retention_bytes;
      auto replaces
        = !settings.keep_from && !grows && pending.bytes() <= log_.bytes();
      if ((is_full && grows)
          || !(replaces || log_.can_overdraw_for(pending.bytes())))
        return failure{ec::overloaded, "the node has no memory left for "
                                         + name() + "; see --memory-bytes-max"};
    } else if (!host_.room().disks_have_room()
               || host_.stats().storage.has_limits()) {
      EVENTD_TRY(find_room(pending, kind));
    } else {
      least_bytes_ = UINT64_MAX;
    }
    if (!appends_.has_room_for(pending))
      return failure{ec::overloaded,
                     "channel " + name() + " has too many requests waiting"};
    return {};
  }

  result<void> find_room(const pending_append& pending, work_kind kind) {
    auto admit_with = [&](overdraft allowed) {
      if (pending.batch.empty())
        allowed.quota = UINT64_MAX;
      return host_.room().admit(host_.info().namespace_name, allowed,
                                pending.bytes(), appends_.expected_bytes());
    };
    auto ok = admit_with({});
    auto bytes = log_.bytes() + appends_.waiting_bytes();
    least_bytes_ = ok ? UINT64_MAX : std::min(least_bytes_, bytes);
    if (ok || kind == work_kind::publish)
      return ok;
    auto allowed
      = overdraft_for(kind, bytes - least_bytes_ >= room_portion_bytes);
    ok = admit_with(allowed);
    if (ok)
      overdraft_bytes_ = std::max(overdraft_bytes_, allowed.disk);
    return ok;
  }

  /// A source's claim has no events, so it needs no dedup window.
  bool can_place(pending_append& pending) {
    return is_ready_ && !later_.needs_check(pending)
           && (pending.batch.empty() || dedup_.can_place(pending));
  }

  void place_parked() {
    while (is_ready_ && !parked_.empty()) {
      if (later_.needs_check(parked_.front()) && dedup_.is_loaded())
        return later_.check_parked();
      if (can_place(parked_.front()))
        parked_.pop_front([this](pending_append& pending) { place(pending); });
      else if (!dedup_.prepare(appends_.next_offset()))
        return;
    }
  }

  /// Gives the new events their offsets, and passes the append on.
  void place(pending_append& pending) {
    if (pending.conditions && !conditions_.check(pending))
      return dedup_.forget_checks();
    if (erases_.has_keys())
      erases_.mark_retries(pending);
    dedup_.place(pending, appends_.next_offset());
    if (conditions_.is_active()) {
      conditions_.note_placed(pending, appends_.next_offset());
      if (pending.conditions && pending.stored() > 0)
        holds_.note_condition();
    }
    log_.count_duplicates(pending.only_finds ? 0 : pending.duplicates());
    if (log_.in_memory())
      return store_in_memory(pending);
    auto has_new_events = pending.stored() > 0;
    appends_.push(std::move(pending));
    if (has_new_events)
      return propose();
    log_.report_soon();
    answer_durable();
  }

  void propose() {
    while (is_ready_ && appends_.should_propose()) {
      auto first = appends_.proposed_end();
      auto now_ms = host_.now_ms();
      storage::events_header header;
      header.channel = host_.info().id;
      header.epoch = host_.info().epoch;
      header.logged_at = host_.log_time_at(now_ms);
      header.stored_at = log_.stamp(first, now_ms);
      shared_bytes entry{appends_.next_entry(header), overdraft_bytes_};
      if (overdraft_bytes_ != 0 && appends_.waiting_bytes() == 0)
        overdraft_bytes_ = 0;
      auto end = appends_.proposed_end();
      auto bytes = entry.data->size();
      log_.count_bytes(bytes);
      host_.ask(host_.shard(), atom::propose_v, std::move(entry))
        .then(
          [this, end, bytes](const proposed& x) {
            appends_.settle_entry(bytes, x.wants_more);
            committed(end);
          },
          [this, first, bytes](const caf::error& why) {
            appends_.settle_entry(bytes);
            refused(first, why);
          });
    }
  }

  void committed(log_offset end) {
    log_.commit(end);
    if (conditions_.is_active())
      conditions_.forget_committed();
    answer_durable();
    followers_.wake_for_events();
    propose();
    if (!parked_.empty() && !dedup_.is_loaded())
      place_parked();
    seal_if_due();
  }

  void answer_durable() {
    appends_.answer_below(log_.end());
    if (parked_.empty() && is_settled())
      dedup_.unload_if_due(/*idle_ms=*/0);
  }

  /// Takes back all offsets from `first` on, and asks the shard where to
  /// continue. Earlier entries may still be committed.
  void refused(log_offset first, const caf::error& why) {
    if (!is_ready_)
      return; // Its appends were refused with an earlier entry.
    appends_.refuse_from(first, retryable_if_safe(why));
    dedup_.forget_from(first);
    conditions_.reset();
    find_place();
  }

  bool has_dedup_window() const { return host_.settings().dedup_window_ms > 0; }

  /// With a dedup window, a publisher may repeat an append whose outcome is
  /// unknown. Without one, only the publisher can decide that.
  caf::error retryable_if_safe(const caf::error& why) const {
    auto problem = from_caf(why);
    if (!has_dedup_window()
        || (problem != ec::timeout && problem != ec::shutting_down))
      return why;
    return to_caf(
      failure{ec::not_leader, "the channel is moving to another node"});
  }

  void store_in_memory(pending_append& pending) {
    if (pending.stored() > 0) {
      log_.append_in_memory(pending.records(), pending.stored());
      appends_.continue_at(log_.end());
      trimmer_.trim_memory();
    }
    pending.reply.send();
    followers_.wake_for_events();
    log_.report_soon();
  }

  // -- requests of the SCHEDULE -----------------------------------------------

  caf::result<schedule_answer> pass_to_schedule(event_batch& events,
                                                schedule_request& request) {
    if (seal_.is_closed())
      return to_caf(seal_gate::refusal());
    return later_.pass_on(std::move(events), std::move(request));
  }

  static pending_append search_for(event_batch& events) {
    pending_append pending{std::move(events)};
    pending.sizes.assign(pending.batch.size(), 1);
    pending.only_finds = true;
    return pending;
  }

  caf::result<append_results> find_copies(event_batch& events) {
    if (!has_dedup_window() && reads_.is_open())
      return append_results{};
    return accept_first<append_results>(search_for(events));
  }

  caf::result<append_result> append_due(event_batch& events,
                                        shared_bytes& command) {
    if (seal_.is_closed())
      return to_caf(seal_gate::refusal());
    pending_append pending{std::move(events)};
    if (!log_.in_memory())
      if (auto ok = find_room(pending, work_kind::due); !ok)
        return to_caf(ok.error());
    pending.command = std::move(command.data);
    return accept_first<append_result>(std::move(pending));
  }

  /// The SCHEDULE sends one request at a time. That request must overtake the
  /// appends that wait for the SCHEDULE.
  template <class Answer>
  caf::result<Answer> accept_first(pending_append&& pending) {
    pending.is_checked = true;
    pending.reply.bind<Answer>(host_.self());
    parked_.push_front(std::move(pending));
    place_parked();
    return caf::delegated<Answer>{};
  }

  // -- moving into an engine --------------------------------------------------

  void seal_if_due() {
    if (!seal_.is_sealing())
      return;
    if (parked_.empty() && is_ready_ && appends_.next_offset() == log_.end())
      seal_.advance();
    host_.tick_in(0);
  }

  void on_sealed() {
    log_.seal();
    followers_.wake_for_seal();
    log_.report();
  }

  caf::result<append_results> find_sealed(event_batch& events) {
    if (!seal_.is_sealed())
      return to_caf(seal_gate::refusal());
    if (events.empty() || !seal_.is_in_dedup_window())
      return append_results{};
    auto pending = search_for(events);
    pending.reply.bind<append_results>(host_.self());
    park(std::move(pending)); // Each PARTITIONER has one request open at most.
    return caf::delegated<append_results>{};
  }

  // -- requests of a SOURCE: see `source_sink_actor` --------------------------

  caf::result<uint64_t, std::string> claim(const std::string& uid,
                                           uint64_t generation) {
    auto token = claims_.grant(uid, generation, host_.wiring().wall_ms());
    if (token == 0)
      return to_caf(
        failure{ec::fenced, "a newer version of the source is running"});
    auto promise = host_.self()->make_response_promise<uint64_t, std::string>();
    // An empty append is answered only after all earlier appends.
    host_
      .ask(source_sink_actor{host_.self()}, atom::append_v, uid, token,
           event_batch{})
      .then([this, uid, token, promise](
              const append_result&) { answer_claim(uid, token, promise); },
            [promise](const caf::error& why) mutable { promise.deliver(why); });
    return promise;
  }

  void answer_claim(const std::string& uid, uint64_t token,
                    promise_of<uint64_t, std::string> promise) {
    if (log_.in_memory()) {
      if (const auto* x = claims_.find(uid, token))
        promise.deliver(token, x->position);
      else
        promise.deliver(lost_claim());
      return;
    }
    auto fail
      = [promise](const caf::error& why) mutable { promise.deliver(why); };
    auto answer = [token, promise](const std::string& position) mutable {
      promise.deliver(token, position);
    };
    // Confirm the leadership first: a deposed leader may have an old position.
    host_.ask(host_.shard(), atom::confirm_v)
      .then(
        [this, uid, answer, fail](raft_index) {
          host_.ask(host_.shard(), atom::cursor_v, storage::position_row(uid))
            .then(answer, fail);
        },
        fail);
  }

  caf::result<append_result>
  append_claimed(const std::string& uid, uint64_t token, event_batch& batch) {
    auto* claim = claims_.find(uid, token);
    if (!claim)
      return lost_claim();
    pending_append pending{std::move(batch)};
    pending.has_position = true;
    pending.looks_far_back
      = std::ranges::binary_search(host_.settings().retrying.uids, uid);
    if (auto ok = admit(pending, work_kind::publish); !ok)
      return to_caf(ok.error());
    if (log_.in_memory() && !pending.batch.empty()) {
      auto field = pending.batch[pending.batch.size() - 1].find_header(
        storage::position_header);
      if (field && field->value.size() > uid.size())
        claim->position = field->value.substr(uid.size() + 1);
    }
    return accept<append_result>(std::move(pending));
  }

  static caf::error lost_claim() {
    return to_caf(failure{
      ec::fenced,
      "the channel has restarted, or the source also runs somewhere else"});
  }

  // -- start and stop ---------------------------------------------------------

  /// The shard answers in order, so it settles all proposed entries first.
  void find_place() {
    is_ready_ = false;
    host_.ask(host_.shard(), atom::place_v, host_.info().id)
      .then([this](const channel_place& place) { continue_at(place); },
            [this](const caf::error& why) { stop(why); });
  }

  /// Each start is a new incarnation, so that older cursors never match.
  channel_place new_place_in_memory() const {
    channel_place place;
    place.known = true;
    place.epoch = incarnation{std::max<uint64_t>(host_.info().epoch.value + 1,
                                                 host_.wiring().wall_ms())};
    if (const auto& map = host_.wiring().map)
      place.term = map->lead_term(host_.info().shard);
    return place;
  }

  /// Runs at the start, and after the shard has refused an entry.
  void continue_at(const channel_place& place) {
    if (!place.known)
      return stop(to_caf(failure{ec::not_found, "the channel was deleted"}));
    // The dedup window would lack the events that another leader has stored.
    if (reads_.is_open() && place.term != reads_.term())
      return stop(read_gate::lost_term());
    host_.set_epoch(place.epoch);
    appends_.continue_at(place.end);
    log_.continue_at(place);
    followers_.wake_for_events();
    if (!reads_.is_open()) {
      log_.start_stamps(place);
      seal_.start(place);
      if (seal_.is_sealed())
        log_.seal();
      if (!seal_.is_closed())
        later_.start(place);
      keeper_.start(place);
      erases_.start(place);
      holds_.start(place);
      dedup_.start();
      reads_.open(place.term);
    }
    is_ready_ = true;
    log_.report();
    host_.tick_in();
    place_parked();
    seal_if_due();
  }

  void stop(const caf::error& why) {
    auto detail
      = "the channel has stopped on this node: " + from_caf(why).detail;
    auto not_done = to_caf(failure{ec::not_ready, detail});
    appends_.refuse_unproposed(not_done);
    conditions_.refuse_all(not_done);
    reads_.refuse_all(not_done);
    quit(why, {ec::timeout, "the channel moved; the outcome is unknown"});
  }

  /// Ends the actor. All requests that still wait get `answer`.
  void quit(const caf::error& reason, const failure& answer) {
    is_ready_ = false;
    auto why = retryable_if_safe(to_caf(answer));
    appends_.refuse_all(why);
    conditions_.refuse_all(why);
    erases_.finish();
    followers_.refuse_all(why);
    reads_.refuse_all(why);
    host_.self()->quit(reason);
  }

  // -- settings and housekeeping ----------------------------------------------

  void configure(const channel_settings& settings) {
    host_.configure(settings);
    dedup_.configure();
    trimmer_.configure();
    later_.configure();
    seal_.configure();
    host_.tick_in();
    place_parked();
    seal_if_due();
  }

  void note_consumed(log_offset end) {
    trimmer_.note_consumed(end);
    if (is_ready_ && !log_.in_memory())
      trimmer_.trim_disk_if_giving_way();
  }

  void tick() {
    auto now_ms = host_.now_ms();
    if (!host_.take_due_ticks(now_ms))
      return;
    followers_.wake_for_deadline(now_ms);
    seal_if_due();
    if (now_ms >= housekeeping_due_ms_)
      do_housekeeping(now_ms);
    host_.tick_in(followers_.next_deadline_ms(next_housekeeping_ms(now_ms))
                  - now_ms);
  }

  void do_housekeeping(int64_t now_ms) {
    housekeeping_due_ms_ = now_ms + channel_host::tick_ms;
    dedup_.expire();
    conditions_.expire(now_ms);
    erases_.expire(now_ms);
    if (is_settled())
      dedup_.unload_if_due(now_ms - dedup_.used_ms());
    followers_.do_housekeeping(now_ms);
    appends_.free_idle_memory();
    if (log_.in_memory()) {
      trimmer_.trim_memory();
      trimmer_.expire_memory_if_due(now_ms);
      followers_.wake_for_retention();
    } else if (is_ready_) {
      holds_.store_if_changed();
      trimmer_.resume();
      trimmer_.trim_disk_if_due(now_ms);
    }
    if (!log_.is_reported())
      log_.report();
  }

  int64_t next_housekeeping_ms(int64_t now_ms) const {
    // A node may have ten thousand idle channels.
    constexpr int64_t idle_tick_ms = 30'000;
    if (!is_ready_ || !log_.is_reported() || trimmer_.is_busy()
        || dedup_.is_large() || conditions_.is_active()
        || (log_.in_memory() && !log_.empty()))
      return housekeeping_due_ms_;
    auto latest_ms = now_ms + idle_tick_ms;
    if (log_.empty() && !holds_.has_copies())
      return latest_ms;
    return std::max(housekeeping_due_ms_,
                    std::min(latest_ms, trimmer_.due_ms()));
  }

  /// Whether neither end of the log is about to move.
  bool is_settled() const {
    return is_ready_ && !trimmer_.is_busy()
           && appends_.next_offset() == log_.end();
  }

  void after_load() {
    trimmer_.resume();
    place_parked();
  }

  channel_host host_;
  committed_log log_{host_};
  append_pipeline appends_;
  counted_queue<pending_append>& parked_ = appends_.parked();
  fingerprint_keeper keeper_{host_, log_};
  dedup_cache dedup_{host_, log_, keeper_, appends_, [this] { after_load(); }};
  later_gate later_{host_, parked_, [this] { place_parked(); }};
  condition_gate conditions_{host_, log_, appends_, [this](pending_append&& x) {
                               readmit(std::move(x));
                             }};
  log_holds holds_{host_, log_};
  erase_gate erases_{host_, log_, [this] { holds_.forget_erased(); }};
  seal_gate seal_{host_, later_, [this] { on_sealed(); }};
  source_claims claims_;
  read_gate reads_{host_};
  log_followers followers_{host_, log_};
  log_trimmer trimmer_{host_, log_, dedup_, keeper_, followers_, holds_};

  bool is_ready_ = false; ///< The next offset is known.
  /// The smallest size of the log since its disk or quota has become full.
  uint64_t least_bytes_ = UINT64_MAX;
  uint64_t overdraft_bytes_ = 0; ///< Allowed to the waiting appends.
  int64_t housekeeping_due_ms_ = 0;
};

channel_whole_actor::behavior_type
channel(channel_whole_actor::stateful_pointer<channel_holder> self,
        channel_info info, channel_settings settings, channel_wiring wiring) {
  self->state.held = std::make_shared<channel_state>(
    self, std::move(info), std::move(settings), std::move(wiring));
  return self->state.held->make_behavior();
}

} // namespace eventd::actors
