// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"
#include "storage/model/words.hpp"
#include "tools/client/http_client.hpp"
#include "tools/replay/event_source.hpp"
#include "tools/replay/options.hpp"

namespace eventd::replay {

/// What a replay has done so far.
struct counters {
  uint64_t events = 0;   ///< Delivered.
  uint64_t bytes = 0;    ///< Of JSON text, delivered.
  uint64_t failures = 0; ///< Events refused, or given up after the last retry.
  uint64_t duplicates = 0; ///< Events that a channel had already, and dropped.

  /// Counts the events of a request that was answered with 2xx.
  void add_accepted(const tools::http_answer& answer, uint64_t n_events,
                    uint64_t n_bytes) {
    auto dropped = std::min(
      n_events, parse_number(answer.header("Eventd-Duplicates")).value_or(0));
    duplicates += dropped;
    events += n_events - dropped;
    // The answer does not say which were dropped.
    bytes += n_bytes * (n_events - dropped) / n_events;
  }

  friend bool operator==(const counters&, const counters&) = default;
};

/// Takes the events of a replay: a file, a URL, or another channel.
/// Threads: one at a time.
class event_target {
public:
  virtual ~event_target() = default;

  /// Begins a run of events, and forgets the `missing` ones before it.
  /// The events of a retry have failed before, so their failures do not show
  /// that the target is broken.
  virtual void begin_pass(bool /*is_retry*/) {}

  /// Takes one event, and may deliver it later. Blocks while there is no room.
  /// @errors those that stop the replay. The event is then not taken.
  virtual result<void> take(const stored_event& event) = 0;

  /// After it, each event that was taken is safe at the target, or `missing`.
  virtual result<void> sync() { return {}; }

  /// Waits until each event that was taken is delivered or given up.
  virtual result<void> finish() { return sync(); }

  /// Returns the first event that is neither delivered nor given up.
  virtual std::optional<uint64_t> first_open() const { return std::nullopt; }

  /// Forgets the events from `first_open` on, if none of them has arrived and
  /// the target cannot take them. Returns whether it has.
  virtual bool drop_open() { return false; }

  /// Returns the events of this pass that are on their way, and with --resume
  /// also those that were given up.
  virtual std::vector<event_place> missing() const { return {}; }

  /// Bytes in the output file, for the resume token; 0 where there is none.
  virtual uint64_t output_bytes() const { return 0; }

  virtual counters done() const = 0;
};

/// `take` and `finish` call this ten times a second while they wait. Its error
/// stops the target.
using wait_hook = std::function<result<void>()>;

/// Opens what the options name. With `output_bytes` an output file is cut to
/// this length and appended to; without, it is begun anew.
/// @errors `ec::io_error`, `ec::not_found` with the path.
result<std::unique_ptr<event_target>>
make_target(const options& to, const counters& so_far,
            std::optional<uint64_t> output_bytes, wait_hook on_wait);

result<std::unique_ptr<event_target>>
make_file_target(const std::string& path, const counters& so_far,
                 std::optional<uint64_t> output_bytes);

/// Posts to the `sink` or the channel `into`. It stops with `ec::handler_error`
/// if a sink refuses the caller.
std::unique_ptr<event_target>
make_http_target(const options& to, const counters& so_far, wait_hook on_wait);

} // namespace eventd::replay
