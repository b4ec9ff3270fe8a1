// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/value.hpp>

namespace eventd::actors {

/// Applies a JSON Merge Patch (RFC 7396) to `target`. Objects are merged, null
/// removes a member, and everything else is replaced. The patch {"a": null,
/// "b": {"c": 1}} turns {"a": 3, "b": {"d": 2}} into {"b": {"c": 1, "d": 2}}.
void apply_merge_patch(boost::json::value& target,
                       const boost::json::value& patch);

} // namespace eventd::actors
