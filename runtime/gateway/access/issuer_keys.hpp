// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <list>
#include <string>

#include "runtime/base/net/client.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/gateway/access/authority.hpp"

namespace eventd::runtime::access {

/// @errors `ec::invalid_config`: an issuer's URL cannot be used
result<void> check_issuers(const oidc_config& x);

/// Keeps an authority up to date with the keys of the configured issuers, by
/// OpenID Connect Discovery. Threads: that of the context.
class issuer_keys {
public:
  /// @param answers see `client`
  issuer_keys(net::io_context& context, authority& node, byte_budget& answers,
              proxy_config proxy);

  /// Starts the lookups that are due. Call it once a second.
  void pass_second();
  void close() { client_.close(); }

  /// Call this when a token has an unknown key. It asks the issuers, unless it
  /// has just done so, and waits until the keys change.
  /// Threads: any.
  /// @returns false if they have not changed
  task<bool> await_update();

private:
  struct issuer {
    std::string url;
    std::string keys = {}; ///< The key set that was last accepted.
    int64_t due_us = 0;
    bool is_asked = false;
  };

  void ask(issuer& x);
  task<> refresh(issuer& x);
  task<result<json::object>> fetch(const issuer& x, std::string address);
  result<void> take(issuer& x, const json::object& key_set);

  net::io_context& context_;
  authority& node_;
  client client_;
  std::list<issuer> issuers_;
  std::atomic<int> n_asked_{0};
  std::atomic<int64_t> urged_until_us_{0};
};

} // namespace eventd::runtime::access
