// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <caf/atom.hpp>
#include <caf/message.hpp>

#include "actors/base/protocol/features.hpp"
#include "actors/base/protocol/messages.hpp"
#include "storage/model/error.hpp"

/// Translates between the structs that actors send and what nodes of each
/// protocol version read. The last element of a message is its payload.
///
/// - A payload is sent as one string of named fields (named_fields.hpp). The
///   table of calls in translation.cpp tells the receiver its type.
/// - The payloads of inspect.hpp are older, and CAF writes their fields by
///   position. Their later fields have names, and follow the message as its
///   tail. older_nodes.hpp serves the nodes that do not know tails.
///
/// Threads: any.
namespace eventd::actors {

/// Tells calls apart. An answer has the name of its call.
struct call_name {
  call_target target = call_target::channel;
  caf::atom_value verb = {};
  bool wants_updates = false; ///< It asks for the reports after a number.
};

enum class call_part : uint8_t { request, answer };

call_name name_call(call_target target, const caf::message& request);

/// Returns the first protocol version that has this call.
uint32_t version_for(call_name call);

/// Turns `x` into what a node of this version reads, and returns its tail.
std::string to_wire(call_name call, call_part part, caf::message& x,
                    uint32_t version);

/// Undoes `to_wire`, whatever version the sender has.
/// @errors `ec::invalid_request`
result<void> from_wire(call_name call, call_part part, caf::message& x,
                       std::string_view tail);

} // namespace eventd::actors
