// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

/// Nodes before 0.13.0 recognise these errors by their text, so the words must
/// stay. Newer nodes send a reason, and LINK derives one for what older nodes
/// send. No other code compares them.
namespace eventd::actors {

// `delivery_outcome::error` begins with these.
inline constexpr std::string_view loop_error = "a loop was ended: ";
inline constexpr std::string_view transform_error = "EventTransform ";
inline constexpr std::string_view redirect_error = "it redirects to ";

/// `inquiry_answer::detail` ends with this.
inline constexpr std::string_view duplicate_text
  = "the next channel has dropped a duplicate: it already had the result of "
    "this event, or of one with the same source and id";

} // namespace eventd::actors
