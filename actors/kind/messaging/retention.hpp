// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/base/object/stored_object.hpp"
#include "actors/base/protocol/channel_settings.hpp"
#include "actors/kind/kind.hpp"

/// How long a log or a flow keeps its events, and what protects them. Pure.
namespace eventd::actors {

inline constexpr std::string_view protect_key = "eventd.dev/protect";

bool is_protected(const json::object& document);
bool is_protected(const stored_object& object);

/// Returns the `ec::forbidden` that says how to lift the protection.
/// @param refused "it cannot be deleted"
failure refusal_by_protection(const stored_object& object,
                              std::string_view refused);

/// Returns a text such as "Channel 'shop/orders'".
std::string title_of(const stored_object& object);

/// The limits of a log, with the defaults of its kind. Zero means: no limit.
struct retention_limits {
  uint64_t age_ms = 0;
  uint64_t bytes = 0;
  uint64_t events = 0;
  copy_policy copies = copy_policy::retained;
  bool waits = false; ///< The age is the default one.

  /// Whether this age removes events for which that of `other` would wait.
  bool is_stricter_than(const retention_limits& other) const {
    return other.waits && !waits && age_ms != 0;
  }

  /// Whether any of these limits keeps less than that of `other`.
  bool is_shorter_than(const retention_limits& other) const;
};

/// @pre `kind.has_log()`
retention_limits retention_of(const resource_kind& kind,
                              const json::object& document);

/// Whether an annotation or the spec sets the age of its retention.
bool names_an_age(const json::object& document);

/// Returns the annotations of `old` that `given` omits, and without which the
/// log would keep less. The two may be of different kinds.
json::object omitted_limits(const resource_kind& old_kind,
                            const json::object& old, const resource_kind& kind,
                            const json::object& given);

/// The same for two versions of one object, and also its protection.
json::object omitted_safeguards(const resource_kind& kind,
                                const json::object& old,
                                const json::object& given);

/// Adds these annotations to the object, or replaces them.
void set_annotations(json::object& document, const json::object& annotations);

/// Whether versions before `feature::safe_edits` cannot read its annotations.
bool has_newer_retention_form(const json::object& document);

/// Adds the limits to `status.eventd`, unless it has some already.
void show_retention(json::object& document, const retention_limits& limits);

/// The same with the object's own limits. An engine may have other defaults, so
/// there it shows only a retention that the object names.
void show_retention(const resource_kind& kind, json::object& document);

} // namespace eventd::actors
