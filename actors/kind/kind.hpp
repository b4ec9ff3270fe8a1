// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/kind/condition.hpp"
#include "actors/kind/manifests.hpp"
#include "actors/object/document.hpp"
#include "actors/object/schema.hpp"

/// The kinds of objects. A kind is one descriptor, in a folder of its own, and
/// a place in the list in kind.cpp; nothing else names it.
namespace eventd::actors {

// Of actors/source/plan.hpp, which only sources need.
class source_plan;
struct source_context;
// Of actors/kind/flows/flow.hpp.
struct flow_part;

/// What runs the objects of a kind.
enum class kind_role : uint8_t {
  nothing,      ///< They are looked up by others.
  space,        ///< A namespace: one is there for each that is in use.
  story,        ///< Tells what happened to another object. Removed in time.
  log,          ///< CHANNEL: all objects with one `run_key` share it.
  subscription, ///< SUBSCRIPTION: a cursor on a log, and a target.
  source,       ///< SOURCE: something outside, a position, and a sink.
  group,        ///< GROUP: members with leases, and their work.
  flow,         ///< The Channels and Subscriptions that they own.
};

/// One column of `kubectl get`, in the order in which it prints them.
struct column {
  std::string_view name; ///< "Ready".
  /// Where its value stands: "status.address.url", "spec.ports[*].port", or of
  /// the conditions "status.conditions[Ready].status".
  std::string_view path;
  std::string_view about;
  bool wide = false;    ///< Only with `-o wide`.
  bool is_time = false; ///< A time that is shown as its age: "5m".
  /// Makes the value if no single field has it, such as "2" for the number of
  /// entries of a Secret. Null: it is the one at `path`.
  std::string (*text)(const json::object& document) = nullptr;
};

/// The columns that nearly all kinds have.
inline constexpr column name_column{"Name", "metadata.name",
                                    "Name of the object."};
inline constexpr column age_column{"Age", "metadata.creationTimestamp",
                                   "How long ago it was created.", false, true};
inline constexpr column ready_column{"Ready", "status.conditions[Ready].status",
                                     "Whether it does what it is for."};
inline constexpr column reason_column{
  "Reason", "status.conditions[Ready].reason", "Why it is not ready."};
inline constexpr column url_column{"URL", "status.address.url",
                                   "Where events for it are sent."};

/// What is known of an object that nothing runs.
struct standing {
  /// `Ready` is made from them. None: the object has no conditions at all.
  std::vector<condition> conditions;
  json::object status; ///< Further members of the status: {"phase": "Active"}.
};

/// Which names Kubernetes allows for a kind.
enum class name_form : uint8_t {
  label,     ///< "a-1": at most 63 characters.
  subdomain, ///< Also dots; at most 253 characters.
  segment,   ///< Whatever fits between two slashes, such as "system:admin".
};

/// Versions of the protocol between nodes. A node of version 1 stops when it
/// meets an object of a kind that it does not know.
inline constexpr uint32_t first_protocol = 1; ///< Of main 5d0f273.
inline constexpr uint32_t objects_protocol = 2;
inline constexpr uint32_t sources_protocol = 3;
inline constexpr uint32_t groups_protocol = 3;
inline constexpr uint32_t filters_protocol = 3;
inline constexpr uint32_t flows_protocol = 3;

/// One kind of object.
struct resource_kind {
  std::string_view group;   ///< "messaging.knative.dev"; empty: the core group.
  std::string_view version; ///< "v1"
  std::string_view name;    ///< "Channel"
  std::string_view plural;  ///< "channels"
  std::string_view singular; ///< "channel"
  std::string_view about;    ///< What it is for: one sentence.
  std::span<const std::string_view> short_names = {}; ///< "ch"
  std::span<const std::string_view> categories = {};  ///< "all", "knative"
  /// Other versions in which the same objects are read and written: only
  /// `apiVersion` differs.
  std::span<const std::string_view> aliases = {};
  bool is_namespaced = true;
  name_form names = name_form::subdomain;
  uint32_t since = objects_protocol; ///< Nodes that know the kind.

  /// An object's fields beside apiVersion, kind and metadata.
  const schema* fields = &schemas::any;
  std::span<const column> columns = {}; ///< All of them, NAME and AGE, too.
  /// What `describe` and tables must not show: "data" of a Secret.
  std::string_view secret_field = {};

  kind_role role = kind_role::nothing;
  /// Of several objects on one log the one with the lowest rank has its
  /// options used.
  uint8_t rank = 0;
  /// Its objects have nothing in common with those of other kinds of the same
  /// role and name: a Broker does not share the log of a Channel.
  bool has_own_names = false;
  /// A flow takes events in the Channel that has its name and this ending.
  std::string_view log_suffix = {};

