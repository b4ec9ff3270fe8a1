// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/kind/kind.hpp"
#include "storage/model/event.hpp"

/// The kind EventType of `eventing.knative.dev`. An EventType only describes
/// events; eventd never checks events against it. Pure; never blocks.
namespace eventd::actors {

extern const resource_kind event_type_kind;

/// Publishers choose these texts, and every node keeps all objects in memory.
/// A longer type gets no EventType; a longer source or schema is left out.
inline constexpr size_t event_type_text_max = 1'024;

/// Returns the name of the EventType that eventd creates when a Broker sees
/// this type.
std::string event_type_name(std::string_view broker, std::string_view type);

/// Returns the manifest of that EventType, given the first event of the type.
json::object event_type_of(const json::object& broker, const event_view& event);

} // namespace eventd::actors
