// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_map>

#include "actors/base/protocol/messages.hpp"
#include "actors/base/tracing/trace_context.hpp"

/// What a reply, a dead letter or a forwarded event inherits from the event
/// that a subscription has read: its lineage and its trace.
namespace eventd::actors {

/// Returns the value of the first header with exactly this name, or else "".
std::string_view header_value(const header_list& headers,
                              std::string_view name);

/// Returns the header with the lineage that the event has when this
/// subscription passes it on. It is the same for every attempt.
header_list::value_type lineage_after(const subscription_spec& spec,
                                      const channel_info& channel,
                                      log_offset offset,
                                      const event_view& event);

/// Returns the headers of `event` that a reply to it may need: its rounds and
/// its trace.
header_list headers_for_reply(const event_view& event);

/// Whether `reply` equals `cause` in all attributes that a channel uses to
/// detect duplicates. It then needs no `add_cause`, and keeps the dedup key
/// that all versions of eventd give it.
bool keeps_identity(const event_view& reply, const event_view& cause);

/// Adds the dedup key of `cause` to the digest of the lineage in `headers`. So
/// two events that get these headers are duplicates only if their causes are.
/// It uses no offset or epoch, because a restore changes those.
/// @param maker the uid of the transform, if any. The path does not have it.
void add_cause(header_list& headers, const event_view& cause,
               std::string_view maker = {});

/// Completes the headers of the replies of one subscription.
///
/// If two subscriptions in a loop answer each event, the events double in each
/// round, so a limit on the length of a chain does not end the loop. This class
/// therefore counts how often the replies to one published event come back.
class reply_marker {
public:
  /// Adds the lineage to `outcome.headers`, and the trace unless the answer has
  /// its own. Once replies have come back more than `rounds_max` times, it
  /// writes a lineage that channels refuse.
  /// @param inherited `lineage_after` and `headers_for_reply` of the event
  /// @pre `outcome.reply` holds one event
  void mark(std::string_view subscription_uid, const header_list& inherited,
            delivery_outcome& outcome);

private:
  uint32_t count_return(uint64_t origin);

  /// How often each origin came back. When `recent_` is full, it replaces
  /// `older_`. A loop that grows comes back often, so its count stays.
  std::unordered_map<uint64_t, uint32_t> recent_;
  std::unordered_map<uint64_t, uint32_t> older_;
};

} // namespace eventd::actors
