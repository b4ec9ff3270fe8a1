// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "actors/cluster/link/translation.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/error.hpp"

/// Serialises the messages that actors send to other nodes. Threads: any.
namespace eventd::actors {

/// Returns the error for bytes from another node that cannot be read.
failure unreadable_message(const char* what);

void put_failure(std::string& out, const failure& x);
failure read_failure(storage::byte_reader& in);

/// Appends the message as a node of this protocol version reads it. Returns
/// false if it has a type that CAF cannot write.
bool put_message(caf::actor_system& system, std::string& out, call_name call,
                 call_part part, caf::message x, uint32_t version);

/// Reads what `put_message` has written, and leaves the tail in `bytes`.
/// @errors `ec::corrupt_record`
result<caf::message> read_message(caf::actor_system& system,
                                  std::string_view& bytes);

} // namespace eventd::actors
