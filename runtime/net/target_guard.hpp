// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/config/host_pattern.hpp"
#include "runtime/net/url.hpp"

namespace eventd::runtime {

/// Decides which servers eventd calls for its users: docs/targets.md.
/// Threads: any.
struct target_guard {
  std::vector<host_pattern> allowed;
  /// Records the reason, and makes the error for the user, which has none.
  std::function<failure(const http_url&, const std::string& reason)> refuse;

  /// Why the URL may not be called at this address; empty: it may.
  std::string problem_at(const http_url& url,
                         const boost::asio::ip::address& at) const;

  /// Why it may not be called at any address that its host could have.
  std::string problem_of(const http_url& url) const;

  /// The same for a name that only a proxy can look up: it counts as public.
  std::string problem_behind_proxy(const http_url& url) const;
};

} // namespace eventd::runtime
