// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/object/document.hpp"
#include "actors/base/object/schema.hpp"
#include "actors/base/protocol/features.hpp"
#include "actors/kind/condition.hpp"
#include "actors/kind/manifests.hpp"

/// A kind of object is one descriptor, and a row in actors/objects/registry.
namespace eventd::actors {

// Defined in actors/source/plan.hpp, which only sources need.
struct source_plan;
struct source_context;
// Defined in actors/kind/flows/flow.hpp.
struct flow_part;
// Defined in actors/kind/workloads/workload_spec.hpp.
struct workload_spec;

/// What runs the objects of a kind. Each role but `flow` has a runner.
enum class kind_role : uint8_t {
  nothing,      ///< They only store data.
  log,          ///< CHANNEL: all objects with one `run_key` share it.
  subscription, ///< SUBSCRIPTION: a cursor on a log, and a target.
  source,       ///< SOURCE: an origin, a position, and a sink.
  group,        ///< GROUP: members with leases, and their work.
  flow,         ///< The Channels and Subscriptions that they own.
  workload,     ///< WORKLOAD: instances of a program, and their requests.
};

/// One column of `kubectl get`, in the order in which it prints them.
struct column {
  std::string_view name; ///< "Ready".
  /// The path of its value: "status.address.url", "spec.ports[*].port", or
  /// "status.conditions[Ready].status" for a condition.
  std::string_view path;
  std::string_view about;
  bool wide = false;    ///< Only with `-o wide`.
  bool is_time = false; ///< A time that is shown as its age: "5m".
  /// Computes the value if no single field has it, such as "2" for the number
  /// of entries of a Secret. If null, the column shows the value at `path`.
  std::string (*text)(const json::object& document) = nullptr;
};

/// The columns that nearly all kinds have.
inline constexpr column name_column{"Name", "metadata.name",
                                    "Name of the object."};
inline constexpr column age_column{"Age", "metadata.creationTimestamp",
                                   "How long ago it was created.", false, true};
inline constexpr column ready_column{"Ready", "status.conditions[Ready].status",
                                     "Whether it is working."};
inline constexpr column reason_column{
  "Reason", "status.conditions[Ready].reason", "Why it is not ready."};
inline constexpr column url_column{"URL", "status.address.url",
                                   "Where events for it are sent."};

/// The conditions of an object, and the other members of its status.
struct computed_status {
  /// `Ready` is computed from them. If empty, the object has no conditions.
  std::vector<condition> conditions;
  json::object status; ///< Further members of the status: {"phase": "Active"}.
};

/// Which names Kubernetes allows for a kind.
enum class name_form : uint8_t {
  label,     ///< "a-1": at most 63 characters.
  subdomain, ///< Also dots; at most 253 characters.
  segment,   ///< Whatever fits between two slashes, such as "system:admin".
};

/// Which owners take an object with them when they are deleted.
enum class owner_rule : uint8_t {
  any,            ///< Those in its namespace, and cluster-scoped ones.
  cluster_scoped, ///< Only those that have no namespace.
  none,
};

/// The `aliases` of the kinds that are also served as v1beta1.
inline constexpr std::string_view v1beta1_alias[]{"v1beta1"};

/// One kind of object.
struct resource_kind {
  std::string_view group;   ///< "messaging.knative.dev"; empty: the core group.
  std::string_view version; ///< "v1"
  std::string_view name;    ///< "Channel"
  std::string_view plural;  ///< "channels"
  std::string_view about;   ///< What it is for: one sentence.
  std::span<const std::string_view> short_names = {}; ///< "ch"
  std::span<const std::string_view> categories = {};  ///< "all", "knative"
  /// Other versions in which the same objects are read and written: only
  /// `apiVersion` differs.
  std::span<const std::string_view> aliases = {};
  bool is_namespaced = true;
  name_form names = name_form::subdomain;
  uint32_t since = feature::objects; ///< The first protocol with this kind.
  /// Its objects belong to another one. Only eventd writes them, and no quota
  /// counts them.
  bool is_derived = false;

  /// An object's fields beside apiVersion, kind and metadata.
  const schema* fields = &schemas::any;
  std::span<const column> columns = {}; ///< All of them, NAME and AGE, too.
  /// What `describe` and tables must not show: "data" of a Secret.
  std::string_view secret_field = {};

  kind_role role = kind_role::nothing;
  /// If several objects share a log, the options of the one with the lowest
  /// rank apply.
  uint8_t rank = 0;
  /// Its objects share nothing with objects of another kind that have the same
  /// role and name. A Broker does not share the log of a Channel.
  bool has_own_names = false;
  /// A flow takes its events in the Channel whose name is the flow's name plus
  /// this suffix.
  std::string_view log_suffix = {};

