// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

#include "runtime/gateway/access/authority.hpp"

namespace eventd::runtime::access {

/// An authority that checks callers. The test sets its clock.
struct checking_node {
  authority_options options() {
    authority_options made;
    made.config.checks_callers = true;
    made.wall_ms = [this] { return now_ms; };
    made.mono_us = [this] { return now_ms * 1'000; };
    return made;
  }

  /// Returns a token that expires a minute from now.
  std::string token_for(identity who) const {
    who.expires_ms = now_ms + 60'000;
    return node.now().trusted->local_key->sign(claims_of(who));
  }

  int64_t now_ms = 1'000'000;
  authority node{options()};
};

} // namespace eventd::runtime::access
