// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "actors/object/document.hpp"
#include "actors/source/ping/tick_plan.hpp"

namespace eventd::actors {

/// The largest data of an event that a source sends on a schedule. Unit: bytes.
inline constexpr size_t tick_data_max = size_t{512} << 10;

/// What both kinds have in common: uid, schedule and zone, and the source of
/// the events. Refuses what is wrong.
tick_spec read_ticks(const json::object& document, strict_reader& spec,
                     std::string_view plural);

/// Refuses data that is too large.
void check_data_size(strict_reader& spec, std::string_view key,
                     std::string_view data);

/// The answer of a `plan_reader`, and of `admit`.
result<std::shared_ptr<const source_plan>>
plan_of(const result<tick_spec>& spec);
result<void> admit_ticks(const result<tick_spec>& spec,
                         const json::object& given,
                         const json::object* current);

} // namespace eventd::actors
