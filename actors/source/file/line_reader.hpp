// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string_view>

#include "actors/source/file/file_spec.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

inline constexpr std::string_view line_event_type = "dev.eventd.file.line";

/// How many bytes of a log are read at a time. This exceeds the longest line.
inline constexpr size_t log_piece_bytes = size_t{1} << 20;

/// Returns a reader that sends each line of the files in a folder. Pure.
std::unique_ptr<source_reader>
make_line_reader(std::shared_ptr<const file_spec> spec,
                 const source_marks& marks);

} // namespace eventd::actors
