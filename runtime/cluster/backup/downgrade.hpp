// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Lets an older eventd open the directory of a stopped node, if it can read
/// all of the data. Blocks.
/// @param version such as "0.4.0"
/// @errors `ec::invalid_config`, and those of `database::open` and
///   `storage::prepare_downgrade`
result<void> prepare_downgrade(const std::string& data_dir,
                               const std::string& version);

} // namespace eventd::runtime
