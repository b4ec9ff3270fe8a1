// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

/// The version of the protocol between nodes that has brought each feature. Use
/// one only if `member_versions` says that the other nodes speak its version.
/// Released numbers never change.
namespace eventd::actors::feature {

using version = uint32_t;

/// This build's version. It rises once for each release with a new feature.
inline constexpr version newest = 15;

// -- released in 0.1.0 --------------------------------------------------------

/// Channels, Subscriptions, and all that is not listed below.
inline constexpr version first_release = 1;

// -- released in 0.3.0-1 ------------------------------------------------------

/// Further kinds, and changes that go to the CONTROLLER of another node.
inline constexpr version objects = 2;
/// Their kinds and positions, and calls to the CONTROLLER of any node.
inline constexpr version sources = 3;
/// Their kind, their members in the log, and calls to a GROUP.
inline constexpr version groups = 3;
/// Brokers, Triggers, filters, and the count of their errors.
inline constexpr version filters = 3;
/// Sequences, Parallels and EventTypes.
inline constexpr version flows = 3;

// -- released in 0.3.0-2 ------------------------------------------------------

/// `await`, `probe`, and reports by prefix or number.
inline constexpr version effects = 4;
/// A source's claim of a CHANNEL, and its rows of changes.
inline constexpr version claims = 4;
/// A row for each member of a group.
inline constexpr version member_rows = 4;
/// Members that poll or drain, methods, and calls to the holder.
inline constexpr version polls = 4;
/// Their kinds, their logs, and calls to a PARTITION.
inline constexpr version engines = 4;
/// `inquire` of a SUBSCRIPTION, and its counts of failures.
inline constexpr version inquiries = 4;
/// Their kinds, Pods, and calls to a WORKLOAD.
inline constexpr version workloads = 4;
/// ResourceQuotas.
inline constexpr version quotas = 4;

// -- released in 0.4.0 --------------------------------------------------------

/// Named fields after a message, such as the backlog in a report.
inline constexpr version tails = 5;
/// Queues, exchanges, and calls to them.
inline constexpr version queues = 5;
/// Revisions, Routes and EventTransforms.
inline constexpr version revisions = 5;
/// RabbitmqBrokerConfigs.
inline constexpr version rabbitmq_config = 5;
/// Their commands and rows, calls to a SCHEDULE, and delayed exchanges.
inline constexpr version delayed_events = 6;

// -- released in 0.12.0 -------------------------------------------------------

/// Events in the position of a source.
inline constexpr version parked_events = 7;
/// Reports of fitness, and cordons.
inline constexpr version health_reports = 8;
/// The seal in the cursor of a queue. An older node would not remove it.
inline constexpr version seal = 8;
/// Deliveries that use the reserve, the `copies` of an exchange, and the
/// messages that a queue spills.
inline constexpr version overdraft = 9;
/// Calls to an ERASER.
inline constexpr version erasure = 9;
/// Binds as requests and rows of their own.
inline constexpr version binding_rows = 9;
/// Parts of a state, and pages of delayed events.
inline constexpr version state_parts = 9;
/// Replays.
inline constexpr version replays = 10;
/// Timer marks, and `get`, `send` and replacing of a delayed event.
inline constexpr version timers = 10;
/// A subscription takes its position before its subscriber exists.
inline constexpr version held_start = 10;
/// AmqpUsers, QueuePolicies, priorities, `peek`, and lists of connections.
inline constexpr version amqp_management = 11;
/// The short forms of a publish and its answer.
inline constexpr version short_forms = 12;

// -- released in 0.13.0 -------------------------------------------------------

/// Control connections, keepalives, surveys and sync counts.
inline constexpr version control_links = 13;
/// Held dead letters in cursors and reports.
inline constexpr version held_letters = 13;
/// A Replay knows how many of its events retention had removed.
inline constexpr version replay_accounts = 13;
/// WebhookSources, headers from a Secret, and delivery profiles.
inline constexpr version webhooks = 13;

// -- released in 0.14.0 -------------------------------------------------------

/// Logs that keep the fingerprints of removed events.
inline constexpr version fingerprint_logs = 14;
/// Notices of a stalled connection, and the padding that tests a link.
inline constexpr version link_tests = 14;

/// Cursors that say since when a queue is unused. An older leader would not
/// remove that when a client comes.
inline constexpr version unused_times = 14;
/// Protected logs, durations such as `forever` and `30d` in annotations, and
/// branches of a Parallel that move.
inline constexpr version safe_edits = 14;
/// Replies that are ignored, and the partition key of a webhook.
inline constexpr version strangers = 14;
/// Conditional appends.
inline constexpr version conditions = 14;
/// Erased events: their command and rows, and the calls about them.
inline constexpr version erased_events = 14;
/// Topics in which the subject chooses the partition.
inline constexpr version subject_partitions = 14;
/// Channels that move into an engine, and their sealed logs.
inline constexpr version moved_logs = 14;
/// A start with an offset for each partition.
inline constexpr version start_offsets = 14;
/// Reports of the engines that a node reaches, and the fault `engine`.
inline constexpr version engine_reports = 14;

// -- new in 0.15.0 ------------------------------------------------------------

/// Every message and stored form that 0.14 does not know.
inline constexpr version v0_15 = 15;

} // namespace eventd::actors::feature
