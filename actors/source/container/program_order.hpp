// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "actors/source/container/program_spec.hpp"
#include "actors/source/outside_program.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// By name.
using variable_map = std::map<std::string, std::string, std::less<>>;

/// What OUTSIDE is to run. Looks up Secrets and ConfigMaps.
/// @errors `ec::invalid_resource`; the field is the reason of a condition
result<run_program> make_program(const program_spec& x,
                                 const source_context& in);

/// Replaces $(NAME) by the variable of that name, as Kubernetes does: what is
/// not known stays, and $$(NAME) becomes $(NAME).
std::string with_variables(std::string_view text, const variable_map& known);

} // namespace eventd::actors
