// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/source/plan.hpp"

/// Encodes a webhook's request and its answer as text, because the node that
/// gets the request may not be the one that runs the source.
namespace eventd::actors {

std::string encode(const hook_request& x);
/// Leaves out the events, because the source's own node stores them.
std::string encode(const hook_answer& x);

/// @errors `ec::invalid_request`: the text is malformed
result<hook_request> decode_hook_request(std::string_view text);
result<hook_answer> decode_hook_answer(std::string_view text);

} // namespace eventd::actors
