// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/source/source_payload.hpp"

namespace eventd::actors {

/// Recognises finished events that their origin redelivers because it got no
/// acknowledgement. The position stores their hashes. Pure.
class redelivery_filter {
public:
  /// If only other events come this long, another consumer got the redelivery.
  static constexpr int64_t timeout_ms = 5 * 60'000LL;

  explicit redelivery_filter(source_position& position) : position_(position) {}

  /// @param receipts see `hash_of_receipt`
  void expect(const std::vector<uint64_t>& receipts) {
    position_.remember(receipts);
    expiry_ms_.reset();
  }

  void expect_unconfirmed(source_reader& reader, bool is_ending) {
    std::vector<uint64_t> receipts;
    for (const auto& x : reader.take_unconfirmed(is_ending))
      receipts.push_back(hash_of_receipt(x.message.digest, x.has_arrived));
    if (!receipts.empty())
      expect(receipts);
  }

  /// Settles and removes the expected events, and returns their number.
  /// Two messages can be identical, so each stored hash drops only one event.
  size_t drop_from(source_payload& payload, int64_t now_ms) {
    expiry_ms_ = expiry_ms_.value_or(now_ms + timeout_ms);
    if (expiry_ms_ < now_ms)
      position_.forget_all();
    return std::erase_if(payload.events, [&](const source_event& event) {
      if (event.is_new)
        return false;
      auto hash = hash_of_event(event);
      // Versions up to 0.3.0 remembered only ids.
      auto has_arrived
        = position_.forget_one(hash) || position_.forget_one(hash_of_id(event));
      if (!has_arrived
          && !position_.forget_one(
            hash_of_receipt(hash, /*has_arrived=*/false)))
        return false;
      payload.settle(hash, event.ticket, has_arrived);
      return true;
    });
  }

private:
  source_position& position_;
  std::optional<int64_t> expiry_ms_;
};

} // namespace eventd::actors
