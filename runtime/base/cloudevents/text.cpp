// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/text.hpp"

#include <algorithm>

#include "storage/model/ascii.hpp"

namespace eventd::runtime::cloudevents {

std::string_view lowered(std::string_view x, arena& memory) {
  auto is_upper = [](char c) { return c >= 'A' && c <= 'Z'; };
  if (std::none_of(x.begin(), x.end(), is_upper))
    return x;
  auto* to = memory.take(x.size());
  std::transform(x.begin(), x.end(), to,
                 [](char c) { return ascii::lower(c); });
  return {to, x.size()};
}

bool is_field_value(std::string_view x) {
  return std::all_of(x.begin(), x.end(), [](char c) {
    auto byte = static_cast<unsigned char>(c);
    return byte >= 0x20 && byte != 0x7f;
  });
}

} // namespace eventd::runtime::cloudevents
