// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

namespace eventd::examples {

/// PageSource: sends an event when a web page has changed.
extern const actors::resource_kind page_source_kind;

} // namespace eventd::examples
