// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "actors/object/document.hpp"
#include "actors/source/ping/tick_plan.hpp"

namespace eventd::actors {

/// The most bytes of data in an event that a source sends on a schedule.
inline constexpr size_t tick_data_max = size_t{512} << 10;

/// Reads what both kinds have in common: the uid, the schedule, the zone and
/// the source of the events. Reports wrong fields through `spec`.
tick_spec read_ticks(const json::object& document, strict_reader& spec,
                     std::string_view plural);

/// Refuses data that is larger than `tick_data_max`.
void check_data_size(strict_reader& spec, std::string_view key,
                     std::string_view data);

/// Returns the plan, or the error with the reason "InvalidSpec".
result<std::shared_ptr<const source_plan>>
plan_of(const result<tick_spec>& spec);

} // namespace eventd::actors
