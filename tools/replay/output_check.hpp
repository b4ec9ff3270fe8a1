// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>

#include "tools/replay/resume_token.hpp"

namespace eventd::replay {

/// Returns a checksum of the 64 KiB that end at `bytes` in the file of
/// --output, or none if that is not a regular file that can be read.
std::optional<uint64_t> output_checksum(const raw_options& typed,
                                        uint64_t bytes);

/// Whether the file of --output still ends its first `output_bytes` with what
/// the earlier runs wrote.
/// @errors `ec::io_error`, with what is wrong and how to start over.
result<void> check_output(const resume_token& token, const raw_options& typed);

} // namespace eventd::replay
