// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/named_fields.hpp"

#include "storage/model/bytes.hpp"

namespace eventd::actors {

void put_text_field(std::string& out, std::string_view name,
                    std::string_view value) {
  if (value.empty())
    return;
  storage::put_string(out, name);
  storage::put_string(out, value);
}

result<void> read_fields(std::string_view text, const field_setter& set) {
  storage::byte_reader in{text};
  while (!in.at_end() && in.ok()) {
    auto name = in.string();
    auto value = in.string();
    if (in.ok() && !set(name, value))
      return failure{ec::invalid_request,
                     "this node does not know " + std::string{name} + " '"
                       + std::string{value} + "'; it must be upgraded, too"};
  }
  if (!in.ok())
    return failure{ec::invalid_request,
                   "a request from another node is cut off"};
  return {};
}

} // namespace eventd::actors
