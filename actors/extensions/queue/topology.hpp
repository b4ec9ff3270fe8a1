// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <shared_mutex>
#include <string>
#include <unordered_set>
#include <vector>

#include "actors/base/protocol/objects.hpp"
#include "actors/extensions/queue/route_index.hpp"
#include "actors/kind/queues/policy.hpp"

namespace eventd::actors {

/// A client consumes this to get replies without a queue of its own. Replies go
/// to "amq.rabbitmq.reply-to.NODE.TOKEN".
inline constexpr std::string_view reply_queue = "amq.rabbitmq.reply-to";

/// An auto-delete exchange outlives a lost queue by so long, because the
/// client of that queue is about to bind a new one.
inline constexpr int64_t rebind_wait_ms = 30'000;

/// One version of a queue or an exchange. Only `loss` ever changes.
struct route_target {
  /// Null for a reply queue, and for a built-in exchange before its first use.
  object_ptr object;
  std::string uid;
  std::string namespace_name;
  std::string log_key; ///< "shop/queues/jobs", also if it has no log.
  channel_id channel;
  shard_id shard;
  std::optional<queue_spec> queue; ///< Exactly one of these two is set.
  std::optional<exchange_spec> exchange;
  policy_choice policies;     ///< See `with_policies`.
  bool has_loss_mark = false; ///< See `loss_mark_of`.
  /// All versions of a queue in memory share it. Null for other targets.
  std::shared_ptr<std::atomic<bool>> loss;

  /// Whether the queue ends because of its node, and not at a user's request.
  bool is_lost() const { return loss && *loss; }

  bool is_tap() const { return queue && queue->is_tap; }

  unsigned policy_type() const {
    return queue ? policy_type_of(*queue) : policy_targets::exchanges;
  }

  /// Returns the name of the alternate exchange that is in effect, or null.
  const std::string* alternate() const;

  const amqp_spec& spec() const {
    return queue ? static_cast<const amqp_spec&>(*queue) : exchange.value();
  }

  /// The node that has its messages in memory; 0 if they are in a log.
  uint64_t node() const { return queue ? queue->node : 0; }
};

using target_ptr = std::shared_ptr<const route_target>;

/// Returns null if the object is neither a queue nor an exchange.
/// @param before the previous target with this key, if there is one
target_ptr read_target(const object_ptr& x, const target_ptr& before = {});

/// Returns a copy in which these policies are in effect.
target_ptr with_policies(const route_target& x, policy_choice chosen);

/// Returns the request that marks a queue in memory as lost. The mark tells all
/// nodes to let its clients recover, and the leader to delete it.
object_request loss_mark_of(const route_target& x);

/// Returns the request that deletes the object. An exchange that has adopted
/// its Channel only loses its annotations.
object_request removal_of(const route_target& x);

/// Returns the request for a merge patch of exactly this version.
object_request patch_of(const stored_object& x, const json::object& patch);

using binding_ptr = std::shared_ptr<const queue_binding>;

/// Bindings lead here, so that a new version of the object leaves them alone.
struct route_destination {
  struct by_value {
    size_t operator()(const binding_ptr& x) const;
    bool operator()(const binding_ptr& x, const binding_ptr& y) const {
      return *x == *y;
    }
  };
  using binding_set = std::unordered_multiset<binding_ptr, by_value, by_value>;

  target_ptr target;
  /// By the name of their exchange.
  std::map<std::string, binding_set> bindings;
  size_t rows = 0; ///< How many of them are not in the object.
};

/// All queues, exchanges and bindings, as this node knows them.
/// Threads: any. Blocking: a mutex that is held for one call.
class topology {
public:
  /// Either may be null.
  /// @pre if the object ends, the bindings of its rows are removed
  void replace(const target_ptr& before, const target_ptr& after);

  /// Add and remove a binding that has a row of its own: see `binding_rows`.
  /// @returns false, and does nothing, if no queue or exchange has this uid
  bool add_row(std::string_view uid, const binding_ptr& binding);
  bool remove_row(std::string_view uid, const binding_ptr& binding);

  /// Grows whenever a message may have got a new route.
  uint64_t version() const { return version_; }

  bool has_binding(const route_target& x, const queue_binding& binding) const;

  /// Returns how many bindings it has beside those in its `spec()`.
  size_t rows_of(const route_target& x) const;

  /// Returns the names of the exchanges that it is bound to.
  std::vector<std::string> sources_of(const route_target& x) const;

  /// These return null if there is none.
  target_ptr queue(std::string_view space, std::string_view name) const;
  target_ptr exchange(std::string_view space, std::string_view name) const;

  std::vector<target_ptr> queues() const;

  /// Returns the queues of a namespace by name, and then its exchanges that
  /// have a Channel.
  std::vector<target_ptr> targets(std::string_view space,
                                  size_t most = SIZE_MAX) const;
  bool has_targets(std::string_view space) const {
    return !targets(space, 1).empty();
  }

  /// Returns all bindings that lead to it, in any order.
  std::vector<binding_ptr> bindings_of(const route_target& x) const;

  /// Returns the newest version of the same object, or null if it is gone.
  target_ptr newest(const route_target& x) const;

  /// Returns the queues and exchanges that have a binding to this exchange.
  std::vector<target_ptr> bound_to(std::string_view space,
                                   std::string_view exchange) const;

  /// Returns the exchanges with a Channel whose messages can reach `x`.
  std::set<target_ptr> upstream_of(const target_ptr& x) const;

  /// Returns the auto-delete exchanges that have lost their last binding.
  std::vector<target_ptr> abandoned() const;

  /// Counts down `rebind_wait_ms`.
  void pass_time(int64_t elapsed_ms);

  /// Returns the queues that a message reaches, and then the exchanges on its
  /// way that have a Channel. Each is there once.
  /// @param exchange empty for the default exchange
  /// @param headers a valid table
  std::vector<target_ptr> route(std::string_view space,
                                std::string_view exchange, std::string_view key,
                                std::string_view headers) const;

  /// The same for a dead letter of `queue`. It does not enter a cycle.
  std::vector<target_ptr> route_dead_letter(const route_target& queue,
                                            const event_view& letter) const;

private:
  /// A namespace and a name. Those in maps point into their values.
  using full_name = std::pair<std::string_view, std::string_view>;

  struct by_name {
    using is_transparent = void;
    bool operator()(full_name x, full_name y) const { return x < y; }
  };

  /// An exchange that has bindings. It need not exist.
  struct source {
    route_index index;
    std::set<const route_destination*> bound = {};
    std::set<const route_destination*> users = {}; ///< The same without taps.
  };

  struct routing;

  void link(route_destination& to, const binding_ptr& binding);
  void unlink(route_destination& to, const binding_ptr& binding);
  void reindex(full_name name);
  target_ptr find_queue(full_name name) const;
  target_ptr find_exchange(full_name name) const;
  void visit(full_name exchange, routing& x) const;

  mutable std::shared_mutex mutex_;
  std::atomic<uint64_t> version_{0}; ///< It changes only under the mutex.
  std::map<full_name, target_ptr> queues_;
  std::map<full_name, target_ptr> exchanges_;
  std::map<std::string, route_destination, std::less<>> by_uid_;
  std::map<std::pair<std::string, std::string>, source, by_name> sources_;
  /// Each exchange that has an alternate, after the name of that.
  std::set<std::pair<full_name, target_ptr>> alternates_;
  std::map<target_ptr, int64_t> abandoned_; ///< With the time left, in ms.
};

} // namespace eventd::actors
