// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

#include "actors/protocol/messages.hpp"

/// What released nodes send and expect in place of named fields. Only
/// translation.cpp calls these, and their bytes must never change. Pure.
namespace eventd::actors {

/// The first version of the protocol between nodes whose messages have tails.
inline constexpr uint32_t tails_protocol = 5;

/// Moves the later fields to where a node of this version looks for them.
void for_older_node(subscription_status& x, uint32_t version);
void for_older_node(delivery_request& x, uint32_t version);
void for_older_node(delivery_outcome& x, uint32_t version);

void from_older_node(subscription_status& x);
void from_older_node(delivery_request& x);
void from_older_node(delivery_outcome& x);

} // namespace eventd::actors
