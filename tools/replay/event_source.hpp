// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/gateway/bus/read_account.hpp"
#include "storage/model/error.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/event_text.hpp"
#include "tools/client/repeat_marker.hpp"
#include "tools/replay/options.hpp"

namespace eventd::replay {

/// The offsets that a read covers.
struct source_span {
  std::string epoch = {};
  uint64_t first = 0;
  uint64_t end = 0;
  runtime::read_account account = {}; ///< Without filter errors.
};

/// The events that match the filter, from a server or from its files.
class event_source {
public:
  virtual ~event_source() = default;

  /// Ends the read before, and begins one with the `from`, `to`, `epoch` and
  /// `partition` of the range.
  virtual result<source_span> open(const tools::event_range& range) = 0;

  /// Next events as NDJSON, whole lines, each with `eventdoffset` and
  /// `eventdtime`; empty is the end. With a filter, some lines are a
  /// `search_progress`. The view holds until the next call.
  virtual result<std::string_view> next_page() = 0;

  /// False for a server before 0.13, which does not tell what it leaves out.
  virtual bool is_exact() const { return true; }

  /// Sentences about damage, and what it has to skip.
  virtual std::vector<std::string> losses() const { return {}; }

  /// Returns the engine that has later events, if it reads only a sealed log.
  virtual std::string moved_to() const { return {}; }

  /// Ends the read, and counts the events that wait for their time. Returns 0
  /// if it cannot tell.
  virtual uint64_t count_scheduled() { return 0; }
};

/// Reads over HTTP; a broken connection is opened again where it broke.
/// @param resumes whether an earlier run has fixed the range
std::unique_ptr<event_source> make_online_source(const options& from,
                                                 bool resumes);

/// Reads the data directory of a stopped node, read-only.
/// @errors `ec::data_dir_in_use`: the node runs.
result<std::unique_ptr<event_source>> make_offline_source(const options& from);

/// A partition, `tools::sealed_log`, or 0 if there is no choice; and an offset.
using event_place = std::pair<int64_t, uint64_t>;

struct stored_event {
  std::string_view json; ///< Without the server's marks.
  uint64_t offset = 0;
  std::string_view time; ///< When it was stored, in RFC 3339.
  /// Its `traceparent`, and after a space its `tracestate`.
  std::string_view trace = {};
  // The runner adds these for its target.
  std::string_view epoch = {};
  std::optional<int64_t> partition = {}; ///< Of a channel in an engine.
  int64_t log = 0;                       ///< As in `event_place`.
};

struct event_visitor {
  std::function<result<void>(const stored_event&)> on_event;
  std::function<result<void>(const runtime::search_progress&)> on_progress = {};
  tools::repeat_marker* repeats = nullptr;
  bool keeps_time = false; ///< As in `tools::copy_options`.
};

/// Visits one event or progress line.
/// @param buffer holds the event during the visit
result<void> visit_line(std::string_view line, bool is_exact,
                        std::string& buffer, const event_visitor& visitor);

/// Visits each line of the open read, until an error or a signal.
result<void> for_each_event(event_source& source, const event_visitor& visitor);

/// Opens the range, or only its `last` events. It finds those by reading
/// backwards, so the rest of a long log costs nothing.
/// @errors also `ec::offset_out_of_range` if `to` seems to be a time in digits
result<source_span> open_selection(event_source& source,
                                   tools::event_range range,
                                   std::optional<int64_t> last);

} // namespace eventd::replay
