// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/object.hpp>

#include "runtime/gateway/bus/event_search.hpp"
#include "runtime/gateway/rest/replay_query.hpp"

namespace eventd::runtime {

/// A Replay that is ready to be created.
struct replay_plan {
  boost::json::object document;
  uint64_t matching = 0; ///< Counted only for a dry run, and for `last`.
  boost::json::array warnings = {};
  read_account account = {}; ///< It has filter errors only after a count.
};

/// Turns the bounds of a request into offsets. It changes nothing.
/// @param through the Subscription or Trigger
/// @errors those of `bus::find_log` and `range_in`; `ec::overloaded`
task<result<replay_plan>> plan_replay(const event_search& search,
                                      actors::object_ptr through,
                                      replay_query query);

} // namespace eventd::runtime
