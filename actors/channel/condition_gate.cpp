// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/condition_gate.hpp"

#include <algorithm>

#include "actors/base/host/driver_call.hpp"
#include "actors/channel/conflict_search.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// The table has the subjects of at most this many events, and of this time. A
/// writer with an older position needs a search.
constexpr size_t recent_subjects_max = 16'384;
constexpr int64_t recent_subjects_ms = 2'000;

/// After this long without a condition, the gate stops following the log.
constexpr int64_t gate_idle_ms = 30'000;

/// The most committed events that a check reads while other appends wait.
constexpr uint32_t checked_events_max = 1'024;

/// Beyond these, a request fails with `ec::overloaded`.
constexpr size_t searches_max = 1'024;
constexpr int64_t search_ms_max = 10'000;

fingerprint subject_print(std::string_view subject) {
  auto hash = sip_hash(process_secret(), subject);
  return {static_cast<uint32_t>(hash[1]), static_cast<uint32_t>(hash[0] >> 32U),
          static_cast<uint32_t>(hash[0])};
}

failure cannot_check(failure why) {
  if (why == ec::offset_trimmed)
    why.detail = "retention has removed events after its position; read again";
  else if (why == ec::offset_out_of_range)
    why.detail = "its offset is beyond the end of the channel";
  why.detail = "the condition cannot be checked: " + why.detail;
  return why;
}

failure erased_since() {
  return {ec::offset_trimmed,
          "the condition cannot be checked: events after its position were "
          "erased; read again"};
}

/// Writes the outcome into the reply. It is sent when the events that it names
/// are committed: the writer will want to read them, and they may yet be lost.
void note_outcome(const conflict_search& search, pending_append& pending) {
  auto hit = search.hit();
  if (!hit)
    return;
  auto at = std::to_string(hit->value);
  if (search.is_retry())
    pending.settle_as_retry(*hit);
  else if (!search.problem().empty())
    pending.settle_as_refused(
      0, cannot_check({ec::invalid_request,
                       "its filter fails at " + search.problem(), "filter"}));
  else if (search.is_conflict())
    pending.settle_as_refused(0, {ec::condition_failed,
                                  "a conflicting event was stored at offset "
                                    + at + "; read again, and decide again",
                                  hit->value});
  else
    pending.settle_as_refused(0, pending_append::partial_duplicate(*hit));
}

} // namespace

condition_gate::recent_events::recent_events(byte_budget& pool)
  : subjects(recent_subjects_ms, recent_subjects_max), memory(pool) {}

result<void> condition_gate::attach(pending_append& pending,
                                    append_conditions conditions) const {
  if (host_.settings().keep_from)
    return failure{ec::invalid_request,
                   "a queue or an exchange cannot check a condition; use a "
                   "Channel or a Broker"};
  // A leader that was cut off would go on accepting appends.
  if (log_.in_memory() && host_.wiring().members.is_cluster())
    return failure{ec::invalid_request,
                   "the channel is in the memory of a cluster, which cannot "
                   "check a condition; use a durable channel"};
  uint64_t events = 0;
  for (const auto& request : conditions.requests) {
    pending.sizes.push_back(request.events);
    events += request.events;
  }
  if (events == 0 || events != pending.batch.size()
      || std::ranges::count(pending.sizes, 0) > 0)
    return failure{ec::invalid_request,
                   "the conditions do not fit the number of events"};
  pending.is_publish = true;
  pending.conditions = std::make_unique<pending_conditions>();
  pending.conditions->requests = std::move(conditions.requests);
  if (const auto& text = pending.conditions->requests.front().filter;
      !text.empty() && pending.requests() == 1) {
    auto filter = EVENTD_TRY(event_filter::parse(text));
    pending.conditions->filter = std::move(filter);
  }
  return {};
}

// -- the check before placing -------------------------------------------------

