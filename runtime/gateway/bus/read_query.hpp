// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/filter/filter.hpp"
#include "storage/model/error.hpp"
#include "storage/model/units.hpp"

namespace eventd::runtime {

struct query_parameter {
  std::string name;
  std::string value;
};

/// The parameters of a query, decoded. A plus is a space only in `filter`.
/// @errors `ec::invalid_request`: a bad escape, or a name that is given twice
result<std::vector<query_parameter>> split_query(std::string_view query);

/// Standard libraries write a space as a plus, but other callers mean a plus.
/// So a route that finds nothing by an id tries this query next. Returns none
/// if it has no plus that could be a space.
std::optional<std::string> with_plus_as_space(std::string_view query);

failure unknown_parameter(const query_parameter& param);

/// @errors `ec::invalid_request`
result<uint64_t> number_in(const query_parameter& param);

/// A position in a channel's log, as a user names it.
struct position {
  enum class kind : uint8_t { earliest, latest, offset, time };
  kind what = kind::earliest;
  uint64_t value = 0; ///< Offset, or ms since 1970.

  friend bool operator==(const position&, const position&) = default;
};

/// "earliest", "latest", an offset ("42") or a time since 1970 as `parse_time`
/// reads it.
/// @errors `ec::invalid_request`; the detail quotes the text and says what to
///   write
result<position> parse_position(std::string_view text);

/// Reads a time, or a duration before `now_ms`: "1h", "-1h" or "1h ago". The
/// result is always a time.
/// @errors `ec::invalid_request`, also for a number without a unit
result<position> parse_since(std::string_view text, int64_t now_ms);

/// Returns a text that every version of eventd can parse. Times are RFC 3339.
std::string to_string(const position& at);

/// Returns the error for an offset beyond the end of the log. If the offset may
/// be a date or a Unix time, the error also says how to write a time.
failure beyond_the_end(log_offset at, log_offset end);

/// A read may end beyond the log. But this refuses an end far beyond it that
/// looks like a date or a Unix time, because that would select all events.
result<void> check_end(log_offset to, log_offset end);

/// The parameters of `GET …/channels/{name}/events`.
struct read_query {
  position from;
  std::optional<position> to;    ///< Exclusive. None: to the end.
  std::optional<uint32_t> limit; ///< 1 to `limits::read_events_max`.
  int64_t wait_ms = 0;           ///< 0 to `limits::wait_ms_max`.
  std::optional<uint64_t> epoch; ///< The epoch that an offset belongs to.
  actors::event_filter filter = {};
  std::optional<uint32_t> partition = {};
  std::string filter_warning = {};
  /// Begins with the last so many matches. 1 to `limits::read_events_max`.
  std::optional<uint32_t> last = {};
  bool has_from = false; ///< The query names `from`.
};

/// Returns what is probably a mistake in a filter, or else "".
std::string warning_about_filter(std::string_view typed);

/// Parses "from=42&limit=10&wait=5". Pure.
/// @errors `ec::invalid_request` for an unknown or repeated parameter and for
///   a value out of range; `field` names the parameter.
result<read_query> parse_read_query(std::string_view query);

/// The parameters of a subscription's seek.
struct seek_query {
  position to;
  std::optional<uint32_t> partition; ///< None: all of them.
};

/// @errors `ec::invalid_request`
result<seek_query> parse_seek_query(std::string_view query);

/// The position at which a reader resumes: after the last event that it has.
struct event_id {
  uint64_t epoch = 0;
  uint64_t next = 0; ///< Offset of the first event that it lacks.
};

/// Parses the id of a server-sent event, as `Last-Event-ID` brings it back:
/// "3:41" is epoch 3 with 42 as the next offset. For "3:-1", the next is 0.
std::optional<event_id> parse_event_id(std::string_view text);

} // namespace eventd::runtime
