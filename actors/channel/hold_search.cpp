// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/hold_search.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/base/filter/filter.hpp"
#include "actors/base/protocol/inquiry.hpp"
#include "actors/channel/failed_runs.hpp"
#include "actors/channel/lineage.hpp"
#include "storage/state/failure_rows.hpp"

namespace eventd::actors {

namespace {

/// A search ends after reading this much, so that the log shrinks in steps.
constexpr uint64_t hold_scan_bytes_max = uint64_t{64} << 20;
/// The same for copies, which go into one entry.
constexpr uint64_t hold_copy_bytes_max = uint64_t{1} << 20;

constexpr size_t runs_rows_at_once = 16;

} // namespace

std::string hold_search::log_key() const {
  return host_.info().namespace_name + '/' + host_.info().name;
}

bool hold_search::is_current() const {
  return host_.stats().subscriptions.version_of(log_key()) <= version_;
}

void hold_search::run(query what, handler then) {
  query_ = what;
  query_.first = std::max(query_.first, log_.start());
  then_ = std::move(then);
  found_ = {std::max(query_.first, query_.end)};
  followers_.clear();
  read_bytes_ = 0;
  if (query_.is_event_store)
    hold(query_.first, hold_reason::conditions, nullptr);
  version_ = host_.stats().subscriptions.version_of(log_key());
  auto all = host_.stats().subscriptions.of(log_key());
  if (all.empty())
    return take_cursors(all, {});
  std::vector<std::string> uids;
  uids.reserve(all.size());
  for (const auto& subscriber : all)
    uids.push_back(subscriber->uid);
  host_.ask(host_.shard(), atom::cursor_v, std::move(uids))
    .then(
      [this, all](const std::vector<std::string>& cursors) {
        take_cursors(all, cursors);
      },
      [this](const caf::error&) { std::exchange(then_, {})(std::nullopt); });
}

void hold_search::hold(log_offset from, hold_reason reason,
                       const log_subscriber* who) {
  from = std::max(from, query_.first);
  if (from >= query_.end)
    return;
  found_.floor = std::min(found_.floor, from);
  found_.holders.push_back(
    {reason, who ? who->kind : "", who ? who->name : "", from.value});
}

// -- subscriptions ------------------------------------------------------------

void hold_search::take_cursors(
  const std::vector<subscription_table::subscriber_ptr>& all,
  const std::vector<std::string>& cursors) {
  auto known = std::exchange(failures_, {});
  for (size_t i = 0; i < all.size(); ++i) {
    if (cursors[i].empty() && all[i]->starts_at_end)
      continue;
    auto needs = cursors[i].empty()
                   ? cursor_needs{}
                   : host_.wiring().needs_of(cursors[i], host_.info().epoch);
    // A seek to the end of the held events would then go backwards.
    auto is_stuck = needs.retried_until > query_.end;
    hold(needs.pending, is_stuck ? hold_reason::retrying : hold_reason::pending,
         all[i].get());
    if (needs.lacking.end > query_.first)
      hold(needs.lacking.first, hold_reason::failed, all[i].get());
    failures_.insert(known.extract(all[i]->uid));
    followers_.push_back({all[i], needs});
  }
  load_failures(0);
}

/// A subscription stores a failure before its cursor passes the event. So rows
/// that are read after the cursor lack none.
void hold_search::load_failures(size_t index) {
  for (; index < followers_.size(); ++index) {
    const auto& [who, needs, filter] = followers_[index];
    auto known = failures_.find(who->uid);
    if (needs.failure_counts
        != (known == failures_.end() ? failures{}.counts
                                     : known->second.counts))
      return load_rows(index, 0, {needs.failure_counts});
  }
  drop_unneeded_copies();
  find_dead_letter(query_.first);
}

void hold_search::load_rows(size_t index, size_t runs_row, failures found) {
  const auto& uid = followers_[index].who->uid;
  std::vector<std::string> names;
  names.reserve(runs_rows_at_once + storage::failure_rows_max);
  for (size_t i = 0; i < runs_rows_at_once; ++i)
    names.push_back(storage::failed_runs_row(uid, runs_row + i));
  for (size_t i = 0; runs_row == 0 && i < storage::failure_rows_max; ++i)
    names.push_back(storage::failure_row(uid, i));
  auto take = [this, index, runs_row, found = std::move(found)](
                const std::vector<std::string>& rows) mutable {
    for (size_t i = 0; i < rows.size(); ++i) {
      if (i < runs_rows_at_once) {
        auto runs = decode_failed_runs(rows[i]);
        for (const auto& run : runs ? *runs : std::vector<failed_run>{})
          if (!run.is_dead_letter)
            add_failed(found, run.first, run.end);
      } else if (auto events = decode_failed_events(rows[i])) {
        for (const auto& event : *events)
          if (!event.cause.is_dead_letter)
            add_failed(found, event.offset, event.offset + 1);
      }
      if (i + 1 == rows.size()
          || found.offsets.size() > 4 * limits::channel_spilled_events_max)
        found.keep_lowest();
    }
    if (!rows[runs_rows_at_once - 1].empty())
      return load_rows(index, runs_row + runs_rows_at_once, std::move(found));
    failures_[followers_[index].who->uid] = std::move(found);
    load_failures(index + 1);
  };
  host_.ask(host_.shard(), atom::cursor_v, std::move(names))
    .then(std::move(take), [this](const caf::error&) {
      std::exchange(then_, {})(std::nullopt);
    });
}

/// Leaves out the events that are lost already.
void hold_search::add_failed(failures& to, uint64_t first, uint64_t end) const {
  for (log_offset at{first}; at.value < end && at < to.known_end; ++at)
    if (at >= log_.start() || spill_.events()->find(at))
      to.offsets.push_back(at);
}

void hold_search::failures::keep_lowest() {
  std::ranges::sort(offsets);
  if (offsets.size() <= limits::channel_spilled_events_max)
    return;
  known_end = offsets[limits::channel_spilled_events_max];
  offsets.resize(limits::channel_spilled_events_max);
}

void hold_search::drop_unneeded_copies() {
  spill_.remove_if([this](const event_batch& copy) {
    return std::ranges::none_of(failures_, [&](const auto& entry) {
      const auto& own = entry.second;
      return copy.first_offset >= own.known_end
             || std::ranges::binary_search(own.offsets, copy.first_offset);
    });
  });
}

// -- dead letters -------------------------------------------------------------

/// @pre every subscription has passed the event, or has begun after it
bool hold_search::is_taken(const event_view& event, log_offset offset) {
  for (auto& [who, needs, filter] : followers_) {
    if (needs.start > offset)
      continue;
    if (!filter)
      filter = who->filter ? who->filter() : nullptr;
    if (mark_of(filter->get()) == needs.filter_mark
        && (!*filter || (*filter)->matches(event)))
      return true;
  }
  return false;
}

void hold_search::find_dead_letter(log_offset from) {
  // The consumers of a queue or an exchange have taken its dead letters.
  auto end = host_.settings().keep_from ? from : found_.floor;
  for (const auto& each : followers_)
    if (!each.who->filter && each.needs.filter_mark == 0)
      end = std::min(end, each.needs.start);
  if (from >= end)
    return begin_copying();
  if (read_bytes_ >= hold_scan_bytes_max) {
    found_.floor = from;
    found_.is_partial = true;
    return begin_copying();
  }
  auto count = std::min<uint64_t>(end - from, limits::read_events_max);
  read(
    {from, static_cast<uint32_t>(count), limits::entry_bytes_max},
    [this](const read_result& events) {
      for (const auto& batch : events.batches)
        for (size_t i = 0; i < batch.size(); ++i)
          if (auto at = batch.first_offset + i;
              at < found_.floor && batch[i].find("knativeerrordest")
              && !is_taken(batch[i], at))
            hold(at, hold_reason::dead_letters, nullptr);
      find_dead_letter(events.next);
    },
    [this](log_offset damaged) {
      hold(damaged, hold_reason::damaged, nullptr);
      begin_copying();
    });
}

/// Damage is no reason to go on, because a replica may yet repair it.
void hold_search::read(const read_request& request, const read_handler& on_read,
                       const std::function<void(log_offset)>& on_damage) {
  host_.ask(channel_actor{host_.self()}, atom::read_v, request)
    .then(
      [this, on_read, from = request.from](const read_result& events) {
        if (events.next <= from)
          return std::exchange(then_, {})(std::nullopt);
        for (const auto& batch : events.batches)
          read_bytes_ += batch.records().size();
        on_read(events);
      },
      [this, on_damage, from = request.from](const caf::error& why) {
        if (from_caf(why) == ec::corrupt_record)
          on_damage(from);
        else
          std::exchange(then_, {})(std::nullopt);
      });
}

// -- failed events ------------------------------------------------------------

void hold_search::begin_copying() {
  std::set<log_offset> wanted;
  for (const auto& [uid, own] : failures_)
    for (auto at : own.offsets) {
      if (at >= query_.first && at < found_.floor && !spill_.events()->find(at))
        wanted.insert(at);
      // There is no room for so many, so the search ends before the last.
      if (wanted.size() > limits::channel_spilled_events_max + 1)
        wanted.erase(std::prev(wanted.end()));
    }
  to_copy_.assign(wanted.begin(), wanted.end());
  read_bytes_ = 0;
  // An erase on an older node would not reach the copies.
  if (!to_copy_.empty()
      && (log_.in_memory()
          || !host_.wiring().members.all_speak(feature::v0_15)))
    return hold_failed(to_copy_.front());
  copy_next(0);
}

void hold_search::copy_next(size_t index) {
  if (index == to_copy_.size())
    return hold_failed(to_copy_.size() > limits::channel_spilled_events_max
                         ? to_copy_.back()
                         : query_.end);
  auto offset = to_copy_[index];
  if (read_bytes_ >= hold_copy_bytes_max) {
    found_.floor = offset;
    found_.is_partial = true;
    return hold_failed(query_.end);
  }
  read(
    {offset, 1, 1},
    [this, index, offset](const read_result& events) {
      auto has_event = !events.batches.empty()
                       && events.batches.front().first_offset == offset
                       && !log_.erased().contains(offset);
      if (has_event && !spill_.add(events.batches.front()))
        return hold_failed(offset);
      copy_next(index + 1);
    },
    [this](log_offset damaged) { hold_failed(damaged); });
}

/// Ends the search. The failed events from this offset on stay in the log.
void hold_search::hold_failed(log_offset from) {
  auto copies = spill_.events()->all();
  for (const auto& each : followers_) {
    auto own = failures_.find(each.who->uid);
    if (own == failures_.end())
      continue;
    const auto& [counts, offsets, known_end] = own->second;
    auto next = std::ranges::lower_bound(offsets, from);
    auto pinned = next == offsets.end() ? known_end : *next;
    hold(pinned, hold_reason::failed, each.who.get());
    log_holder holder{.reason = hold_reason::failed,
                      .kind = each.who->kind,
                      .name = each.who->name,
                      .has_only_copies = true};
    for (auto at : offsets)
      if (auto copy = copies.find(at);
          copy != copies.end() && !copy->second.empty()) {
        holder.offset = holder.events++ == 0 ? at.value : holder.offset;
        holder.bytes += copy->second.records().size();
      }
    if (holder.events > 0)
      found_.holders.push_back(std::move(holder));
  }
  followers_ = {};
  to_copy_ = {};
  std::exchange(then_, {})(std::move(found_));
}

} // namespace eventd::actors
