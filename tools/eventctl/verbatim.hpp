// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/eventctl/globals.hpp"

/// Answers that contain a user's own JSON. No tree is built of them, because
/// that would round large numbers and turn 0.3 into 3E-1. Pure; any thread.
namespace eventd::eventctl {

/// A member of a JSON object as it is written; empty if it is missing.
std::string_view raw_at(std::string_view object, std::string_view name);

/// The same for a table: on one line, and a string without its quotes.
std::string cell_at(std::string_view object, std::string_view name);

/// The elements of a member that is an array.
std::vector<std::string_view> elements_at(std::string_view object,
                                          std::string_view name);

/// JSON as one line or as a YAML document, with a line feed at the end.
std::string document_of(std::string_view object, output_format format);

} // namespace eventd::eventctl