  /// Checks the rules that the schema cannot express. `current` is the stored
  /// object that `given` would replace, or null. Optional.
  result<void> (*admit)(const json::object& given, const json::object* current)
    = nullptr;
  /// Fills in fields before the object is stored, such as a Secret's `data`
  /// from its `stringData`. Optional.
  void (*complete)(json::object& given) = nullptr;
  /// Returns warnings for whoever writes this admitted object, such as "PATH
  /// has no effect: why". actors/kind/warnings.hpp adds the general ones.
  /// Optional.
  std::vector<std::string> (*warn)(const json::object& document) = nullptr;
  /// These read what the runner needs. Each is set for one role only.
  result<channel_manifest> (*read_log)(const json::object& document) = nullptr;
  result<subscription_manifest> (*read_subscription)(
    const json::object& document) = nullptr;
  /// Returns what a source has to do. `read_sink` reads where its events go.
  /// @errors `ec::invalid_resource`, which the source shows in its conditions.
  ///   It has a `reason`, such as "SecretNotFound"
  result<std::shared_ptr<const source_plan>> (*read_source)(
    const json::object& document, const source_context& in) = nullptr;
  bool takes_webhooks = false;
  /// For how long the senders of a source repeat a webhook that has not got its
  /// success. If it is not 0, the source lets them retry instead of waiting.
  int64_t retry_window_ms = 0;
  /// Returns the objects that a flow consists of.
  std::vector<flow_part> (*read_flow)(const json::object& document) = nullptr;
  /// Returns what its instances run. A source and a flow can have this, too.
  /// @errors `ec::invalid_resource` if eventd does not start such an object.
  ///   It has a `reason`, such as "TemplateRefused"
  result<workload_spec> (*read_workload)(const json::object& document)
    = nullptr;
  /// Returns the objects that its status depends on. If the kind has no role,
  /// the object is ready when they all exist.
  std::vector<reference> (*refers_to)(const json::object& document) = nullptr;
  /// Renames a condition of the role: {"BackingChannelReady", "Provisioned"}.
  /// Two rows with the same `from` show the condition twice. An empty `to`
  /// leaves it out.
  struct renamed {
    std::string_view from;
    std::string_view to;
  };
  std::span<const renamed> condition_names = {};
  /// Returns the status of an object that depends on nothing else. If null, the
  /// object has no status.
  computed_status (*judge)(const json::object& document,
                           const service_map& services) = nullptr;
  /// Returns the URL that takes events for this object. If null, others cannot
  /// send to it.
  resolution (*address)(const json::object& document,
                        const service_map& services) = nullptr;

  /// A request with this subresource may create an object although the kind
  /// `is_derived`. Optional.
  std::string_view create_subresource = {};
  /// With this subresource, a node stores a derived object verbatim. Optional.
  std::string_view node_subresource = {};
  /// Refuses to delete an object that must always exist. Optional.
  result<void> (*admit_removal)(std::string_view name) = nullptr;
  owner_rule owners = owner_rule::any;
  /// Deleting an object first deletes everything in the namespace of its name.
  bool contains_objects = false;
  /// An object is deleted once its owner or its channel is gone. Requires
  /// `read_subscription`.
  bool needs_owner_and_channel = false;
  /// Even a new object changes how existing objects run.
  bool configures_others = false;
  /// `spec.traffic` divides requests among the object's revisions.
  bool splits_traffic = false;
  /// If eventd runs an object, it writes it again a second after a change. `kn`
  /// starts to watch after its change, and waits until it sees another write.
  bool repeats_writes = false;
  /// The Event to record whenever an object becomes ready. Optional.
  struct event_text {
    std::string_view reason;
    std::string_view message;
  };
  event_text ready_event = {};

  /// "channel"
  std::string singular() const;
  /// "messaging.knative.dev/v1"; "v1" for the core group.
  std::string api_version() const;
  /// Returns the start of all its keys: "channels.messaging.knative.dev/".
  std::string key_prefix() const;
  /// Returns the key of one object, as in `storage::put_resource`.
  std::string key(std::string_view namespace_name, std::string_view name) const;
  /// Returns the name of the object's log or subscription: "orders" for a
  /// Channel, and "brokers/orders" for a Broker.
  std::string run_name(std::string_view object_name) const;
  /// Whether events for its objects go to the log that `run_name` names.
  bool has_log() const {
    return role == kind_role::log || role == kind_role::flow;
  }
};

/// Returns the kind that a manifest or a reference names, or null. The registry
/// defines it. It is declared here because objects refer to those of any kind.
const resource_kind* kind_of_manifest(std::string_view api_version,
                                      std::string_view name);

/// Returns the key of the object's log or subscription: "shop/orders" for a
/// Channel, "shop/brokers/orders" for a Broker.
std::string run_key(const resource_kind& kind, std::string_view namespace_name,
                    std::string_view name);

/// Returns where events for a reference go: to its log, or to the address that
/// its kind gives. If it has neither, the message says what the user must set.
/// @param document the object that it names, or null if that does not exist. A
///   Service that is in `services` needs no object.
resolution address_of(const reference& to, const json::object* document,
                      const service_map& services);

/// Checks a whole manifest: apiVersion and kind, the metadata, the schema, and
/// then the kind's own rules. The namespace and name of `given` must be set.
/// @errors `ec::invalid_resource`, `ec::immutable_field` with the field's path
result<void> admit(const resource_kind& kind, const json::object& given,
                   const json::object* current);

} // namespace eventd::actors
