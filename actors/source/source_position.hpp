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

namespace eventd::actors {

/// The channel that has the newest events of a source.
struct sink_place {
  std::string channel; ///< Empty: the sink is no channel.
  incarnation epoch;
  shard_id shard;
  log_offset at; ///< The marks of all events below it are known.
  /// The source appends with a claim. The shard then keeps its position, and
  /// nobody has to read the events behind `at`.
  bool is_claimed = false;
};

/// How far a source has come, and what of it is stored. Pure.
///
/// A position is stored in two forms: *whole*, and as the *changes* since a
/// whole one. Changes are small, so they can go with each batch of events. Each
/// change has the next step number. So the newest changes and the stored whole
/// are always enough. docs/storage-format.md has both forms.
class source_position {
public:
  /// Up to this size, a position is always written whole.
  static constexpr size_t small_bytes_max = size_t{16} << 10;

  /// Events that `remember` keeps. Past it, the oldest are sent again.
  static constexpr size_t delivered_max = 2 * emitted_events_max;

  /// Reads a whole position. An empty text is that of a new source.
  explicit source_position(std::string_view whole = {});

  const source_marks& marks() const { return marks_; }
  const sink_place& sink() const { return sink_; }
  uint64_t step() const { return step_; }
  /// `metadata.generation` of the source that has written it.
  uint64_t generation() const { return generation_; }

  /// Takes over stored changes, unless it has them already.
  void catch_up(std::string_view changes);
  /// Did any of them refer to a whole position that is newer than this one?
  bool has_gap() const { return has_gap_; }

  /// From now on, this generation of the source sends to this sink.
  void move_to(sink_place sink, uint64_t generation);

  /// Returns the changes to store with events whose marks are `news`.
  /// @param batch a hash that tells these events from others with such marks
  std::string changes_with(const source_marks& news, uint64_t batch = 0);
  /// That hash, of the newest changes that `catch_up` has taken over.
  uint64_t last_batch() const { return last_batch_; }
  /// Takes the next step.
  void advance(const source_marks& news);
  void reach(log_offset at) { sink_.at = at; }

  // A URL takes a batch one event at a time, but only the whole batch has
  // marks. So a source that stops in between remembers hashes of the events.
  void remember(const std::vector<uint64_t>& events);
  bool remembers(uint64_t event) const;
  void forget(const std::vector<uint64_t>& events);

  struct write {
    bool is_whole = true;
    uint64_t step = 0;
    std::string text;
  };
  /// Returns what to store now. A large position is written whole only when its
  /// changes have cost as many bytes.
  write next_write(bool allows_changes);
  /// The newest whole one, which had this step, is durable.
  void stored(uint64_t step);
  bool is_large() const { return whole_bytes_ > small_bytes_max; }
  /// Has something changed that only the whole form can hold?
  bool needs_whole() const { return needs_whole_; }

private:
  std::string whole() const;
  std::string changes(source_marks all, uint64_t step, uint64_t batch);

  source_marks marks_;
  sink_place sink_;
  uint64_t generation_ = 0;
  uint64_t step_ = 0;
  std::vector<uint64_t> delivered_;
  /// An older eventd has written it, which did not keep the changes up to date.
  bool has_old_form_ = false;
  bool has_gap_ = false;
  uint64_t last_batch_ = 0;

  bool needs_whole_ = false;
  uint64_t whole_step_ = 0; ///< Of the whole one that is surely stored.
  size_t whole_bytes_ = 0;
  size_t changes_bytes_ = 0; ///< Written since then, in all.
  /// The marks that have changed since then, each with its last step.
  std::map<std::string, uint64_t, std::less<>> changed_;
};

/// Returns the name of the cursor row for the changes of this source. The row
/// for the whole position is named by the uid alone.
std::string changes_row(std::string_view uid);

} // namespace eventd::actors
