// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/log_holds.hpp"

#include <algorithm>
#include <utility>

#include "actors/channel/event_selector.hpp"
#include "storage/state/command.hpp"
#include "storage/state/removal_record.hpp"

namespace eventd::actors {

void log_holds::start(const channel_place& place) {
  is_event_store_ = !place.holds.empty();
  for (const auto& row : place.spilled)
    spill_.load(row);
  log_.spilled = spill_.events();
  log_.set_held({.holders = {}, .spilled = spill_.size()});
  forget_erased();
}

void log_holds::note_condition() {
  if (!std::exchange(is_event_store_, true))
    store();
}

result<void> log_holds::admit_publish() const {
  const auto& info = host_.info();
  if (log_.in_memory() || !host_.room().is_short(info.namespace_name))
    return {};
  auto is_disk = host_.room().is_disk_short();
  return failure{
    ec::no_space,
    (is_disk ? "the disk is short of space, and "
             : "the storage quota of the namespace is short of space, and ")
      + describe(log_.held(), info.namespace_name, info.name),
    because{is_disk ? full_disk_reason : storage_key}};
}

// -- retention ----------------------------------------------------------------

/// The copies are older than all that the log has.
void log_holds::apply_strict_limits(log_offset first) {
  const auto& rules = host_.settings();
  auto age_ms
    = static_cast<uint64_t>(rules.is_age_default ? 0 : rules.retention_age_ms);
  spill_.remove_if([&, now = host_.time()](const event_batch& copy) {
    return (first > log_.start() && copy.first_offset < first)
           || (age_ms != 0
               && storage::age_ms({copy.logged_at, copy.stored_at}, now)
                    >= age_ms);
  });
}

void log_holds::search(log_offset first, log_offset end,
                       hold_search::handler then) {
  apply_strict_limits(first);
  was_event_store_ = is_event_store_;
  if (!search_)
    search_ = std::make_unique<hold_search>(host_, log_, spill_);
  search_->run({first, end, is_event_store_},
               [this, then](std::optional<hold_search::finding> found) {
                 if (!found || !(spill_.has_changes() || open_stores_ > 0))
                   return then(std::move(found));
                 store([then, found](const result<raft_index>& stored) {
                   then(stored ? found : std::nullopt);
                 });
               });
}

void log_holds::report(std::vector<log_holder> holders, const trim_plan& kept,
                       const trim_plan& due) {
  std::erase_if(holders, [&](log_holder& holder) {
    if (holder.has_only_copies)
      return false;
    holder.offset = std::max(holder.offset, kept.start.value);
    if (holder.offset >= due.start.value)
      return true;
    // The bytes are exact if it holds all, and otherwise an average.
    holder.events = due.start.value - holder.offset;
    holder.bytes = static_cast<uint64_t>(
      static_cast<double>(due.bytes_below - kept.bytes_below)
      * (static_cast<double>(holder.events)
         / static_cast<double>(due.start - kept.start)));
    return false;
  });
  std::ranges::stable_sort(holders, {}, [](const log_holder& x) {
    return std::pair{x.has_only_copies, x.offset};
  });
  auto shown = std::min(holders.size(), hold_report::holders_max);
  auto others = holders.size() - shown;
  holders.resize(shown);
  holders.shrink_to_fit();
  log_.set_held({std::move(holders), others, spill_.size()});
}

// -- erasing ------------------------------------------------------------------

/// A copy is made before the trim, so the log may still have its event.
void log_holds::forget_erased() {
  spill_.erase_if([this](const event_batch& copy) {
    return log_.erased().contains(copy.first_offset);
  });
  store_if_changed();
}

void log_holds::erase_copies(const erase_selection& selection,
                             promise_of<erase_answer> promise) {
  auto selector = event_selector::of(selection);
  if (!selector) {
    promise.deliver(to_caf(selector.error()));
    return;
  }
  spill_.erase_if([&](const event_batch& copy) {
    // A dry run has counted those that the log has.
    return !(selection.is_dry_run && copy.first_offset >= log_.start())
           && selector->selects(copy[0], copy.first_offset)
           && !selection.is_dry_run;
  });
  erase_answer answer{.version = {}, .spilled = selector->take_tally()};
  if (selection.is_dry_run) {
    promise.deliver(answer);
    return;
  }
  store([answer, promise](const result<raft_index>& stored) mutable {
    if (!stored) {
      promise.deliver(to_caf(stored.error()));
      return;
    }
    answer.version = *stored;
    promise.deliver(answer);
  });
}

// -- the rows -----------------------------------------------------------------

void log_holds::store_if_changed() {
  if (must_store_ || spill_.has_changes())
    store();
}

/// Proposes directly, so that the rows precede whatever the channel proposes
/// next. `then` gets a success only if all earlier changes are durable too.
void log_holds::store(const store_handler& then) {
  must_store_ = false;
  if (log_.in_memory())
    return then ? then(raft_index{}) : void();
  auto id = host_.info().id;
  storage::put_cursors command{
    {{storage::holds_row(id), id, is_event_store_ ? "1" : ""}}};
  std::vector<size_t> numbers;
  for (auto& [number, bytes] : spill_.take_changes()) {
    command.rows.push_back(
      {storage::spilled_row(id, number), id, std::move(bytes)});
    numbers.push_back(number);
  }
  ++open_stores_;
  auto ended = [this, then, numbers,
                failed_before = failed_stores_](result<raft_index> stored) {
    --open_stores_;
    if (!stored) {
      ++failed_stores_;
      must_store_ = true;
      for (auto number : numbers)
        spill_.put_back(number);
    } else if (failed_stores_ != failed_before) {
      stored = failure{ec::overloaded, "an earlier write has failed"};
    }
    if (then)
      then(stored);
  };
  host_
    .ask(host_.shard(), atom::propose_v,
         shared_bytes{
           std::make_shared<const std::string>(storage::encode(command))})
    .then([ended](const proposed& entry) { ended(entry.index); },
          [ended](const caf::error& why) { ended(from_caf(why)); });
}

} // namespace eventd::actors
