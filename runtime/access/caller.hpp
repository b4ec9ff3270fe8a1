// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/access/authority.hpp"
#include "runtime/access/credentials.hpp"

namespace eventd::runtime::access {

/// The client of one connection: who it is in the current request, and what it
/// may do. On a node that checks nobody, it may do everything. All that it
/// refuses stands in the audit log. Threads: the I/O thread.
class caller {
public:
  /// @param from its address, and `counted_as` that of its machine
  /// @param tls of the connection, which outlives all calls of `identify` and
  ///   `check_again`; null: it is plain
  caller(authority& node, std::string from, std::string counted_as, SSL* tls);

  bool is_checked() const { return node_.options.config.checks_callers; }
  const identity& who() const { return as_ ? *as_ : *self_; }

  /// Begins a request. The same token as before costs only a comparison.
  /// @errors `ec::unauthorized`, `ec::forbidden`, `ec::not_leader`; they have
  ///   the reason, so pass them through `refuse`
  result<void> identify(const result<credentials>& shown);

  bool may(const action& what) const;
  /// The rights by which `may` decides.
  const policy& rights() const;

  /// @errors `ec::forbidden`; `ec::unauthorized` if it is anonymous
  result<void> check(const action& what);

  /// The same for a right that `check_again` looks at as long as `user` lives.
  /// @param what its texts must live as long as `user`
  result<void> hold(const action& what, std::weak_ptr<const void> user);

  /// Is the identity still valid, and are all held rights still there?
  result<void> check_again(const action& request);

  /// Counts a request against the limits. @errors `ec::overloaded`
  result<void> count(const action& what, size_t bytes);
  void count_more(size_t bytes);

  /// May the caller name this URL as a target? @errors `ec::forbidden`
  result<void> check_target(const action& what, const http_url& url);

  /// Writes the audit log, and returns what the client may learn.
  failure refuse(const action& what, failure why);
  void note_change(const action& what, unsigned status, std::string_view note);

  /// Lets go of knowledge that is out of date.
  void catch_up();

private:
  result<void> confirm();
  result<void> check_impersonation() const;
  audit_entry entry_for(const action& what) const;
  const std::string* limited_name() const;

  authority& node_;
  const std::string from_;
  const std::string counted_as_;
  SSL* const tls_;
  knowledge known_;
  std::string token_;
  bool is_verified_ = false; ///< `self_` follows from `token_` and `known_`.
  identity_ptr self_;
  identity_ptr as_; ///< Whom it acts as; null: as itself.
  std::vector<std::string> as_groups_;
  std::vector<std::pair<action, std::weak_ptr<const void>>> held_;
};

} // namespace eventd::runtime::access
