// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/event.hpp"

namespace eventd::actors {

/// Sets `key` to the bytes that an event shares only with its duplicates.
void write_dedup_key(std::string& key, const event_view& event);

using sip_words = std::array<uint64_t, 2>;

/// Returns the 128 bits of SipHash-1-3.
sip_words sip_hash(const sip_words& secret, std::string_view bytes);

/// Stands for the dedup key of an event. It is hashed with a secret that no
/// publisher knows, so nobody can choose two keys with one fingerprint. By
/// chance, one in 2^72 events matches another in a window of ten million.
struct fingerprint {
  uint32_t high = 0;
  uint32_t middle = 0;
  uint32_t low = 0;

  bool operator==(const fingerprint&) const = default;
};

/// Returns the secret for fingerprints that are never stored. Threads: any.
const sip_words& process_secret();

fingerprint fingerprint_of(const event_view& event,
                           const sip_words& secret = process_secret());

/// Returns the fingerprint that the event would have without its lineage.
fingerprint plain_fingerprint_of(const event_view& event,
                                 const sip_words& secret = process_secret());

/// Returns the keys that the two functions above hash. Most events have one.
std::vector<std::string> dedup_keys_of(const event_view& event);

fingerprint fingerprint_of(std::string_view key, const sip_words& secret);

} // namespace eventd::actors
