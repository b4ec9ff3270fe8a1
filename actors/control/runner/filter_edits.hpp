// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <vector>

#include "actors/control/runner/core.hpp"
#include "actors/control/runner/term_task.hpp"
#include "actors/objects/store/edit.hpp"

/// A changed filter applies only to later events. The edit stores the old one
/// in the object's status, with the ends that the logs had. So it holds whether
/// or not the SUBSCRIPTION runs at that moment.
namespace eventd::actors {

/// Records the old filter in `planned`, if the edit changes it while events are
/// pending, and warns about them.
/// @errors `ec::not_ready` if a log does not answer; `ec::conflict` if too many
///   filters still have pending events
term_task<> keep_earlier_filter(const controller_core& core,
                                const resource_kind& kind, json::object current,
                                edit& planned);

/// @param log the index of the log in `log_part::partitions`
std::vector<earlier_filter> earlier_filters_in(const json::object& document,
                                               size_t log);

/// Copies the record from the old status into a new one.
void carry_earlier_filters(const json::object& old_status,
                           json::object& status);

} // namespace eventd::actors
