// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

namespace eventd::actors {

/// FileSource sends events for the files in a folder, or for their lines.
extern const resource_kind file_source_kind;

} // namespace eventd::actors
