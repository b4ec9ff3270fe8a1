// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/source/plan.hpp"
#include "storage/model/units.hpp"

namespace eventd::limits {

/// The most failed events in the position of a source, and their bytes. The
/// last one may exceed the bytes. Further events are retried instead.
inline constexpr size_t source_failed_events_max = 10'000;
inline constexpr size_t source_failed_bytes_max = size_t{8} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// The channel that has the newest events of a source.
struct sink_place {
  std::string channel; ///< Empty if the sink is not a channel.
  incarnation epoch;
  shard_id shard;
  log_offset at; ///< The marks of all events below it are known.
  /// The source appends with a claim. The shard then keeps its position, so the
  /// source need not read the events after `at`.
  bool is_claimed = false;
};

/// A source's progress, and how much of that is durable. Pure.
///
/// A position is stored in two forms: *whole*, and as the *changes* since a
/// whole one. Changes are small, so they can go with each batch of events. Each
/// change has the next step number. So the newest changes and the stored whole
/// are always enough. docs/internals/storage-format.md has both forms.
class source_position {
public:
  /// Up to this size, a position is always written whole.
  static constexpr size_t small_bytes_max = size_t{16} << 10;

  /// The most events that `remember` keeps. Older ones may be sent again.
  static constexpr size_t delivered_max = 2 * emitted_events_max;

  /// Reads a whole position. An empty text gives the position of a new source.
  explicit source_position(std::string_view whole = {});

  const source_marks& marks() const { return marks_; }
  /// Returns the marks that hold events: see `parked_mark` and `failed_mark`.
  /// No reader sees them.
  const source_marks& parked() const { return parked_; }
  /// Returns how many of those events are failed ones.
  size_t failed() const { return failed_; }
  bool has_room_for_failed() const {
    return failed_ < limits::source_failed_events_max
           && failed_bytes_ < limits::source_failed_bytes_max;
  }
  const sink_place& sink() const { return sink_; }
  uint64_t step() const { return step_; }
  /// Returns the `metadata.generation` of the source that has written it.
  uint64_t generation() const { return generation_; }

  /// Applies stored changes, unless the position has them already.
  void catch_up(std::string_view changes);
  /// Whether any of those changes referred to a newer whole position.
  bool has_gap() const { return has_gap_; }

  /// From now on, this generation of the source sends to this sink.
  void move_to(sink_place sink, uint64_t generation);

  /// Returns the changes to store with events whose marks are `update`.
  /// @param batch a hash that distinguishes batches with the same marks
  std::string changes_with(const source_marks& update, uint64_t batch = 0);
  /// Returns the `batch` of the newest changes that `catch_up` has applied.
  uint64_t last_batch() const { return last_batch_; }
  /// Applies the new marks as the next step.
  void advance(const source_marks& update);
  /// Takes a step that changes nothing, and returns its number.
  uint64_t take_step() { return ++step_; }
  void reach(log_offset at) { sink_.at = at; }

  // A URL gets a batch one event at a time, but only the whole batch has marks.
  // So a source that stops halfway remembers the hashes of delivered events.
  void remember(const std::vector<uint64_t>& events);
  bool remembers(uint64_t event) const;
  bool remembers_any() const { return !delivered_.empty(); }
  size_t remembered() const { return delivered_.size(); }
  void forget(const std::vector<uint64_t>& events);
  /// Forgets one event with this hash. Returns whether there was one.
  bool forget_one(uint64_t event);
  void forget_all();

  struct write {
    bool is_whole = true;
    uint64_t step = 0;
    std::string text;
  };
  /// Returns what to store now. A large position is written whole only once the
  /// changes written since the last time add up to its size.
  write next_write(bool allows_changes);
  /// Records that the whole position of this step is durable.
  void stored(uint64_t step);
  bool is_large() const { return whole_bytes_ > small_bytes_max; }
  /// Whether something has changed that only the whole form can hold.
  bool needs_whole() const { return needs_whole_ || is_whole_due_; }
  /// Makes the next write a whole one.
  void require_whole() { is_whole_due_ = true; }

private:
  source_marks& marks_with(std::string_view name);
  void apply(const source_marks& update);
  std::string whole() const;
  std::string changes(source_marks all, uint64_t step, uint64_t batch);

  source_marks marks_;
  source_marks parked_;
  size_t failed_ = 0;
  size_t failed_bytes_ = 0;
  sink_place sink_;
  uint64_t generation_ = 0;
  uint64_t step_ = 0;
  std::vector<uint64_t> delivered_;
  /// An older eventd has written the position, and did not update the changes.
  bool has_old_form_ = false;
  bool has_gap_ = false;
  uint64_t last_batch_ = 0;

  bool needs_whole_ = false;
  bool is_whole_due_ = false; ///< A need since the last write began.
  uint64_t whole_step_ = 0;   ///< The step of the last durable whole position.
  size_t whole_bytes_ = 0;
  size_t changes_bytes_ = 0; ///< The size of all changes written since then.
  /// The marks that have changed since then, each with its last step.
  std::map<std::string, uint64_t, std::less<>> changed_;
};

/// Returns the name of the mark for an event that this step parks. Such names
/// sort by age.
std::string parked_mark(uint64_t step, uint16_t index);

/// Returns the name of the mark for a failed event. A source has no log, so the
/// event's offset is the step at which its first attempt failed.
std::string failed_mark(uint64_t offset);
bool is_failed_mark(std::string_view name);

/// Returns the name of the cursor row for the changes of this source. The row
/// for the whole position is named by the uid alone.
std::string changes_row(std::string_view uid);

} // namespace eventd::actors
