// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>

#include "actors/kind/rbac/user.hpp"
#include "runtime/extensions/amqp/local_client.hpp"
#include "runtime/extensions/amqp_management/shapes.hpp"

namespace eventd::runtime::management {

// RabbitMQ's tags.
inline constexpr std::string_view any_tag = "management";
inline constexpr std::string_view policymaker = "policymaker";
inline constexpr std::string_view monitoring = "monitoring";
inline constexpr std::string_view administrator = "administrator";

/// A namespace that is a virtual host.
struct vhost {
  std::string space;
  std::string name;
  /// If false, only clients have used it, and nothing has stored their
  /// spelling.
  bool is_named = false;
  json::object metadata = {{"description", ""},
                           {"tags", json::array{}},
                           {"default_queue_type", "classic"}};
};

/// Runs `step` for 0 to `count` - 1, several at a time. It begins no more after
/// a failure, and returns the first one.
task<result<void>>
for_each_index(bus& on, size_t count,
               std::function<task<result<void>>(size_t)> step);

/// Shows eventd's objects to one caller as those of RabbitMQ, and changes them.
/// An `entry` has passed `read_shape`. Each `put_` returns whether the thing is
/// new, and writes nothing if nothing changes. Threads: the I/O thread.
class backend {
public:
  using user_change
    = std::function<task<result<void>>(actors::amqp_user&, bool is_new)>;

  backend(io_worker& worker, std::shared_ptr<access::caller> caller,
          wire_protocol& amqp, std::string user)
    : worker_(worker), caller_(std::move(caller)), amqp_(amqp),
      user_(std::move(user)) {}

  runtime::bus& bus() const { return worker_.bus(); }
  server_shared& shared() const { return worker_.shared(); }
  actors::queue_hub& hub() const { return *shared().wiring.queues; }
  access::caller& caller() const { return *caller_; }
  const std::string& user() const { return user_; }

  // -- rights -----------------------------------------------------------------

  bool has_tag(std::string_view tag) const {
    return caller_->account() && caller_->account()->has_tag(tag);
  }

  /// Whether the tag or a role allows it. Only the tag of an administrator
  /// holds in a namespace without a permission.
  bool may(std::string_view tag, const access::action& what) const;
  result<void> check(std::string_view tag, const access::action& what) const;

  // -- virtual hosts ----------------------------------------------------------

  /// Fills `hosts`. Afterwards, this node's routes are current.
  /// @param space empty for all
  task<result<void>> load_hosts(std::string space = {});

  /// Looks in `hosts`. @errors `ec::not_found`
  result<const vhost*> find_host(std::string_view name) const;

  /// @errors `ec::conflict` if its namespace is reserved, or another's
  task<result<bool>> put_vhost(const json::object& entry);

  /// Deletes its permissions, queues, exchanges and policies, and nothing else.
  task<result<void>> delete_vhost(const vhost& host);

  // -- users and policies -----------------------------------------------------

  /// These two check no rights. An empty name or namespace means all.
  task<result<std::vector<actors::amqp_user>>> users(std::string_view name
                                                     = {});
  task<result<std::vector<json::object>>>
  documents(const actors::resource_kind& kind, std::string space = {},
            std::string name = {});

  /// Calls `change` again if another request has come first.
  task<result<bool>> edit_user(std::string name, user_change change);

  /// Gives `user` the tags and the password of the entry.
  task<result<void>> set_login(actors::amqp_user& user, bool is_new,
                               const json::object& entry) const;

  task<result<bool>> put_policy(const json::object& entry, bool is_operator);

  task<result<void>> remove(std::string_view tag,
                            const actors::resource_kind& kind,
                            std::string space, std::string name);

  // -- queues and exchanges ---------------------------------------------------

  amqp::local_client connect(std::string_view host) const;

  /// Carries out a declare, bind or unbind with the fields of the entry.
  task<result<void>> declare(amqp::method_id what,
                             const json::object& entry) const;

  std::map<std::string, vhost, std::less<>> hosts; ///< By namespace.
  std::vector<std::string> warnings; ///< Stored settings without an effect.

private:
  using document_change
    = std::function<task<result<void>>(json::object&, bool is_new)>;

  task<result<bool>> edit(std::string_view tag, actors::object_query which,
                          document_change change);
  task<result<void>> store(const actors::object_request& request,
                           const access::action& what,
                           std::string changes = {});
  task<result<void>> revoke_all(const vhost& host);

  io_worker& worker_;
  const std::shared_ptr<access::caller> caller_;
  wire_protocol& amqp_;
  const std::string user_;
};

inline access::action on_kind(std::string_view verb,
                              const actors::resource_kind& kind,
                              std::string_view space = {},
                              std::string_view name = {}) {
  return {verb, kind.group, kind.plural, "", space, name};
}

/// Sets a permission, or a topic permission if the entry has an exchange.
/// @returns whether it is new
bool grant(actors::amqp_user& user, const json::object& entry);

} // namespace eventd::runtime::management
