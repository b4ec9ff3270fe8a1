// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>

#include "actors/base/filter/filter.hpp"
#include "actors/base/protocol/index.hpp"
#include "actors/channel/fingerprint.hpp"
#include "storage/index/node_index.hpp"

namespace eventd::actors {

/// Turns events into rows of the lookup index. All hashes have the node's
/// secret as their key, so nobody can choose values that collide.
/// Threads: any.
class event_hasher {
public:
  /// Without an index, it uses a secret of the process.
  explicit event_hasher(const storage::node_index* index)
    : secret_(index ? index->files.secret() : process_secret()),
      mask_(index ? index->tuning.hash_mask : UINT64_MAX) {}

  const sip_words& secret() const { return secret_; }

  event_hasher with_secret(const sip_words& other) const {
    auto copy = *this;
    copy.secret_ = other;
    return copy;
  }

  /// Returns the hash of an attribute's value, or 0 for an empty value.
  uint32_t short_hash(std::string_view value) const {
    return value.empty()
             ? 0
             : static_cast<uint32_t>(sip_hash(secret_, value)[0] & mask_);
  }

  /// Returns the part of a fingerprint that a `dedup_filter` takes.
  uint64_t filter_hash(const fingerprint& print) const {
    return (uint64_t{print.middle} << 32U | print.low) & mask_;
  }

  /// @pre `events.first_offset == run.end()`
  void add_rows(const event_batch& events, storage::index_run& run) const;

private:
  sip_words secret_;
  uint64_t mask_;
};

/// Calls `visit` with the fingerprint in a row, and with a timer's second one.
void each_fingerprint(const storage::index_row& row, auto visit) {
  using enum storage::column;
  for (fingerprint print :
       {fingerprint{row[key_high], row[key_middle], row[key_low]},
        fingerprint{row[alias_high], row[alias_middle], row[alias_low]}})
    if (print != fingerprint{})
      visit(print);
}

/// Returns the index lookup for a filter, or null if the index cannot help.
/// @param counts_errors also selects the events on which the filter fails
///   because they have no subject
std::shared_ptr<const event_lookup> lookup_of(const event_filter& filter,
                                              bool counts_errors = false);

/// Selects the events with this value.
std::shared_ptr<const event_lookup> lookup_of(storage::column attribute,
                                              std::string value);

} // namespace eventd::actors
