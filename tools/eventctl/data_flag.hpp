// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "storage/model/error.hpp"

namespace eventd::eventctl {

/// Returns the bytes that `--data` names. Without a `content_type`, it refuses
/// a .json file that is not JSON, and warns of other data that only begins like
/// JSON. Blocks while it reads.
/// @errors as `tools::read_data`; `ec::invalid_config` with line and column
result<std::string> data_of(const std::string& flag,
                            const std::string& content_type);

} // namespace eventd::eventctl
