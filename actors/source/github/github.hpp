// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// GitHubSource turns the calls of a GitHub webhook into events.
namespace eventd::actors {

extern const resource_kind github_source_kind;
extern const resource_kind old_github_source_kind; ///< The kind of 2019.

} // namespace eventd::actors
