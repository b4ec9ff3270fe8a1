// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/base/host/program_requests.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/traffic.hpp"
#include "actors/objects/store/object_table.hpp"

namespace eventd::actors {

/// Whether whoever writes a template may thereby start a program.
enum class template_author : uint8_t {
  unknown, ///< An earlier release has stored it.
  allowed,
  lacks_right,
  node_too_old, ///< It is not known, because a member would not say.
};

/// A template with this annotation stays in the history of its Service. Only
/// the newest so many do, because later templates often inherit it.
inline constexpr std::string_view no_gc_key = "serving.knative.dev/no-gc";
inline constexpr size_t no_gc_revisions_max = 50;

/// One template that a workload has had.
struct revision {
  uint64_t number = 1; ///< It never changes, and its Pods have it.
  /// The number that users see. It grows if a Deployment returns to it.
  uint64_t serial = 1;
  template_author author = template_author::unknown;
  /// An earlier release has stored it, so it runs as it did then.
  bool is_inherited = true;
  int64_t ready_ms = 0;     ///< When it has proved itself, if it has.
  uint64_t withdrawals = 0; ///< How often it has failed after that.
  std::string reason = {};  ///< Why it has failed to prove itself.
  std::string message = {};
  image_pin pin = {};

  // The rest is not in the notes.
  json::object members = {}; ///< See `template_members`.
  std::string name = {};     ///< Of its Revision or ReplicaSet.
  bool is_stored = false;    ///< That object exists.

  bool is_ready() const { return ready_ms != 0; }
  bool is_withdrawn() const { return withdrawals > 0 && !is_ready(); }
  bool has_been_ready() const { return withdrawals > 0 || is_ready(); }
  bool has_no_gc() const;
};

/// What a history is read from, beside its workload.
struct history_context {
  const object_table& table;
  const workload_policy& allowed;
  const service_map& services;
};

/// The revisions of one workload. What is known of them is in its notes, which
/// is `status.eventd`, so one write changes all of it. Only the older templates
/// are in objects of their own. Pure. Threads: one.
class history {
public:
  /// Leaves out the revisions whose objects were deleted.
  /// @pre the arguments outlive it
  history(const resource_kind& of_kind, const json::object& workload,
          history_context context);

  const revision& present() const { return all.back(); }

  /// These return null if there is none.
  const revision* find(uint64_t number) const;
  const revision* find(std::string_view name) const;
  const revision* latest_ready(const revision* before = nullptr) const;

  /// Returns the one that comes back if the latest ready one fails.
  const revision* standby() const;

  /// Whether it gets a ReplicaSet. The standby is kept even if it gets none.
  bool is_shown(const revision& x) const;

  /// Whether it is the present or the latest ready one, or traffic names it.
  bool is_in_use(const revision& x) const;

  /// Returns the workload as it was with this template.
  json::object document_of(const revision& x) const;

  /// Returns the spec of a revision if eventd may start it. It may not if the
  /// Service has an address of its own, if `read_workload` refuses it, if the
  /// operator does not allow it, or if its author lacks the right.
  /// @errors `ec::invalid_resource`; its `reason` is that of a condition
  result<workload_spec> startable(const revision& x) const;

  /// Whether it is a Service with an address of its own.
  bool runs_elsewhere() const;

  /// Makes these members the present template, unless they are that already.
  void add(json::object members, template_author author);

  /// Forgets the oldest revisions that are not in use.
  void prune();

  json::object notes() const;

  const resource_kind& kind;
  const json::object& document;
  const history_context in;
  std::vector<revision> all; ///< By `serial`; never empty.
  /// What is in effect for a Knative Service. It is empty until one is ready.
  traffic_table traffic;

private:
  void read_templates();
  void read_table();
  std::string name_for(const revision& x) const;
};

/// Returns the kind that shows the revisions of this one, or null.
const resource_kind* kind_of_revisions(const resource_kind& kind);

/// Refuses a Knative Service whose template would take the place of another
/// revision that its traffic names.
/// @param old the stored Service, or null
/// @errors `ec::invalid_resource`
result<void> check_revision_name(const json::object& service,
                                 const json::object* old, history_context in);

/// Notes the next revision and its author, if the workload is new or its
/// template differs from that of `old`.
/// @param workload is about to be stored. It has the status of `old`, or none
void note_template(const resource_kind& kind, json::object& workload,
                   const json::object* old, template_author author,
                   history_context in);

} // namespace eventd::actors
