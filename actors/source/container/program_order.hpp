// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "actors/host/program_requests.hpp"
#include "actors/source/container/program_spec.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

using variable_map = std::map<std::string, std::string, std::less<>>;

/// Returns the request with which HOST runs the program. Looks up Secrets and
/// ConfigMaps.
/// @errors `ec::invalid_resource`; the field is the reason of a condition
result<run_program> make_program(const program_spec& x,
                                 const source_context& in);

/// Replaces $(NAME) with the variable of that name, as Kubernetes does. Unknown
/// names stay, and $$(NAME) becomes $(NAME).
std::string with_variables(std::string_view text, const variable_map& known);

} // namespace eventd::actors
