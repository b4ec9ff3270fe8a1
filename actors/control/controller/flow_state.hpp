// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/kind/flows/flow.hpp"
#include "actors/kind/status.hpp"
#include "actors/objects/store/edit.hpp"
#include "actors/objects/store/object_table.hpp"

/// Compares the parts that a flow needs with those that exist. Pure.
namespace eventd::actors {

enum class part_phase : uint8_t {
  due,     ///< It is missing, or differs from what the flow needs.
  leaving, ///< It can be created again when it is gone.
  taken,   ///< Somebody else's object has its name.
  done,
};

struct part_state {
  part_phase phase = part_phase::due;
  condition ready;
};

part_state state_of_part(const object_table& table, const json::object& flow,
                         const flow_part& part);

/// Creates the part, or makes `current` what the flow needs.
/// @errors `ec::conflict` if the flow does not own `current`; those of `plan`
result<edit> plan_part(const json::object& flow, const flow_part& part,
                       const stored_document& current, std::string_view uid,
                       int64_t now_ms);

/// Returns the keys of the parts whose steps or branches were removed.
std::vector<std::string> spare_parts(const object_table& table,
                                     const resource_kind& kind,
                                     const json::object& flow);

/// @param problem why a part could not be written, or empty
/// @param further one more condition that `Ready` depends on
json::object flow_status(const status_frame& in, const object_table& table,
                         const json::object& flow, const std::string& problem,
                         const std::optional<condition>& further = {});

} // namespace eventd::actors
