// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/protocol/groups.hpp"
#include "runtime/cloudevents/json_fields.hpp"
#include "runtime/cloudevents/json_writer.hpp"

/// Members from and to JSON: the same over HTTP and WebSocket. Pure.
namespace eventd::runtime {

/// "namespace/name" of a channel or group; a name alone is in "default".
/// @errors `ec::invalid_request`
result<std::string> full_name(std::string_view text);

/// @errors `ec::invalid_request`: it cannot be the id of a member
result<void> check_member_id(std::string_view id);

/// A member with a new lease and the settings in `in`, which is told what is
/// wrong with them.
actors::group_member read_member(cloudevents::json_fields& in,
                                 const std::string& group, std::string id,
                                 bool is_session);

/// Adds `revision`, and `holder` and `fence` if there is a holder.
void write_mark(cloudevents::json_object_writer& out,
                const actors::group_mark& x);

/// One message to a watcher.
struct presence_note {
  std::string_view change; ///< "snapshot", "join", "update" or "leave".
  uint64_t revision = 0;
  std::string json; ///< An object that is not empty.
};

/// The answer to `group_verb::members`: its snapshot, or its changes.
std::vector<presence_note> notes_of(const actors::group_answer& x);

/// The key of the channel that the member's will is for; empty: it has none.
std::string channel_of_will(const actors::group_request& x);

} // namespace eventd::runtime
