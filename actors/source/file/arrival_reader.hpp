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

/// The largest file whose content goes into its event. Other servers do not
/// accept larger events either. The event of a larger file has no data.
inline constexpr uint64_t file_content_max = uint64_t{1} << 20;

/// Returns a reader that sends an event for each complete file in a folder.
/// Pure.
std::unique_ptr<source_reader>
make_arrival_reader(std::shared_ptr<const file_spec> spec,
                    const source_marks& marks);

} // namespace eventd::actors