bool condition_gate::check(pending_append& pending) {
  if (!recent_) {
    recent_ = std::make_unique<recent_events>(
      host_.stats().pool(memory_pool::dedup_windows));
    host_.tick_in();
  }
  recent_->used_ms = host_.now_ms();
  if (pending.requests() > 1) {
    check_joined(pending);
    return true;
  }
  auto& own = *pending.conditions;
  auto since = own.requests.front();
  if (auto epoch = host_.info().epoch; since.epoch != epoch) {
    pending.refuse(to_caf(cannot_check(
      {ec::epoch_mismatch,
       "the channel was created again or restored from a backup, or the "
       "position is of another channel; its epoch is "
         + std::to_string(epoch.value),
       "epoch"})));
    return false;
  }
  if (std::exchange(own.resets, resets_) != resets_)
    own.search.reset();
  if (own.search)
    since.from = own.search->hit().value_or(own.search->next());
  if (is_untouched(pending.batch, since, /*first=*/0))
    return true;
  if (!own.search)
    own.search.emplace(pending.batch, since.from, own.filter);
  if (own.deadline_ms == 0)
    own.deadline_ms = host_.now_ms() + search_ms_max;
  auto job = catch_up(*own.search);
  if (own.search->is_over()
      || (own.search->next() == appends_.next_offset()
          && own.requests.front().from <= log_.end())) {
    if (has_erased_since(own)) {
      pending.refuse(to_caf(erased_since()));
      return false;
    }
    note_outcome(*own.search, pending);
    return true;
  }
  search_on(searching_.insert(searching_.end(), std::move(pending)),
            std::move(job));
  return false;
}

/// An erased event may have been a conflict, or the request's own.
bool condition_gate::has_erased_since(const pending_conditions& own) const {
  const auto& search = *own.search;
  auto end
    = search.hit() && search.is_over() ? *search.hit() + 1 : search.next();
  return !search.is_retry()
         && log_.erased().count({own.requests.front().from, end}) > 0;
}

/// Whether the table proves that no new event matches, or is the request's own.
/// @param first where the request begins in `events`
bool condition_gate::is_untouched(const event_batch& events,
                                  const append_condition& since,
                                  size_t first) const {
  const auto& table = recent_->subjects;
  auto known_from
    = table.size() > 0 ? table.oldest().at : appends_.next_offset();
  if (!since.is_by_subject() || since.epoch != host_.info().epoch
      || since.from < std::max(known_from, log_.start())
      || since.from > log_.end())
    return false;
  auto may_be_touched = [&](std::string_view subject) {
    auto newest = table.find(subject_print(subject), log_time{});
    return subject.empty() || (newest && *newest >= since.from);
  };
  for (auto i = first; i < first + since.events; ++i)
    if (may_be_touched(subject_of(events[i])))
      return false;
  return std::ranges::none_of(since.subjects, may_be_touched);
}

/// A search for one of these requests would hold up the answers to all others.
void condition_gate::check_joined(pending_append& pending) {
  static const failure undecided{ec::not_ready};
  auto& table = recent_->subjects;
  const auto& requests = pending.conditions->requests;
  dedup_window::stamp next{appends_.next_offset(),
                           log_time{static_cast<uint64_t>(recent_->used_ms)}};
  for (size_t k = 0, i = 0; k < requests.size(); i += requests[k++].events) {
    if (!is_untouched(pending.batch, requests[k], i)) {
      pending.settle_as_refused(k, undecided);
      continue;
    }
    // The requests may conflict with each other.
    for (auto own = i; own < i + requests[k].events; ++own, ++next.at)
      table.add(subject_print(subject_of(pending.batch[own])), next);
  }
  table.forget_from(appends_.next_offset());
}

/// Looks at the newest events, as far as that is quick.
std::optional<filter_job>
condition_gate::catch_up(conflict_search& search) const {
  search.begin_turn();
  auto from = search.next();
  if (search.is_over() || from < log_.start() || from >= appends_.next_offset()
      || from + checked_events_max < log_.end())
    return {};
  std::vector<event_batch> batches;
  if (from < log_.end())
    batches = log_.read_memory(
      {from, static_cast<uint32_t>(log_.end() - from), UINT64_MAX});
  auto end = batches.empty() ? from : batches.back().end_offset();
  for (const auto& batch : recent_->uncommitted)
    if (batch.first_offset <= end && end < batch.end_offset()) {
      batches.push_back(batch);
      end = batch.end_offset();
    }
  return search.look_at(batches, end);
}

// -- the search, while other appends go on ------------------------------------

