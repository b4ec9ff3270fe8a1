// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

#include "actors/control/runner/core.hpp"

/// Says whether an engine can keep a dedup window that somebody relies on.
namespace eventd::actors {

/// Returns why the engine may store a duplicate that comes within `wanted_ms`,
/// and what to change if anything helps. Returns an empty text if it cannot.
/// @param log an object whose status names the engine
std::string why_window_is_cut(engine_kind engine, const resource_kind& kind,
                              const json::object& log, int64_t wanted_ms);

/// Returns a warning if the source's senders retry, and its sink is in an
/// engine that may store their retries again. Otherwise returns an empty text.
std::string warning_of_retries(const object_table& table,
                               const resource_kind& kind,
                               const json::object& source);

} // namespace eventd::actors
