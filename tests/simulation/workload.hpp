// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string>

#include <boost/json/object.hpp>

#include "tests/simulation/full_cluster.hpp"

namespace eventd::tests {

/// Uses one feature of a `full_cluster`, and checks its guarantees. It reports
/// a violation to `full_cluster::fail`.
class workload {
public:
  explicit workload(full_cluster& cluster) : cluster_(cluster) {}
  virtual ~workload() = default;

  /// Creates its objects, and then uses them until `wind_down`.
  virtual void begin() = 0;
  /// Acts as the servers that it needs, and ignores requests to others.
  virtual void serve(size_t, const caf::message&,
                     const full_cluster::answer_with&) {}
  void wind_down() { is_winding_down_ = true; }
  /// Returns what eventd still has to do, or an empty string.
  virtual std::string debt() const = 0;

  /// Returns the number of completed steps. A run without any proves nothing.
  size_t steps() const { return steps_; }

protected:
  /// Applies a manifest in the namespace `default`. Like a client, it tries
  /// again at any node after a failure that may pass.
  void apply(const boost::json::object& manifest, std::function<void()> then);
  /// The same for events.
  void publish(const std::string& channel, const event_batch& events,
               std::function<void()> then);

  static boost::json::object manifest(const std::string& kind,
                                      const std::string& name,
                                      boost::json::object annotations = {},
                                      boost::json::object spec = {});
  static boost::json::object reference(const std::string& kind,
                                       const std::string& name);

  full_cluster& cluster_;
  bool is_winding_down_ = false;
  bool may_run_programs_ = true; ///< For `apply`.
  size_t steps_ = 0;
};

/// Changes ConfigMaps. A read on any node shows each change that was answered,
/// and the watch on each node is complete, in order, and prompt.
std::unique_ptr<workload> make_watch_workload(full_cluster& cluster);

/// Reads a channel at each node, from its own copy if it can. A read has all
/// that was acknowledged before it began, and nothing that was not committed.
std::unique_ptr<workload> make_read_workload(full_cluster& cluster);

/// Looks events up in the copy of each node, while its index files are damaged.
/// A lookup finds exactly what a scan of the same copy does.
std::unique_ptr<workload> make_lookup_workload(full_cluster& cluster);

/// Writers race with conditions, and repeat their requests without a dedup
/// window. No accepted append has a matching event between its offset and
/// itself, none is stored twice or in part, and each refusal names its
/// conflict.
std::unique_ptr<workload> make_condition_workload(full_cluster& cluster);

/// Erases events while retention trims, files are rewritten, and entries are
/// damaged. Each read and a Subscription get exactly the events that are not
/// erased, and in the end no node has the bytes of the others.
std::unique_ptr<workload> make_erase_workload(full_cluster& cluster);

/// Changes the filter of a Subscription. It applies to all later events.
std::unique_ptr<workload> make_filter_workload(full_cluster& cluster);

/// Edits a source while it sends, into channels with a short retention and no
/// dedup window. No event is missed or doubled.
std::unique_ptr<workload> make_source_workload(full_cluster& cluster);

/// Members join, leave and fall silent. Holders never overlap, no member is
/// lost within its lease, and each job is done.
std::unique_ptr<workload> make_group_workload(full_cluster& cluster);

/// Some events are bad, members are lost, the Subscription is paused, and
/// retention is short. Each event is delivered, listed as failed, counted as
/// lost or shown as waiting, and in the end no sound one waits.
std::unique_ptr<workload> make_backlog_workload(full_cluster& cluster);

/// Clients publish to an exchange, and consume, requeue and reject. Nothing
/// that was confirmed is missing, each publisher's order holds, and retention
/// removes only what was consumed.
std::unique_ptr<workload> make_queue_workload(full_cluster& cluster);

/// The same, but the consumers come only when all disks, or a quota, are full.
/// They empty all queues, publishers are let in again, and no disk runs out.
std::unique_ptr<workload> make_full_disk_workload(full_cluster& cluster);
std::unique_ptr<workload> make_full_quota_workload(full_cluster& cluster);

/// Publishes events for later without a dedup window, repeats some and cancels
/// some. Each enters once and never early, unless a cancel has said otherwise.
std::unique_ptr<workload> make_later_workload(full_cluster& cluster);

/// Publishes messages with priorities and TTLs, and consumes them at the end.
/// None is lost or expires early, and higher priorities come first.
std::unique_ptr<workload> make_expiry_workload(full_cluster& cluster);

/// Replays ranges of a channel. Each replay sends all of its range and no more.
std::unique_ptr<workload> make_replay_workload(full_cluster& cluster);

/// Publishes to a channel for each shard, with large events if bandwidth is
/// limited. In the end, each acknowledged event is read at its offset.
std::unique_ptr<workload> make_archive_workload(full_cluster& cluster);

/// A Service gets good, broken and unapproved templates, and its traffic moves.
/// None without approval starts, none that dies at once gets an event, no event
/// is lost, and in the end a good one serves.
std::unique_ptr<workload> make_rollout_workload(full_cluster& cluster);

} // namespace eventd::tests
