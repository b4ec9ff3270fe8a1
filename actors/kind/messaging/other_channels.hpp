// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The channels of `messaging.knative.dev` whose kind names a backend.
namespace eventd::actors {

/// The name is Knative's. eventd stores its events just like those of a
/// Channel, and just as durably.
extern const resource_kind in_memory_channel_kind;

/// These have no log until their engine is configured.
extern const resource_kind kafka_channel_kind;
extern const resource_kind nats_jet_stream_channel_kind;

} // namespace eventd::actors
