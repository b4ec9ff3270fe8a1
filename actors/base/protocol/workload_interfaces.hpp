// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/groups.hpp"
#include "actors/base/protocol/workloads.hpp"

// The link sends these as named fields.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::proxied_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::proxied_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::log_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::log_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::end_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::end_answer)

namespace eventd::actors {

/// The requests that name a WORKLOAD by the key of its object. All can fail
/// with `not_ready`, and may then be repeated.
using workload_calls = caf::typed_actor<
  // Fails: no_responders (no instance has had room for some seconds, so none
  // has seen the request), unreachable, timeout, overloaded.
  caf::replies_to<atom::proxy, std::string,
                  proxied_request>::with<proxied_answer>,
  // Fails: not_found, invalid_request, overloaded.
  caf::replies_to<atom::read, std::string, log_request>::with<log_answer>,
  // Answers once its instances have ended.
  caf::replies_to<atom::stop, std::string, end_request>::with<end_answer>>;

/// The FORWARDER for all GROUPs and WORKLOADs.
using group_forwarder_actor = group_actor::extend_with<workload_calls>;

} // namespace eventd::actors
