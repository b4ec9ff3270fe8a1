// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "actors/base/object/document.hpp"

/// The parts of a Parallel's branch have a number in their names. A branch
/// keeps its number, and so its backlog, when it moves in the list. Pure.
namespace eventd::actors {

/// The list in `status.eventd`. Without it, the numbers are the positions.
inline constexpr std::string_view branch_numbers_key = "branchNumbers";

/// Returns one number for each branch.
std::vector<uint64_t> branch_numbers_of(const json::object& parallel);

/// Stores in `next` which branches of `old` its own branches continue.
void carry_branch_numbers(const json::object& old, json::object& next);

} // namespace eventd::actors
