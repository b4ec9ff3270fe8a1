// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "storage/model/event.hpp"

namespace simdjson::dom {
class document;
} // namespace simdjson::dom

/// Parses the JSON data of events, with one cache for all filters of the
/// process. Threads: any.
namespace eventd::actors {

/// The default size of the cache. Typical JSON takes three times its own size
/// there, so Triggers may be about five full reads apart. Past it, the oldest
/// documents are evicted, and parsed again if a filter needs them.
inline constexpr size_t parsed_data_bytes_max = size_t{16} << 20;

/// Sets the size of the cache.
void limit_parsed_data(size_t bytes_max);

/// Counts a reader as a user of the cache while the result lives. The cache is
/// off and empty with fewer than two users, so a lone reader pays nothing.
std::shared_ptr<void> share_parsed_data();

/// Returns null if the data is not JSON. The document is valid while the result
/// lives, but only until this thread's next call. It must stay on this thread.
/// Blocking: while another thread parses the same event, or, for data above
/// half the size of the cache, holds such a document.
std::shared_ptr<const simdjson::dom::document>
parse_event_data(const event_view& event);

/// Returns how often this thread has run the parser.
uint64_t data_parses_of_thread();

} // namespace eventd::actors
