// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <vector>

#include "runtime/gateway/bus/log_erase.hpp"

/// Erases what eventd keeps of events outside their logs.
namespace eventd::runtime {

/// Makes the Subscriptions, Triggers and Replays of the logs that ask for it
/// drop the erased events, and notes their answers there.
/// @param logs all in one namespace
task<> tell_followers(const event_search& search, std::span<erased_log> logs);

/// Erases the parked and failed events of all sources of a namespace, and
/// returns the outcome for each.
task<result<std::vector<erased_log>>>
erase_in_sources(const event_search& search, std::string space,
                 actors::erase_selection selection);

/// Takes the values of the erase's filter out of the objects that eventd has
/// made for these logs. An EventType loses such a source, and a Replay with
/// such a filter is deleted. One that still has other events to send stays, as
/// a problem of its log.
task<result<void>> forget_filter_values(bus& on, std::span<erased_log> logs,
                                        discovered_types& types,
                                        actors::erase_selection selection);

} // namespace eventd::runtime
