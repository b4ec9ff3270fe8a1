// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Call this before yaml-cpp gets a text. That parser keeps everything between
/// two brackets in memory before it reports any of it, in case a colon follows
/// and makes it a key. This costs over 200 bytes for each `[`, and limits on
/// depth and values come too late.
/// Threads: any. Blocking: never. It parses only a text that has more than
/// `limits::manifest_values_max` of `[`, `{` and `,`.
/// @errors `ec::invalid_request`, from `failure_at`: one pair of brackets holds
///   that many of them, or such a text is not YAML
result<void> check_brackets(std::string_view text);

} // namespace eventd::runtime
