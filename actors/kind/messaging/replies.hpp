// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/base/object/document.hpp"

/// Decides whether a subscriber's answer can be an event. A partner outside
/// must not publish into a Broker just by answering its Trigger. Pure.
namespace eventd::actors {

inline constexpr std::string_view accept_replies_key
  = "eventd.dev/accept-replies";

/// The server puts this on each Trigger that gets the profile `webhook`. One
/// that 0.13 has stored lacks it, and keeps its replies. It is not under
/// `eventd.dev/`, because 0.13 refuses unknown annotations there.
inline constexpr std::string_view replies_mark_key
  = "internal.eventd.dev/ignores-replies";

/// Whether this Subscription or Trigger drops replies that it has a target for.
bool ignores_replies(const json::object& document);

/// Sets or removes the mark of a Trigger that is about to be stored.
/// @param old the stored Trigger, or null
void mark_replies(const json::object* old, json::object& trigger);

/// Returns a warning if the Trigger accepts a partner's replies only because it
/// is old, or else an empty text.
std::string warning_about_replies(const json::object& trigger);

/// Adds `status.eventd.replies`, if that is not as the kind usually has it.
void show_replies(json::object& document);

} // namespace eventd::actors
