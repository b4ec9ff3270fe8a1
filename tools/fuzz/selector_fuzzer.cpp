// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/gateway/kube_api/selector.hpp"

using namespace eventd;

namespace {

void require(bool x) {
  if (!x)
    std::abort();
}

/// A text that asks for something must not select every object.
void check(std::string_view labels, std::string_view fields) {
  const auto& kind = actors::kind_of(actors::kind_role::log);
  auto made = runtime::selector::parse(labels, fields, *kind.fields);
  if (!made) {
    require(made.error() == ec::invalid_request);
    require(!made.error().detail.empty() && !made.error().field.empty());
    return;
  }
  auto says_nothing = [](char c) { return c == ' ' || c == '\t' || c == ','; };
  require(made->selects_all()
          == (std::ranges::all_of(labels, says_nothing)
              && std::ranges::all_of(fields, says_nothing)));
  static const actors::stored_object object{
    kind.key("prod", "orders"), &kind,
    std::make_shared<const std::string>(
      R"({"metadata":{"labels":{"app":"shop"}}})"),
    1};
  made->matches(object);
}

} // namespace

/// Called by libFuzzer with each input: no text crashes a selector.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view text{reinterpret_cast<const char*>(data), size};
  check(text, "");
  check("", text);
  return 0;
}
