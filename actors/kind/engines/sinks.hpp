// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The kinds that pass events on to an engine. Each is a log that cannot be
/// read.
namespace eventd::actors {

extern const resource_kind kafka_sink_kind;
extern const resource_kind rabbitmq_sink_kind;

} // namespace eventd::actors
