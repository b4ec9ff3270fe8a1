// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "storage/model/error.hpp"

/// Requests as text with named fields. They travel between nodes of different
/// versions, so a reader skips the names that it does not know.
namespace eventd::actors {

/// A field is [name][value], each with its length. A field that has its default
/// value is left out.
class field_writer {
public:
  void text(std::string_view name, std::string_view value);
  void number(std::string_view name, uint64_t value);

  std::string end() { return std::move(out_); }

private:
  std::string out_;
};

/// @returns false if this version does not know the value
using field_setter
  = std::function<bool(std::string_view name, std::string_view value)>;

/// Calls `set` with each field, in their order.
/// @errors `ec::invalid_request` if the text is malformed, or `set` refused
result<void> read_fields(std::string_view text, const field_setter& set);

} // namespace eventd::actors
