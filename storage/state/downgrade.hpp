// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

#include "storage/rocks/database.hpp"

namespace eventd::storage {

/// Removes the marks of data_features.hpp, if eventd 0.`minor` can read all
/// data. Blocks, and may read all logs.
/// @errors `ec::format_too_new`: that version would misread the data
result<void> prepare_downgrade(database& db, uint32_t minor);

} // namespace eventd::storage
