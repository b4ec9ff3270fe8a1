// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/object_address.hpp"

#include <algorithm>

#include "actors/kind/destination.hpp"
#include "runtime/gateway/router.hpp"

namespace eventd::runtime {

std::string without_address(std::string_view url,
                            std::span<const std::string> bases) {
  for (const auto& base : bases) {
    auto path = url.substr(std::min(base.size(), url.size()));
    if (!url.starts_with(base) || !path.starts_with('/'))
      continue;
    auto to = route("POST", path, {});
    if (takes_events(*to.row) && to.request.query.empty())
      return actors::channel_url(to.request.namespace_name,
                                 to.request.kind->run_name(to.request.name));
  }
  return std::string{url};
}

} // namespace eventd::runtime
