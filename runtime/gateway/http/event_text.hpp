// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/gateway/bus/read_account.hpp"
#include "storage/model/event.hpp"

namespace eventd::runtime {

/// How a read is answered.
enum class read_format : uint8_t {
  batch,  ///< application/cloudevents-batch+json: one JSON array.
  ndjson, ///< application/x-ndjson: one event a line.
  sse,    ///< text/event-stream.
};

std::string_view media_type(read_format x);

/// The form that an `Accept` field asks for: the first it names of ours, by
/// its `q`; `*/*` and an absent field mean batch. (RFC 9110 12.5.1)
/// @errors `ec::invalid_request`: it wants none of ours; the status is 406.
result<read_format> negotiate_read(std::string_view accept);

/// Whether a `Prefer` field names this preference (RFC 7240).
bool prefers(std::string_view field, std::string_view preference);

/// Appends the events of a batch as text: for `batch` with commas between and
/// before, if `out` does not end with the opening bracket; for `sse` with ids
/// "epoch:offset". Each event carries the extensions of `event_json`. Pure.
/// @param is_exact as in `event_json`
void append_events(std::string& out, read_format format,
                   const event_batch& events, incarnation epoch,
                   std::optional<uint32_t> partition = {},
                   bool is_exact = false);

/// Returns the id of the event before `next`, "epoch:-1" where there is none.
std::string id_before(incarnation epoch, log_offset next);

/// Appends the id of a stream's begin, before its first event: whoever loses
/// the connection until then goes on from there.
/// @param as_event with an event `start` without data, which the npm package
///   `eventsource` needs to take an id, and pages see only if they ask for it
void append_start(std::string& out, std::string_view id, bool as_event);

/// Appends one server-sent event with JSON as its data. `name` may be empty.
void append_sse(std::string& out, std::string_view id, std::string_view name,
                std::string_view json);

/// Adds the headers for what a read knows before its first event.
void add_range_notes(std::string& out, const read_account& account,
                     const std::string& filter_warning);

/// Adds the headers or trailers for erased events and filter errors.
void add_omissions(std::string& out, const read_account& account);

/// Appends the event `progress`, if there are erased events or filter errors.
void append_omissions(std::string& out, std::string_view id,
                          const search_progress& progress);

/// Appends what tells an EventSource how long to wait until it connects again.
void append_retry(std::string& out, unsigned wait_s);

/// Appends a comment that keeps an idle stream open.
void append_heartbeat(std::string& out);

/// Appends the event that ends a stream for a reason: `event: error`.
void append_stream_error(std::string& out, const failure& why, unsigned status);

} // namespace eventd::runtime
