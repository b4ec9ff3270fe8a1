// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/protocol/atoms.hpp"
#include "actors/source/outside.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::outside_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::outside_answer)

namespace eventd::actors {

/// Role: OUTSIDE. Does for sources what is not for actors: it calls servers,
/// reads files and runs programs. Played by runtime/source and by tests.
using outside_actor = caf::typed_actor<
  // Does it for a lane, whose name is unique on this node.
  // Fails: unreachable, timeout, not_found, invalid_request, overloaded,
  // io_error; the detail is a sentence for the user.
  caf::replies_to<atom::call, std::string,
                  outside_request>::with<outside_answer>,
  // The lane is over: ends what it had opened, and what it had asked for.
  caf::reacts_to<atom::stop, std::string>>;

} // namespace eventd::actors
