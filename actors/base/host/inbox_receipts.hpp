// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "actors/base/host/inbox_page.hpp"

namespace eventd::actors {

/// What has become of a message.
struct inbox_receipt {
  inbox_message message;
  bool has_arrived = false; ///< Otherwise the source has given it up.
};

/// The messages that a driver has handed to a source, until the engine knows
/// what has become of them. The source settles each one when its sink has
/// answered, so the engine sees progress however long a page takes.
/// Threads: any. Blocking: never.
class inbox_receipts {
public:
  /// @param is_cumulative the engine keeps only a position in each stream
  /// @param wake is called when there are updates for `due`, until `write_off`
  explicit inbox_receipts(bool is_cumulative, std::function<void()> wake = {});

  // -- for the driver

  /// @pre the source has ended its work on all that was written off
  void expect(std::span<const inbox_message> messages);
  /// Returns what the engine can be told now, in the order of the tickets.
  std::vector<inbox_receipt> due();
  /// Forgets what the engine has been told.
  void confirm(std::span<const inbox_receipt> told);
  /// Asks the source to begin no further delivery of the messages that it has.
  /// Returns whether any of them can still be confirmed.
  bool recall();
  /// The same, and none of them can be confirmed any more. Returns whether the
  /// source had settled one.
  bool write_off();

  // -- for the source

  void settle(uint64_t ticket, bool has_arrived);
  bool is_recalled(uint64_t ticket) const;
  /// Removes the settled messages that the engine will send again.
  /// @param is_ending no further message will be settled
  std::vector<inbox_receipt> take_unconfirmed(bool is_ending);

private:
  struct entry {
    inbox_message message;
    std::optional<bool> has_arrived = {};
  };

  /// Returns the settled messages that wait for an earlier one, or the others.
  std::vector<inbox_receipt> settled(bool is_blocked) const;

  const bool is_cumulative_;
  mutable std::mutex mutex_;
  std::function<void()> wake_;
  bool has_update_ = false;
  std::map<uint64_t, entry> open_;
  std::map<uint64_t, entry> written_off_;
  uint64_t recalled_end_ = 0;
};

} // namespace eventd::actors
