// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/inquiry.hpp"
#include "runtime/gateway/bus/event_search.hpp"

/// Finds the SUBSCRIPTIONs that a trace must ask.
namespace eventd::runtime {

/// A Subscription, Trigger or Replay of the channel.
struct traced_follower {
  actors::object_ptr object;
  actors::subscription_spec spec;
  std::string key = {}; ///< Of the SUBSCRIPTION for the event's partition.
  result<actors::inquiry_answer> answer
    = failure{ec::timeout, "the trace has taken too long"};
};

/// By the key of their log.
using follower_lists = std::map<std::string, std::vector<traced_follower>>;

/// Returns the Subscriptions and Triggers of a namespace.
/// @param only_name if set, those of other logs may be missing
task<result<follower_lists>> followers_in(bus& on, std::string space,
                                          std::string only_name);

/// Returns the Subscriptions and Triggers of the log with this key.
task<result<std::vector<traced_follower>>> followers_of(bus& on,
                                                        const std::string& log);

/// Adds those of their Replays whose range has the event.
task<result<void>> add_replays(bus& on, std::vector<traced_follower>& all,
                               const found_event& at);

} // namespace eventd::runtime
