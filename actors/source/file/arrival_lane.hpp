// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string_view>

#include "actors/source/file/file_spec.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

inline constexpr std::string_view arrival_event_type
  = "dev.eventd.file.arrived";

/// The largest file whose content is sent with its event, because other servers
/// take no larger events either. The event of a larger one has no data.
inline constexpr uint64_t file_content_max = uint64_t{1} << 20;

/// Sends an event for each file that is complete in a folder. Pure.
std::unique_ptr<source_lane>
make_arrival_lane(std::shared_ptr<const file_spec> spec,
                  const source_marks& marks);

} // namespace eventd::actors
