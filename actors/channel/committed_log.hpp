// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>

#include "actors/base/text/debug_log.hpp"
#include "actors/channel/channel_host.hpp"
#include "actors/channel/memory_log.hpp"
#include "actors/channel/wall_stamps.hpp"

namespace eventd::actors {

/// The events that readers may see. It knows their offsets and times, finds
/// them in memory or through a READER, and reports to the SUPERVISOR.
class committed_log {
public:
  explicit committed_log(channel_host& host) : host_(host) {
    if (host.info().in_memory)
      memory_.emplace();
  }

  log_offset start() const { return start_; }
  log_offset end() const { return end_; }
  bool empty() const { return start_ == end_; }
  bool is_sealed() const { return is_sealed_; }
  bool in_memory() const { return memory_.has_value(); }
  const storage::erased_set& erased() const { return erased_.offsets; }
  erased_space space_of_erased() const { return {erased(), erased_sizes_}; }
  /// Erased events do not count.
  uint64_t bytes() const {
    if (memory_)
      return memory_->bytes();
    auto all = bytes_end_ - bytes_below_;
    return all - std::min(all, erased_bytes_);
  }

  /// The bytes that a channel in memory may hold even if the pool is full.
  static constexpr uint64_t memory_bytes_min = uint64_t{256} << 10;

  /// Returns how much a channel in memory can keep while a quarter of the pool
  /// stays free. A large channel gives way first.
  uint64_t fair_bytes() const {
    const auto& pool = charge_.budget();
    auto most = pool.bytes_max() / 4 * 3;
    auto of_others = std::min(most, pool.used() - charge_.bytes());
    return std::max(memory_bytes_min, (most - of_others) / 2);
  }

  /// @pre `in_memory()`
  bool lacks_memory() const {
    return charge_.budget().left() == 0 && memory_->batches() > 1
           && memory_->held_bytes() > memory_bytes_min;
  }

  /// Whether it exceeds `bytes_max` only because the newest batch always stays,
  /// while the pool is short of memory. @pre `in_memory()`
  bool has_oversized_batch(uint64_t bytes_max) const {
    const auto& pool = charge_.budget();
    return memory_->batches() == 1
           && bytes() > std::max(bytes_max, memory_bytes_min)
           && pool.used() > pool.bytes_max() / 4 * 3;
  }

  /// Oversized batches may overdraw the pool, up to twice its size in all.
  bool can_overdraw_for(uint64_t batch_bytes) const {
    const auto& pool = charge_.budget();
    return batch_bytes <= memory_bytes_min
           || pool.used() < 2 * pool.bytes_max();
  }

  // -- changes ----------------------------------------------------------------

  void seal() { is_sealed_ = true; }

  void continue_at(const channel_place& place) {
    if (std::exchange(start_, place.start) != place.start)
      start_time_ = removed_until_ = {};
    end_ = place.end;
    bytes_below_ = place.bytes_below;
    bytes_end_ = place.bytes_end;
    set_erased(place.erased);
  }

  void set_erased(storage::erased_set offsets) {
    offsets.drop_below(start_);
    erased_ = {offsets.count({start_, end_}), offsets.version(), offsets};
    erased_bytes_ = space_of_erased().bytes_from(start_);
  }

  void set_erased_sizes(storage::erased_sizes sizes) {
    erased_sizes_
      = std::make_shared<const storage::erased_sizes>(std::move(sizes));
    erased_bytes_ = space_of_erased().bytes_from(start_);
  }

  /// @pre `in_memory()`
  void erase_in_memory(std::span<const storage::offset_range> ranges) {
    memory_->erase(ranges);
    charge_.set(memory_->held_bytes());
  }

  void start_stamps(const channel_place& place) {
    stamps_ = {place.stored_at, place.clock_steps, host_.now_ms()};
  }

  /// Returns the wall time for the next entry, which begins at `first`.
  log_time stamp(log_offset first, int64_t now_ms) {
    if (stamps_.advance(first, host_.wiring().wall_ms(), now_ms) && !memory_)
      store_clock_steps();
    if (first == start_)
      start_time_ = stamps_.last();
    return stamps_.last();
  }

  void commit(log_offset end) {
    EVENTD_ASSERT(end > end_);
    published_ += end - end_;
    end_ = end;
    report_soon();
  }

  void append_in_memory(std::string_view records, uint32_t count) {
    auto batch = event_batch::open(std::make_shared<const std::string>(records),
                                   /*position=*/0, count);
    EVENTD_ASSERT(memory_ && batch.has_value());
    auto now_ms = host_.now_ms();
    batch->stored_at = stamp(end_, now_ms);
    memory_->append(std::move(*batch), log_time{static_cast<uint64_t>(now_ms)});
    commit(memory_->end());
  }

