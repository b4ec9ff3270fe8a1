// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

namespace eventd::actors {

/// Returns 32 hex digits that nobody can guess. Threads: any.
std::string new_token();

} // namespace eventd::actors
