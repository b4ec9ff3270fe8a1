// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "actors/base/tracing/span.hpp"
#include "runtime/base/config/proxy_config.hpp"

namespace eventd::runtime::otlp {

/// Exports the spans of this process, if the environment names an endpoint, and
/// returns null otherwise. The spans wait in one bounded queue, and a thread of
/// its own sends them. So a collector that is slow or down delays no event.
///
/// Destroy the result after all threads that make spans have ended. That sends
/// the rest, and blocks for 2 s at most.
std::unique_ptr<actors::span_sink> start_export(uint64_t node_id,
                                                const proxy_config& proxy);

} // namespace eventd::runtime::otlp