  /// Rules beyond the schema: may `given` be stored, in place of `current` if
  /// that is not null? Null: there are none.
  result<void> (*admit)(const json::object& given, const json::object* current)
    = nullptr;
  /// What the server fills in before an object is stored, such as a Secret's
  /// `data` from its `stringData`. Null: nothing.
  void (*complete)(json::object& given) = nullptr;
  /// Reads what the role needs; null for the others.
  result<channel_manifest> (*read_log)(const json::object& document) = nullptr;
  result<subscription_manifest> (*read_subscription)(
    const json::object& document)
    = nullptr;
  /// Of a source: what it is to do. Where it sends to is read by `read_sink`.
  /// @errors `ec::invalid_resource`: shown in its conditions. The failure's
  ///   `field` is their reason, such as "SecretNotFound"
  result<std::shared_ptr<const source_plan>> (*read_source)(
    const json::object& document, const source_context& in)
    = nullptr;
  /// Of a flow: the objects that it needs.
  std::vector<flow_part> (*read_flow)(const json::object& document) = nullptr;
  /// The objects that its status depends on. Without a role, it is ready if
  /// they exist.
  std::vector<reference> (*refers_to)(const json::object& document) = nullptr;
  /// Other names for the conditions of the role: {"BackingChannelReady",
  /// "Provisioned"}. A second row with the same first name makes two of it; an
  /// empty second name leaves the condition out.
  struct renamed {
    std::string_view from;
    std::string_view to;
  };
  std::span<const renamed> condition_names = {};
  /// Judges an object that nothing runs. Null: it has no status.
  standing (*judge)(const json::object& document, const service_map& services)
    = nullptr;
  /// Where events for this object go: "http://…", if others can refer to it.
  /// Null: it has no address.
  resolution (*address)(const json::object& document,
                        const service_map& services)
    = nullptr;

  /// "messaging.knative.dev/v1"; "v1" for the core group.
  std::string api_version() const;
  /// What all keys of the kind begin with: "channels.messaging.knative.dev/".
  std::string key_prefix() const;
  /// Key of one object, as `storage::put_resource` has it.
  std::string key(std::string_view namespace_name, std::string_view name) const;
  /// The name of what runs for an object: "orders" for a Channel, and
  /// "brokers/orders" for a Broker.
  std::string run_name(std::string_view object_name) const;
  /// Whether events for its objects go to the log that `run_name` names.
  bool has_log() const {
    return role == kind_role::log || role == kind_role::flow;
  }
};

/// All kinds, in the order in which discovery shows their groups.
std::span<const resource_kind* const> kinds();

/// The first kind of a role.
const resource_kind& kind_of(kind_role role);

/// The kind that a URL names.
/// @errors `ec::not_found`; the detail lists what exists
result<const resource_kind*> find_kind(std::string_view group,
                                       std::string_view version,
                                       std::string_view plural);

/// The kind that a manifest or a reference names; null: there is none.
const resource_kind* kind_of_manifest(std::string_view api_version,
                                      std::string_view name);

/// The kind that a stored key belongs to; null: this version knows no such.
const resource_kind* kind_of_key(std::string_view key);

/// The key by which the log or the subscription of an object is found:
/// "shop/orders" for a Channel, "shop/brokers/orders" for a Broker.
std::string run_key(const resource_kind& kind, std::string_view namespace_name,
                    std::string_view name);

/// The views live as long as the key that they were taken from.
struct named_object {
  const resource_kind* kind = nullptr; ///< Null: no object has such a key.
  std::string_view namespace_name;
  std::string_view name;
};

/// The reverse of `run_key`. Of kinds that share their keys it answers the
/// first. It neither allocates nor checks the characters of the names.
named_object named_by(kind_role role, std::string_view key);

/// The stored keys of all objects that would have this `run_name`.
std::vector<std::string> keys_of(kind_role role,
                                 std::string_view namespace_name,
                                 std::string_view run_name);

/// Where events for an object go: to its log, or where its kind says. If there
/// is no such place, the message says what the user has to set.
resolution address_of(const resource_kind& kind, const json::object& document,
                      const service_map& services);

/// The same for a reference, as `target_finder` has to answer it.
/// @param document the object that it names; null: there is none. Of a Channel
///   only that matters. A Service that is in `services` needs no object.
resolution address_of(const reference& to, const json::object* document,
                      const service_map& services);

/// Checks all of a manifest: apiVersion and kind against `kind`, metadata, the
/// schema, then the kind's own rules. `given` has its namespace and name filled
/// in.
/// @errors `ec::invalid_resource`, `ec::immutable_field` with the field's path
result<void> admit(const resource_kind& kind, const json::object& given,
                   const json::object* current);

} // namespace eventd::actors