  /// The caller must make sure that a report follows.
  void trim(log_offset start, uint64_t bytes_below, log_time removed_until) {
    host_.stats().events_trimmed += start - start_;
    start_ = start;
    start_time_ = {};
    removed_until_ = removed_until;
    bytes_below_ = bytes_below;
    if (!erased().empty())
      set_erased(erased());
    is_reported_ = false;
  }

  /// Returns where an age limit would put the start. @pre `in_memory()`
  trim_plan plan_in_memory(uint64_t age_ms, log_offset keep_from) const {
    auto [start, bytes] = memory_->expired(
      age_ms, keep_from, log_time{static_cast<uint64_t>(host_.now_ms())});
    return {start, bytes};
  }

  void trim_memory(const memory_log::limits& keep) {
    memory_->trim(keep, log_time{static_cast<uint64_t>(host_.now_ms())});
    charge_.set(memory_->held_bytes());
    if (memory_->start() != start_)
      trim(memory_->start(), /*bytes_below=*/0, memory_->removed_until());
  }

  // -- status -----------------------------------------------------------------

  bool is_reported() const { return is_reported_; }
  void count_bytes(uint64_t proposed) { bytes_end_ += proposed; }
  void count_duplicates(uint32_t events) {
    if (events == 0)
      return;
    duplicates_ += events;
    EVENTD_DEBUG("channel {}/{}: dropped {} duplicate(s), by source and id",
                 host_.info().namespace_name, host_.info().name, events);
  }
  void note_damage(uint64_t offset) {
    corrupt_offset_ = corrupt_offset_.value_or(offset);
    report_soon();
  }

  const hold_report& held() const { return held_; }
  void set_held(hold_report held) {
    if (held_ != held)
      report_soon();
    held_ = std::move(held);
  }

  /// For the status, from which a SUBSCRIPTION takes them.
  std::shared_ptr<const spilled_events> spilled;

  /// The wall time of the newest entry.
  log_time last_stored_at() const { return stamps_.last(); }

  /// Supplies the state of the dedup window for reports.
  std::function<dedup_report()> dedup_state = [] { return dedup_report{}; };

  bool knows_start_time() const { return start_time_.value != 0; }
  /// No removed event was stored after this wall time.
  log_time start_time_bound() const {
    return knows_start_time() ? start_time_ : last_stored_at();
  }

  void note_time(log_offset at, log_time stored_at) {
    if (at != start_ || knows_start_time())
      return;
    start_time_ = stored_at;
    report_soon();
  }

  channel_status status() const {
    channel_status status{host_.info(), start_,      end_,           bytes(),
                          published_,   duplicates_, corrupt_offset_};
    status.dedup = dedup_state();
    status.removed_until_ms = removed_until_.value;
    status.erased = erased_;
    status.is_sealed = is_sealed_;
    status.held = held_;
    status.spilled = spilled;
    if (!empty())
      status.earliest_ms
        = (memory_ ? memory_->start_time() : start_time_).value;
    return status;
  }

  void report() {
    is_reported_ = true;
    if (const auto& supervisor = host_.wiring().supervisor)
      host_.self()->send(supervisor, atom::report_v, status());
  }

  void report_soon() {
    if (std::exchange(is_reported_, false))
      host_.tick_in();
  }

  // -- reads ------------------------------------------------------------------

  /// After a read from memory, `skip(offset)` says where the reader continues.
  template <class Skip = std::identity>
  void read(read_request request, promise_of<read_result>& promise,
            Skip skip = {}) {
    if (request.from < start_ || request.from > end_) {
      promise.deliver(to_caf(out_of_range(request.from)));
      return;
    }
    request.from = erased().skip(request.from);
    read_result found{{}, request.from, start_, end_, host_.info().epoch};
    if (request.from < end_) {
      // The tail cache may be ahead of `end_`.
      request.events_max = static_cast<uint32_t>(std::min<uint64_t>(
        std::clamp<uint32_t>(request.events_max, 1, limits::read_events_max),
        end_ - request.from));
      request.bytes_max
        = std::clamp<uint64_t>(request.bytes_max, 1, limits::read_bytes_max);
      if (request.lookup && is_worth_lookup(request))
        return read_disk(request, promise, /*needs_index=*/true);
      found.batches = read_memory(request);
      if (found.batches.empty())
        return read_disk(request, promise);
      found.next = skip(found.batches.back().end_offset());
    }
    answer(std::move(found), promise);
  }

  /// Returns nothing if the first event is not in memory. It does not leave out
  /// erased events.
  std::vector<event_batch> read_memory(const read_request& request) const {
    std::vector<event_batch> found;
    if (memory_)
      memory_->read(request.from, request.events_max, request.bytes_max, found);
    else
      host_.wiring().tail->read(host_.info().id, request.from,
                                request.events_max, request.bytes_max, found);
    return found;
  }

