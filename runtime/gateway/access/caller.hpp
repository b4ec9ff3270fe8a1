// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/gateway/access/authority.hpp"
#include "runtime/gateway/access/credentials.hpp"

namespace eventd::runtime::access {

/// The client of one connection: who it is in the current request, and what it
/// may do. On a node without authentication, it may do everything, unless it
/// has logged in as an AmqpUser, or `is_stranger`. Every refusal goes to the
/// audit log.
/// Threads: the I/O thread.
class caller final : public cloudevents::sender {
public:
  /// @param from the client's address
  /// @param counted_as the name under which the rate limit counts it if it is
  ///   anonymous
  /// @param tls the connection, or null if that is plain. It must outlive all
  ///   calls of `identify` and `check_again`
  caller(authority& node, std::string from, std::string counted_as, SSL* tls);

  bool is_checked() const { return is_checked_; }
  const std::string& address() const { return from_; }
  const std::string& counted_as() const { return counted_as_; }
  /// Whether the client has come over loopback, and not through a proxy.
  bool is_on_this_machine() const;
  const identity& who() const { return as_ ? *as_ : *self_; }

  /// Replaces the arguments of the constructor.
  /// @param is_forwarded the client is behind a proxy, and so never counts as
  ///   being on this machine
  void set_address(std::string from, std::string counted_as,
                   bool is_forwarded) {
    from_ = std::move(from);
    counted_as_ = std::move(counted_as);
    is_forwarded_ = is_forwarded;
  }

  /// The connection comes from a trusted proxy, even if that names no client.
  void note_proxy() { is_proxy_ = true; }

  /// The two ends of a loopback connection, which tell the client's account.
  void set_ends(const tcp::endpoint& client, const tcp::endpoint& server) {
    ends_ = {client, server};
  }

  /// eventd itself has sent a request on this connection, for some user.
  void note_delivery() { is_stranger_ = true; }

  /// Whether the node has no authentication, and the client is not known to be
  /// root, eventd's user or in its group. A stranger gets no secrets.
  bool is_stranger() const;
  /// The same, but a proxy counts as the account that runs it.
  bool is_other_account() const;

  /// @param deed what the caller wants to do: "take a backup"
  /// @errors `ec::forbidden` if it `is_stranger`
  result<void> check_account(const action& what, std::string_view deed);

  /// The connection itself proves who the client is.
  void fix_identity(identity who) {
    fixed_ = std::make_shared<const identity>(std::move(who));
  }

  /// Whether a token in a request is for eventd, and not for a Service.
  bool shows_credentials() const { return is_checked() && !fixed_; }

  /// Begins a request. If the token is the same as before, this costs only a
  /// comparison.
  /// @errors `ec::unauthorized`, `ec::forbidden`, `ec::not_ready`. They
  ///   contain the reason, so pass them through `refuse` before a client sees
  ///   them
  result<void> identify(const result<credentials>& shown);

  bool may(const action& what) const;
  /// Whether it is that user, or may impersonate it.
  bool may_act_as(std::string_view user) const override;
  /// Returns the policy that `may` uses.
  const policy& rights() const;

  /// @errors `ec::forbidden`; `ec::unauthorized` if it is anonymous
  result<void> check(const action& what);

  /// Like `check`, but `check_again` also checks this right as long as `user`
  /// lives.
  /// @param what its texts must live as long as `user`
  result<void> hold(const action& what, std::weak_ptr<const void> user);

  /// Checks that the identity is still valid, and still has all held rights.
  result<void> check_again(const action& request);

  /// Counts a request against the limits. @errors `ec::overloaded`
  result<void> count(const action& what, size_t bytes);
  void count_more(size_t bytes);

  /// Checks that the caller may name this URL as a target.
  /// @errors `ec::forbidden`
  result<void> check_target(const action& what, const http_url& url);

  /// Writes the refusal to the audit log, and returns the part of it that the
  /// client may see.
  failure refuse(const action& what, failure why);
  void note_change(const action& what, unsigned status, std::string_view note,
                   std::string_view changes = {});

  /// Takes the node's newest snapshot, and releases the old one.
  void catch_up();

  // -- callers with a password ------------------------------------------------

  /// Makes it the user whose password was checked, until `log_out`.
  /// @errors as `check_again`, if that user was deleted meanwhile
  result<void> log_in(std::shared_ptr<const user_rights> user);
  void log_out() {
    if (login_)
      forget_login();
  }

  /// Returns null for other callers. It is valid until the next check.
  const actors::amqp_user* account() const {
    return login_ ? &login_->rights->user : nullptr;
  }

  /// Whether a permission lets it use the queues and exchanges there. `may`
  /// allows all of them then, so `check_name` must pass as well.
  bool has_permission(std::string_view space) const;

  /// Whether it has a permission or a role there. Other callers need none.
  bool may_enter(std::string_view vhost) const;

  /// Checks the pattern of its permission, if it has one there.
  /// @param kind "queue" or "exchange"
  /// @errors `ec::forbidden`
  result<void> check_name(amqp_right right, std::string_view space,
                          std::string_view kind, std::string_view name);

  /// The same for a routing key. @pre the exchange has the type topic
  result<void> check_topic(amqp_right right, std::string_view space,
                           std::string_view exchange, std::string_view key);

  /// Gives it all permissions in all virtual hosts, until `log_out`.
  void permit_all_names();

private:
  struct password_login {
    std::shared_ptr<const user_rights> rights;
    allowed_names allowed = {};
    bool is_deleted = false;
    bool has_all_names = false;
  };

  void forget_login();
  void refresh_login();
  bool may_with_login(const action& what) const;
  const vhost_rights* patterns_in(std::string_view space);
  failure refuse_name(amqp_right right, std::string_view space,
                      const std::string& title);
  result<void> confirm();
  result<void> check_impersonation() const;
  audit_entry entry_for(const action& what) const;
  const std::string* limited_name() const;

  authority& node_;
  std::string from_;
  std::string counted_as_;
  bool is_forwarded_ = false;
  bool is_proxy_ = false;
  std::pair<tcp::endpoint, tcp::endpoint> ends_;
  mutable std::optional<bool> is_stranger_; ///< Found out when it is needed.
  bool is_checked_ = node_.options.config.checks_callers;
  std::unique_ptr<password_login> login_; ///< Null without a password.
  SSL* const tls_;
  access_snapshot known_;
  std::string token_;
  bool is_verified_ = false; ///< `self_` fits `token_` and `known_`.
  identity_ptr fixed_;       ///< Null unless it is a container.
  identity_ptr self_;
  identity_ptr as_; ///< The impersonated user; null if there is none.
  std::vector<std::string> as_groups_;
  std::vector<std::pair<action, std::weak_ptr<const void>>> held_;
};

} // namespace eventd::runtime::access
