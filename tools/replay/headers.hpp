// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "tools/client/http_client.hpp"

namespace eventd::replay {

/// Reads the values of --header: "NAME: VALUE", or @FILE with one in each line.
/// @errors `ec::invalid_config`, which quotes no value; those of `read_text`
result<tools::header_list> read_headers(const std::vector<std::string>& flags);

/// Returns `own` with `extra` in place of the headers of the same names.
tools::header_list with_headers(tools::header_list own,
                                const tools::header_list& extra);

} // namespace eventd::replay
