// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/bench/peer_link.hpp"
#include "tools/bench/publisher.hpp"

/// Measurements of connections that stay open, for eventd's sessions and for
/// their references. Each runs on the calling thread until the plan's time is
/// over, or until SIGINT. The first thing that goes wrong ends it with an
/// error, and so does a server that is silent for 30 s.
namespace eventd::bench {

/// Publishes single events on one connection, with `plan.batch` in flight: the
/// next one goes out as soon as one is acknowledged.
result<measurement> measure_pipeline(const publish_plan& plan, const peer& to);

/// The same with calls, which a member on a second connection answers with
/// their data. @pre the peer's dialect is for `traffic::calls`
result<measurement> measure_calls(const publish_plan& plan, const peer& to);

/// Sends events to `plan.connections` subscribers, the next one when all have
/// the last. It counts each copy as an event; a latency is that of the last.
result<measurement> measure_crowd(const publish_plan& plan, const peer& to);

} // namespace eventd::bench
