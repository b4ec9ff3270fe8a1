// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "actors/base/protocol/queues.hpp"
#include "actors/extensions/queue/message.hpp"
#include "actors/extensions/queue/offset_set.hpp"

namespace eventd::actors {

/// Tracks the dead letters of a queue with the strategy at-least-once: which
/// targets have each one, and when to retry the others. Each target has its own
/// backlog, so a full one delays no other. Times are steady. Pure.
class held_letters {
public:
  using targets = std::vector<std::shared_ptr<const route_target>>;

  /// Notes where a letter is routed now, and returns the targets to send it to.
  /// @param is_routed whether one of them keeps messages for consumers
  targets route(uint64_t offset, death_reason why, targets all, bool is_routed);

  /// Takes the answer to the letters that were sent to one target.
  void note_answer(const queue_request& sent,
                   const result<queue_answer>& answer, int64_t now_ms);

  /// Adds the letters to `due` that should be routed again.
  /// @pre all letters that were sent have their answers
  /// @param routes_version see `topology::version`
  /// @returns when to call it again
  std::optional<int64_t> retry(int64_t now_ms, uint64_t routes_version,
                               offset_set& due);

  bool waits(uint64_t offset) const;
  bool has_reached(uint64_t offset, const route_target& to) const;
  void forget(uint64_t offset);

  /// Returns why letters wait, or an empty text.
  std::string problem() const;

  /// Whether `encode` has more to store than at the last call.
  bool take_change() { return std::exchange(has_changed_, false); }

  /// On disk: [set: the letters] for each `death_reason`, and then for each
  /// target [string: uid][set: the letters that it has]. See `put_offsets`.
  /// Without letters, it is empty.
  std::string encode() const;

  /// Returns the stored letters that are in `within`. Each needs a `route`.
  std::map<uint64_t, death_reason> restore(std::string_view stored,
                                           const offset_set& within);

private:
  /// The most letters in one retry.
  static constexpr uint64_t window_max = 512;
  static constexpr int64_t pause_ms_max = 500;
  /// Targets beyond this size are not stored, and may get duplicates after a
  /// restart.
  static constexpr size_t stored_bytes_max = size_t{256} << 10;

  struct backlog {
    offset_set taken;
    offset_set waiting;
    uint64_t credit = 0;   ///< How many more letters may be sent now.
    uint64_t sent_end = 0; ///< The waiting letters below it are on their way.
    uint64_t window = 1;   ///< The credit of the next retry.
    uint64_t failures = 0;
    int64_t due_ms = 0;
    std::string problem;
  };

  std::array<offset_set, 4> by_reason_;
  std::map<std::string, backlog> backlogs_; ///< By the uid of the target.
  offset_set unrouted_;
  uint64_t routes_version_ = 0; ///< At the last retry of `unrouted_`.
  int64_t unrouted_due_ms_ = 0;
  bool has_changed_ = false;
};

} // namespace eventd::actors
