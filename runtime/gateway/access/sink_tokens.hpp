// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/base/text/token.hpp"

namespace eventd::runtime::access {

/// The right to post events to one target, in the name of one namespace.
struct sink_grant {
  std::string namespace_name;
  std::string target; ///< As in `delivery_request`.
};

/// Signs and verifies the tokens in the `K_SINK` of workloads. A token holds
/// its grant, so the node stores nothing. The key lives only in memory, so all
/// tokens end with the process. They identify nobody on any other route.
/// Threads: any.
class sink_tokens {
public:
  /// Returns the same text for the same grant. It needs no escapes in a URL.
  std::string sign(const sink_grant& x) const;

  /// Returns nothing unless `sign` of this object has made the token.
  std::optional<sink_grant> verify(std::string_view token) const;

private:
  std::string signature_of(std::string_view text) const;

  std::string key_ = actors::new_token() + actors::new_token();
};

} // namespace eventd::runtime::access
