// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/kind/kind.hpp"

/// Finds what an object has that is stored, but has no effect. Pure; never
/// blocks.
namespace eventd::actors {

/// Returns the warnings for whoever writes an admitted object. They come from:
/// - the `warn` of its kind;
/// - each field that is set and not empty, if its description in the schema
///   begins with "Stored, but has no effect" or "Accepted, but has no effect";
/// - annotations and labels that only Knative's own controllers read;
/// - filters that mix AND and OR without brackets.
std::vector<std::string> warnings_of(const resource_kind& kind,
                                     const json::object& document);

/// Each warning becomes a header, so this bounds their number and length.
std::vector<std::string> bounded_warnings(std::vector<std::string> all);

/// Whether the value is null, or an empty object, list or text.
bool says_nothing(const json::value& x);

} // namespace eventd::actors
