// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "actors/source/outside_program.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Runs a program as long as the source exists. It sends its events itself, so
/// there are no marks. A program that ends is started again by SOURCE.
std::shared_ptr<const source_plan> plan_program(run_program what);

} // namespace eventd::actors
