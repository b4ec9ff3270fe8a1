// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "actors/base/object/document.hpp"

/// The parts of a step or branch have a number in their names. It keeps its
/// number, and so its backlog, when it moves in the list. Pure.
namespace eventd::actors {

/// The lists in `status.eventd`. Without one, the numbers are the positions.
inline constexpr std::string_view branch_numbers_key = "branchNumbers";
inline constexpr std::string_view step_numbers_key = "stepNumbers";

/// Returns one number for each step of a Sequence or branch of a Parallel.
std::vector<uint64_t> part_numbers_of(const json::object& flow);

/// Stores in `next` which parts of `old` it keeps.
///
/// The first step of a Sequence always has the number 0, because that Channel
/// is the Sequence's address. A step that changes places with another gets new
/// parts, because the events in its old ones would skip or repeat that step.
/// @param exists whether the parts with this number are still there
/// @errors `ec::conflict` if too few numbers are free
result<void> carry_part_numbers(const json::object& old, json::object& next,
                                const std::function<bool(uint64_t)>& exists);

/// Whether the parts with the number 0 of a Sequence go to another step.
bool replaces_first_step(const json::object& old, const json::object& next);

} // namespace eventd::actors
