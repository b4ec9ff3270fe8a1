// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/base/protocol/groups.hpp"
#include "runtime/base/cloudevents/json_fields.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"

/// The JSON of members, which is the same in all protocols. Pure.
namespace eventd::runtime {

/// Returns "namespace/name" of a channel or group. A name without a namespace
/// is in "default".
/// @errors `ec::invalid_request`
result<std::string> full_name(std::string_view text);

/// @errors `ec::invalid_request` if a member cannot have this id
result<void> check_member_id(std::string_view id);

/// Returns a member with a new lease and the settings from `in`. It reports
/// wrong settings to `in`.
actors::group_member read_member(cloudevents::json_fields& in,
                                 const std::string& group, std::string id,
                                 bool is_session);

/// Adds `revision`, and `holder` and `fence` if the group has a holder.
void write_mark(cloudevents::json_object_writer& out,
                const actors::group_mark& mark);

/// One message to a watcher.
struct presence_note {
  std::string_view change; ///< "snapshot", "join", "update" or "leave".
  uint64_t revision = 0;
  std::string json; ///< An object that is not empty.
};

/// Turns an answer to `group_verb::members` into a snapshot or a list of
/// changes.
std::vector<presence_note> notes_of(const actors::group_answer& answer);

/// Returns the key of the channel that gets the member's will. It is empty if
/// the member has no will.
std::string channel_of_will(const std::string& group,
                            const actors::group_member& member);

} // namespace eventd::runtime
