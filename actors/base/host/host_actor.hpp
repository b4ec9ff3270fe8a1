// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/base/host/host_request.hpp"
#include "actors/base/protocol/atoms.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::host_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::host_answer)

namespace eventd::actors {

/// HOST calls servers, reads files and runs programs for sources, because
/// actors must not block. runtime/node/host implements it, and tests have
/// fakes.
using host_actor = caf::typed_actor<
  // Carries out the request of a reader, whose name is unique on this node.
  // Fails: unreachable, timeout, not_found, invalid_request, overloaded,
  // io_error. The detail is a sentence for the user.
  caf::replies_to<atom::call, std::string, host_request>::with<host_answer>,
  // The reader has ended. HOST closes what it had opened, and cancels its
  // requests.
  caf::reacts_to<atom::stop, std::string>>;

} // namespace eventd::actors
