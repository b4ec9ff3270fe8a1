// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/base/protocol/interfaces.hpp"

/// The messages that CONTROLLERs send, to their own node and to others.
namespace eventd::actors {

/// CONTROLLER, as the CONTROLLERs of all nodes see it.
using controller_node_actor = controller_actor::extend<
  // The newest reports of this node's SOURCEs.
  caf::replies_to<atom::sources,
                  report_query>::with<std::vector<source_report>>,
  // The number of the newest report, and the reports after the given number.
  caf::replies_to<atom::sources, uint64_t>::with<uint64_t,
                                                 std::vector<source_report>>,
  // About the failed events of the source with this key, wherever it runs.
  // Fails as SOURCE does, or: not_found, unreachable, peer_too_old.
  caf::replies_to<atom::inquire, std::string,
                  inquiry_request>::with<inquiry_answer>,
  // Answers once all that runs here knows the objects up to this version, and
  // the subscription with this uid, if there is one, has its place.
  // Fails: not_leader, not_ready, timeout.
  caf::replies_to<atom::await, raft_index, std::string>::with<raft_index>,
  // Answers once this node checks its callers by the objects up to this
  // version. Fails: not_leader, not_ready, timeout.
  caf::replies_to<atom::await, raft_index>::with<raft_index>,
  // Whether this node is connected to that one.
  caf::replies_to<atom::probe, uint64_t>::with<bool>>;

/// SUPERVISOR, as the CONTROLLERs of all nodes see it.
using supervisor_node_actor = supervisor_self_actor::extend<
  // From the SCHEDULE of the log with this id.
  caf::reacts_to<atom::report, channel_id, schedule_report>,
  // The newest reports of this node.
  caf::replies_to<atom::subs,
                  report_query>::with<std::vector<subscription_status>>,
  caf::replies_to<atom::chans, report_query>::with<std::vector<channel_status>>,
  // The number of the newest report, and the reports after the given number.
  caf::replies_to<atom::subs, uint64_t>::with<uint64_t,
                                              std::vector<subscription_status>>,
  // Answers once the subscription with this uid has its newest spec and a
  // durable place; false if it does not run here. With an empty uid, it answers
  // once all that was sent before has been passed on.
  caf::replies_to<atom::await, std::string>::with<bool>>;

} // namespace eventd::actors
