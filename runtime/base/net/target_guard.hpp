// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "runtime/base/config/host_pattern.hpp"
#include "runtime/base/net/url.hpp"

namespace eventd::runtime {

/// Decides which servers eventd may call for its users. Threads: any.
struct target_guard {
  std::vector<host_pattern> allowed;
  /// Records the reason, and returns an error for the user that does not have
  /// it.
  std::function<failure(const http_url&, const std::string& reason)> refuse;

  /// Returns why the URL may not be called at this address, or "" if it may.
  std::string problem_at(const http_url& url,
                         const boost::asio::ip::address& at) const;

  /// Returns why it may not be called at any address that its host could have.
  std::string problem_of(const http_url& url) const;

  /// The same for a name that only a proxy can look up. Such a name counts as
  /// public.
  std::string problem_behind_proxy(const http_url& url) const;
};

} // namespace eventd::runtime
