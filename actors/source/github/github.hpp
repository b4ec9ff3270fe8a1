// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// GitHubSource: what happens at GitHub, as events.
namespace eventd::actors {

extern const resource_kind github_source_kind;
extern const resource_kind old_github_source_kind; ///< As in 2019.

} // namespace eventd::actors
