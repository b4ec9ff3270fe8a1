// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "actors/host/program_requests.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Returns a plan that runs a program as long as the source exists. The program
/// sends its events itself, so there are no marks. If it ends, SOURCE starts it
/// again.
std::shared_ptr<const source_plan> plan_program(run_program what);

} // namespace eventd::actors
