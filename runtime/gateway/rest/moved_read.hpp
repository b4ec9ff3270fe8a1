// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/event_text.hpp"

/// The rules for reads of a channel that has moved into an engine. A read
/// covers either the sealed log or one partition, so the gateway refuses those
/// whose reader would take that part for the whole channel.
namespace eventd::runtime {

/// @param knows_seal the reader has sent `Prefer: sealed`
result<void> check_reader_of(const found_log& log, const read_query& query,
                             read_format format, bool knows_seal);

/// Returns whether this looks like the first page request of a client before
/// 0.14, which knows nothing of sealed logs.
bool is_read_of_old_client(const read_query& query, read_format format);

/// Fails if the channel has a sealed log with events at or after `from`.
/// @param why what the reader is told then
task<result<void>> check_nothing_sealed(bus& via, std::string channel,
                                        position from, failure why);

/// A CHANNEL that ends a wait at its seal does not know the partitions, so this
/// adds their number. It returns any other failure unchanged.
task<failure> explain_seal(bus& via, std::string channel, failure why);

} // namespace eventd::runtime
