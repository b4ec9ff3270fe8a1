// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/service_address.hpp"

#include <optional>

#include "actors/kind/annotations.hpp"

namespace eventd::actors {

resolution service_address(const json::object& document,
                           const service_map& services) {
  const auto& own = object_at(document, "metadata.annotations");
  if (const auto* url = own.if_contains("eventd.dev/url");
      url && url->is_string())
    return {std::string{url->get_string()}};
  auto name = std::string{string_at(document, "metadata.namespace")} + '/'
              + std::string{string_at(document, "metadata.name")};
  if (auto found = services.find(name); found != services.end())
    return {found->second};
  return {{},
          "AddressUnknown",
          "eventd does not know where Service " + name
            + " is: set its annotation eventd.dev/url, or start eventd with "
              "--service "
            + name + "=URL"};
}

result<void> admit_service(const json::object& given, const json::object*) {
  std::optional<failure> problem;
  annotation_reader own{object_at(given, "metadata.annotations"), problem};
  if (auto url = own.text("url"))
    if (auto why = problem_of_url(*url); !why.empty())
      own.refuse("url", why);
  own.done();
  if (problem)
    return *problem;
  return {};
}

} // namespace eventd::actors
