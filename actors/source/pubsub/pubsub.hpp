// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// GcpPubSubSource turns the messages of Google Cloud Pub/Sub into events.
namespace eventd::actors {

extern const resource_kind pubsub_source_kind;

} // namespace eventd::actors
