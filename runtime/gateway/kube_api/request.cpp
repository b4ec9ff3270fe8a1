// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/request.hpp"

#include <array>

#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

std::string_view word_of(request_verb x) {
  // In the order of `request_verb`.
  constexpr auto words = std::to_array<std::string_view>(
    {"get", "list", "watch", "create", "update", "patch", "delete",
     "deletecollection"});
  return words.at(static_cast<size_t>(x));
}

bool asks_to_watch(std::string_view query) {
  constexpr std::string_view name = "watch";
  while (!query.empty()) {
    auto pair = take_word(query, '&');
    if (!pair.starts_with(name))
      continue;
    pair.remove_prefix(name.size());
    if (pair.empty() || pair.front() == '=')
      return is_true(pair.substr(pair.empty() ? 0 : 1));
  }
  return false;
}

bool is_true(std::string_view value) {
  return value != "0" && !ascii::iequals(value, "false");
}

} // namespace eventd::runtime
