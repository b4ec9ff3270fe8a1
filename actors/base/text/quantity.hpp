// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Amounts as Kubernetes writes them: "10", "1.5Gi", "500M", "1e3". Pure.
namespace eventd::actors {

/// Returns the amount, rounded up, and at most `INT64_MAX`. Returns nothing if
/// the text is no quantity, or a negative one.
std::optional<uint64_t> parse_quantity(std::string_view text);

/// Writes bytes so that people can read them: "1500", "2Ki", "1025Mi". It
/// rounds up to whole Ki from 1Mi on, and to whole Mi from 1Gi on.
std::string quantity_of(uint64_t bytes);

} // namespace eventd::actors
