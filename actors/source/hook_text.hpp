// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/source/plan.hpp"

/// A webhook's request and its answer as text: the gateway that gets the
/// request and the source can be on different nodes.
namespace eventd::actors {

std::string encode(const hook_request& x);
/// Without its events: the source's own node stores them.
std::string encode(const hook_answer& x);

/// @errors `ec::invalid_request`: not such a text
result<hook_request> decode_hook_request(std::string_view text);
result<hook_answer> decode_hook_answer(std::string_view text);

} // namespace eventd::actors