void condition_gate::search_on(waiting append, std::optional<filter_job> job) {
  if (searching_.size() > searches_max)
    return refuse(append,
                  {ec::overloaded, "too many others are being checked"});
  if (host_.now_ms() > append->conditions->deadline_ms)
    return refuse(append, {ec::overloaded,
                           "the search takes too long; use a newer position, "
                           "or a filter that names subjects or types"});
  if (const auto& search = *append->conditions->search;
      search.hit() && log_.erased().contains(search.next())) {
    // The rest of the request's own events cannot be compared.
    append->refuse(to_caf(erased_since()));
    searching_.erase(append);
    return;
  }
  if (job)
    return run_job(append, std::move(*job));
  auto from = append->conditions->requests.front().from;
  if (append->conditions->search->next() < log_.end() || from > log_.end())
    return read_for(append);
  // These events got their offsets before the gate was active.
  host_
    .ask(channel_actor{host_.self()}, atom::await_v,
         await_request{log_.end(), channel_host::tick_ms})
    .then(
      [this, append](log_offset) { give_back(append); },
      [this, append](const caf::error& why) { refuse(append, from_caf(why)); });
}

/// This read confirms the leadership. So a deposed leader answers `not_leader`
/// to a position that it does not know yet, and not that it is beyond the end.
void condition_gate::read_for(waiting append) {
  auto& search = *append->conditions->search;
  read_request request{search.next(), limits::read_events_max,
                       limits::read_chunk_bytes_max, nullptr, search.lookup()};
  host_.ask(channel_actor{host_.self()}, atom::read_v, std::move(request))
    .then(
      [this, append, &search](const read_result& read) {
        search.begin_turn();
        auto job = search.look_at(read.batches, read.next);
        if (job || (!search.is_over() && search.next() < read.end))
          return search_on(append, std::move(job));
        give_back(append);
      },
      [this, append](const caf::error& why) { refuse(append, from_caf(why)); });
}

void condition_gate::run_job(waiting append, filter_job job) {
  auto done = answer_in<filter_findings>(
    *host_.self(), [this, append, job](result<filter_findings> found) {
      if (!found)
        return refuse(append, found.error());
      auto& search = *append->conditions->search;
      search.learn(std::move(*found));
      search.look_at(job.batches, job.from);
      give_back(append);
    });
  const auto& compute = host_.wiring().compute;
  if (!compute)
    done(job.run());
  else if (!compute(job.steps(), job.bytes(), [job, done] { done(job.run()); }))
    done(failure{ec::overloaded, "too many costly filters are waiting"});
}

void condition_gate::give_back(waiting append) {
  auto pending = std::move(*append);
  searching_.erase(append);
  park_(std::move(pending));
}

void condition_gate::refuse(waiting append, const failure& why) {
  append->refuse(to_caf(cannot_check(why)));
  searching_.erase(append);
}

/// The actor ends, so no answer of a search will come.
void condition_gate::refuse_all(const caf::error& why) {
  for (auto& append : searching_)
    if (append.reply.promise.pending())
      append.refuse(why);
}

// -- following the log --------------------------------------------------------

void condition_gate::note_placed(const pending_append& pending,
                                 log_offset first) {
  if (pending.stored() == 0)
    return;
  auto events = pending.stored_events();
  events.first_offset = first;
  log_time now{static_cast<uint64_t>(host_.now_ms())};
  for (size_t i = 0; i < events.size(); ++i)
    recent_->subjects.add(subject_print(subject_of(events[i])),
                          {first + i, now});
  recent_->memory.set(recent_->subjects.bytes());
  if (!log_.in_memory())
    recent_->uncommitted.push_back(std::move(events));
}

void condition_gate::forget_committed() {
  auto& batches = recent_->uncommitted;
  while (!batches.empty() && batches.front().end_offset() <= log_.end())
    batches.pop_front();
}

void condition_gate::reset() {
  ++resets_;
  recent_.reset();
}

void condition_gate::expire(int64_t now_ms) {
  if (!recent_)
    return;
  recent_->subjects.expire(log_time{static_cast<uint64_t>(now_ms)});
  recent_->memory.set(recent_->subjects.bytes());
  if (now_ms - recent_->used_ms >= gate_idle_ms)
    recent_.reset();
}

} // namespace eventd::actors
