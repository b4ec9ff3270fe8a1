// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// Sources that send an event on a schedule.
namespace eventd::actors {

extern const resource_kind ping_source_kind;
extern const resource_kind cron_job_source_kind; ///< Its predecessor of 2019.

} // namespace eventd::actors
