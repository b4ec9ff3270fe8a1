// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/extensions/workload/launch.hpp"

namespace eventd::actors {

/// More `imagePullSecrets` are not tried.
inline constexpr size_t pull_logins_max = 8;

/// Gives a container its ServiceAccount and its logins for registries.
///
/// The status of a channel may have a URL on loopback, where a container would
/// reach only itself. In its variables, arguments and text files, such a URL
/// becomes the channel's cluster name. Pure.
void add_container_access(run_program& launch, const program_spec& spec,
                          const launch_context& in);

} // namespace eventd::actors
