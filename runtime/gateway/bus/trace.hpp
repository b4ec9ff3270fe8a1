// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "runtime/gateway/bus/bus.hpp"

namespace eventd::runtime {

/// Names an event: by its id and an optional source, or else by its offset.
struct trace_query {
  std::string id;
  std::string source;
  std::optional<uint64_t> offset;
  std::optional<uint32_t> partition;
};

/// The client that has asked for a trace, and what it may see.
struct trace_reader {
  std::function<bool()> has_left;
  std::function<bool(const std::string& log)> may_read;
  std::function<bool(const actors::stored_object&)> may_get;
};

/// Returns where one event has gone, as JSON. Nothing is recorded for this: it
/// is computed from the log, and from what each SUBSCRIPTION knows.
/// @errors `ec::overloaded`; those of `event_search`
task<result<std::string>> trace_event(bus& on, std::string channel,
                                      trace_query query, trace_reader reader);

} // namespace eventd::runtime
