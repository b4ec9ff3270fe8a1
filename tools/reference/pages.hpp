// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

/// Pages of docs/ that are made from the code.
namespace eventd::reference {

/// docs/reference/errors.md.
/// @param header the text of storage/model/error.hpp
std::string errors_page(std::string_view header);

/// docs/reference/kinds.md: every kind of object, with its fields and columns.
std::string kinds_page();

} // namespace eventd::reference
