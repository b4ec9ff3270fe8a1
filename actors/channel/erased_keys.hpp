// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <bitset>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "actors/channel/fingerprint.hpp"
#include "storage/log/log_clock.hpp"
#include "storage/state/command.hpp"
#include "storage/state/removal_record.hpp"

namespace eventd::actors {

/// The fingerprints of a channel's erased events, until their dedup window
/// ends. Without them, a sender's retry would bring an event back once its
/// record is blank. Pure.
class erased_keys {
public:
  /// Beyond this, the oldest are forgotten. So the row fits into a log entry.
  static constexpr size_t keys_max = 16'384;

  /// Takes the rows of `take_changes`, joined. If they are malformed, it has no
  /// keys.
  explicit erased_keys(std::string_view row = {});

  /// [16 secret], and for each key [12 fingerprint] and, as varints, its
  /// offset, log time and wall time. Returns "" if there are none.
  std::string encode() const;

  /// Returns the rows that have changed. One has the secret, and the others the
  /// keys, spread by their fingerprints. So an erase rewrites few earlier keys.
  /// @param has_pages false: one row has all, as 0.14 expects
  storage::put_cursors take_changes(channel_id channel, bool has_pages);
  /// Call it if the pages may lack keys, as after a failed write.
  void touch_all() { changed_.set(); }

  bool empty() const { return known_.empty(); }

  void add(std::string_view key, log_offset at, storage::channel_time stored);

  /// Forgets the keys beyond `keys_max`, and returns their number.
  uint64_t limit();

  /// Forgets the keys that are out of the window. Returns whether there were
  /// any.
  bool expire(storage::channel_time now, int64_t window_ms);

  /// Returns the offset of the erased event of which this is a duplicate.
  std::optional<log_offset> find(const event_view& event,
                                 storage::channel_time now,
                                 int64_t window_ms) const;

private:
  struct original {
    log_offset at;
    storage::channel_time stored;
  };

  using print_words = std::array<uint32_t, 3>;

  static size_t page_of(const print_words& print);
  static void append_key(std::string& row, const print_words& print,
                         const original& own);
  std::string encoded_secret() const;

  sip_words secret_ = {};
  std::bitset<storage::erased_key_pages> changed_;
  std::map<print_words, original> known_;
};

} // namespace eventd::actors
