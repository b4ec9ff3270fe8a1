// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/cluster/member_versions.hpp"
#include "actors/kind/kind.hpp"

namespace eventd::actors {

/// Refuses or removes the fields of an object that an older member of the
/// cluster would lose.
/// @errors those of `member_versions::all_speak`
result<void> fit_members(const member_versions& members,
                         const resource_kind& kind, json::object& document);

} // namespace eventd::actors
