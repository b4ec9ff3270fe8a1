// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/base/object/stored_object.hpp"
#include "actors/base/protocol/messages.hpp"
#include "storage/model/error.hpp"

/// Requests about objects. Each node answers reads and watches itself. Changes
/// go to the leader of shard 0, so they can cross the network.
namespace eventd::actors {

// -- changes ------------------------------------------------------------------

enum class object_verb : uint8_t {
  create,
  replace,
  patch,
  remove, ///< One object. To remove a collection, list it first.
};

/// How to read the body of a `patch`.
enum class patch_kind : uint8_t {
  /// The whole manifest, without a field manager. `eventctl apply` sends this.
  manifest,
  apply,     ///< Server-side apply of `field_manager`.
  json,      ///< RFC 6902.
  merge,     ///< RFC 7396.
  strategic, ///< Kubernetes' own: lists are merged by a key.
};

enum class field_validation : uint8_t { strict, warn, ignore };

/// What becomes of the objects that the removed one owns.
enum class propagation : uint8_t { background, foreground, orphan };

struct object_request {
  object_verb verb = object_verb::create;
  std::string group;
  std::string version; ///< The answer is shown in this version.
  std::string plural;
  std::string namespace_name;
  std::string name;
  std::string subresource; ///< "status", "move", or empty.
  std::string body;        ///< JSON, where the verb has one.
  patch_kind patch = patch_kind::manifest;
  std::string field_manager; ///< Empty: fields get no manager.
  bool force = false;        ///< An apply takes over fields of others.
  bool dry_run = false;
  field_validation validation = field_validation::strict;
  propagation dependents = propagation::background;
  std::string uid; ///< The object to remove must have it, unless it is empty.
  /// The resourceVersion that the object must have; "0": it must not exist.
  std::string version_wanted;
  /// The caller may adopt topics with the operator's credentials.
  bool is_by_administrator = false;
  /// The caller may write ContainerSources here, and so may start programs.
  bool may_run_programs = false;
  /// Why eventd itself makes the change: "it has expired". Empty for users.
  std::string cause = {};

  friend bool operator==(const object_request&, const object_request&)
    = default;
};

struct object_response {
  bool created = false;
  bool gone = false; ///< A removal is complete; `body` is what was there last.
  std::string body;  ///< JSON: the object as it is stored.
  uint64_t version = 0;              ///< Its resourceVersion; 0 in a dry run.
  std::vector<std::string> warnings; ///< For the user, one sentence each.

  friend bool operator==(const object_response&, const object_response&)
    = default;
};

/// A change that a node has passed to the leader. It is not passed on again.
struct forwarded_change {
  object_request request;
};

// A node refuses the values that only a newer one knows.
constexpr bool is_valid(object_verb x) {
  return x <= object_verb::remove;
}
constexpr bool is_valid(patch_kind x) {
  return x <= patch_kind::strategic;
}
constexpr bool is_valid(field_validation x) {
  return x <= field_validation::ignore;
}
constexpr bool is_valid(propagation x) {
  return x <= propagation::orphan;
}

void each_field(auto& f, forwarded_change& change) {
  auto& x = change.request;
  f("verb", x.verb);
  f("group", x.group);
  f("version", x.version);
  f("plural", x.plural);
  f("namespace", x.namespace_name);
  f("name", x.name);
  f("subresource", x.subresource);
  f("body", x.body);
  f("patch", x.patch);
  f("manager", x.field_manager);
  f("force", x.force);
  f("dry", x.dry_run);
  f("validation", x.validation);
  f("dependents", x.dependents);
  f("uid", x.uid);
  f("wanted", x.version_wanted);
  f("administrator", x.is_by_administrator);
  f("programs", x.may_run_programs);
  f("cause", x.cause);
}

void each_field(auto& f, object_response& x) {
  f("created", x.created);
  f("gone", x.gone);
  f("at", x.version);
  f("body", x.body);
  f("warning", x.warnings);
}

// -- reads, which stay on the node --------------------------------------------

/// Which objects are meant.
struct object_query {
  const resource_kind* kind = nullptr; ///< A watch takes null for all kinds.
  std::string namespace_name;          ///< Empty: all.
  std::string name;                    ///< Empty: all.
  /// Whether to read the newest state of the cluster, or what this node knows.
  bool fresh = true;
  bool statistics = false; ///< Ask for live statistics, too.
  /// A list without a name begins after this "namespace/name", and has at most
  /// `limit` objects, unless that is 0.
  std::string after = {};
  uint64_t limit = 0;
  /// If there are any, they are the answer. A reader gets the statistics for a
  /// part of an earlier list in this way.
  std::vector<object_ptr> chosen = {};
};

/// Statistics that are shown in `status.eventd` and never stored.
struct object_statistics {
  std::map<channel_id, channel_status> channels;
  std::map<std::string, subscription_status> subscriptions; ///< By uid.
  std::map<std::string, std::string> sources; ///< By uid; each as JSON.
  std::map<std::string, std::string> queues;  ///< The same.
  std::map<std::string, std::string> groups;  ///< The same.
};

struct object_list {
  std::vector<object_ptr> objects; ///< By namespace and name.
  uint64_t version = 0;            ///< Of the whole store.
  std::shared_ptr<const object_statistics>
    statistics;           ///< Null: none were asked for.
  uint64_t remaining = 0; ///< How many objects the limit has left out.
};

/// One change of one object. At least one of the pointers is set.
struct object_change {
  object_ptr before; ///< Null: it is new.
  object_ptr after;  ///< Null: it is gone.
  uint64_t version = 0;
};

struct object_changes {
  std::vector<object_change> changes; ///< In their order.
  uint64_t version = 0; ///< The list has all matching changes up to here.
};

} // namespace eventd::actors