  /// The newest events may not have their rows on the disk yet. So this
  /// searches the tail cache first, and asks the disk only about older events.
  void locate(log_time when, promise_of<log_offset>& promise) {
    auto among = stamps_.steps().around(when);
    auto first = std::clamp(among.first, start_, end_);
    auto high = std::clamp(among.end, start_, end_);
    if (memory_) {
      promise.deliver(memory_->locate(when, first, high));
      return;
    }
    auto low = first;
    auto older_is_in_tail = false;
    while (low < high) {
      auto middle = low + (high - low) / 2;
      auto found = read_memory({middle, 1, 1});
      if (!found.empty() && found.front().stored_at >= when) {
        high = middle;
      } else {
        older_is_in_tail = !found.empty();
        low = middle + 1;
      }
    }
    if (older_is_in_tail || low == first) {
      promise.deliver(low);
      return;
    }
    host_.ask(host_.reader(), atom::locate_v, host_.info(), when, first, low)
      .then([this, promise](
              log_offset at) mutable { promise.deliver(std::max(at, start_)); },
            [promise](const caf::error& why) mutable { promise.deliver(why); });
  }

private:
  /// Every answer to a read passes here.
  void answer(read_result&& found, promise_of<read_result>& promise) const {
    if (!erased().empty()) {
      // A READER has left out those that it knew.
      if (found.erased.offsets.version() != erased_.version)
        erased().remove_from(found.batches);
      found.erased = erased_;
    }
    promise.deliver(std::move(found));
  }

  failure out_of_range(log_offset from) const {
    if (from < start_)
      return {ec::offset_trimmed, "retention has removed this offset",
              start_.value};
    return {ec::offset_out_of_range,
            "the offset is beyond the end of the channel", end_.value};
  }

  /// Whether the READER finds a subject's events faster than a scan of memory.
  bool is_worth_lookup(const read_request& request) const {
    constexpr uint64_t scanned_events_max = 128;
    return !memory_ && host_.wiring().index && !request.wanted
           && request.from + scanned_events_max
                < std::min(end_, request.lookup_end)
           && request.lookup->subjects()
           && !read_memory({request.from, 1, 1}).empty();
  }

  /// An event store may have all of a node's lookups in one channel.
  const reader_actor& reader_for(const read_request& request) {
    const auto& readers = host_.wiring().lookup_readers;
    return request.lookup && !readers.empty()
             ? readers[lookups_++ % readers.size()]
             : host_.reader();
  }

  void read_disk(const read_request& request, promise_of<read_result>& promise,
                 bool needs_index = false) {
    host_
      .ask(reader_for(request), atom::read_v,
           stored_read_request{host_.info(), request, end_, false, needs_index})
      .then(
        [this, promise, request = request,
         needs_index](read_result& found) mutable {
          if (needs_index && found.next == request.from) {
            request.lookup = nullptr;
            return read(request, promise);
          }
          found.earliest = start_;
          found.end = end_;
          if (corrupt_offset_
              && std::ranges::any_of(
                found.batches, [this](const event_batch& batch) {
                  return *corrupt_offset_ - batch.first_offset.value
                         < batch.size();
                })) {
            // The event was repaired from another node.
            corrupt_offset_.reset();
            report();
          }
          answer(std::move(found), promise);
        },
        [this, promise](const caf::error& why) mutable {
          if (auto problem = from_caf(why); problem == ec::corrupt_record) {
            corrupt_offset_ = problem.offset;
            report();
          }
          promise.deliver(why);
        });
  }

  /// Fails only if another node leads, or this one stops. The next CHANNEL
  /// copes with missing steps.
  void store_clock_steps() {
    auto id = host_.info().id;
    cursor_commit row{storage::clock_steps::row_of(id), id,
                      stamps_.steps().encode(), true};
    host_.ask(host_.shard(), atom::commit_v, std::move(row))
      .then([](caf::unit_t) {}, [](const caf::error&) {});
  }

  channel_host& host_;
  std::optional<memory_log> memory_;
  byte_budget::charge charge_{host_.stats().pool(memory_pool::memory_channels)};
  wall_stamps stamps_;
  log_offset start_;
  log_time start_time_;    ///< When the first event was stored; 0: unknown.
  log_time removed_until_; ///< The same for the last removed event.
  log_offset end_;
  erased_report erased_;
  hold_report held_;
  std::shared_ptr<const storage::erased_sizes> erased_sizes_; ///< May be null.
  uint64_t erased_bytes_ = 0; ///< From `start_` on.
  uint64_t bytes_below_ = 0;
  uint64_t bytes_end_ = 0; ///< Includes the entries in flight.
  uint64_t published_ = 0;
  uint64_t duplicates_ = 0;
  size_t lookups_ = 0;
  std::optional<uint64_t> corrupt_offset_;
  bool is_sealed_ = false;
  bool is_reported_ = false; ///< While it is false, a tick is on its way.
};

} // namespace eventd::actors
