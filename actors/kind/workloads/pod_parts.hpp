// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/workloads/program_spec.hpp"

/// The parts of `read_program` that have files of their own. Pure.
namespace eventd::actors {

/// Sets the `probes`. One that cannot work gets a warning and no refusal,
/// because earlier releases started such a template.
/// @pre the image, command and ports have been read
void read_probes(strict_reader& container, program_spec& made);

/// Reads an amount of bytes, such as 256Mi. Returns 0 if it is not set.
uint64_t read_byte_size(strict_reader& from, std::string_view key);

/// Reads a `fieldRef` of the downward API into a variable.
void read_field_ref(strict_reader from, const json::object& workload,
                    strict_reader& pod, program_variable& made,
                    std::vector<std::string>& warnings);

/// Returns the value of a `resourceFieldRef`.
std::string read_resource_ref(strict_reader from, strict_reader& container);

} // namespace eventd::actors
