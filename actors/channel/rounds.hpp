// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string_view>

namespace eventd::actors {

/// Counts how often eventd has put an event, or those that it is a reply to,
/// into a Broker. Publishers cannot set it, and subscribers do not see it.
inline constexpr std::string_view rounds_header = "eventd-rounds";

/// As in Knative, a Broker stores a published event and 254 replies in a row.
/// One more round is left for a dead letter.
inline constexpr uint32_t rounds_max = 255;

} // namespace eventd::actors
