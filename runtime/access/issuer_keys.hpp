// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <list>
#include <string>

#include "runtime/access/authority.hpp"
#include "runtime/net/client.hpp"
#include "runtime/net/wakeup.hpp"

namespace eventd::runtime::access {

/// @errors `ec::invalid_config`: an issuer's URL cannot be used
result<void> check_issuers(const oidc_config& x);

/// Keeps an authority up to date with the keys of the configured issuers, by
/// OpenID Connect Discovery. Threads: that of the context.
class issuer_keys {
public:
  /// @param answers as of `client`
  /// @param ca in PEM form; empty: the system's
  issuer_keys(net::io_context& context, authority& node, byte_budget& answers,
              proxy_config proxy, std::string ca);

  /// Call once a second: starts the lookups that are due.
  void pass_second();
  void close() { client_.close(); }

  /// A token has an unknown key: asks the issuers, unless that was just done,
  /// and waits until there is news. Threads: any.
  /// @returns false if no news is to be expected
  task<bool> await_news();

private:
  struct issuer {
    std::string url;
    std::string keys = {}; ///< As they were last taken.
    int64_t due_us = 0;
    bool is_asked = false;
  };

  void ask(issuer& x);
  task<> refresh(issuer& x);
  task<result<json::object>> fetch(const issuer& x, std::string address);
  result<void> take(issuer& x, const json::object& key_set);

  net::io_context& context_;
  authority& node_;
  const std::string ca_;
  client client_;
  std::list<issuer> issuers_;
  std::atomic<int> n_asked_{0};
  std::atomic<int64_t> urged_until_us_{0};
};

} // namespace eventd::runtime::access
