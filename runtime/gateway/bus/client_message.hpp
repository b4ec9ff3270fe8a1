// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include "actors/base/protocol/conditions.hpp"
#include "actors/base/protocol/groups.hpp"
#include "runtime/gateway/bus/read_query.hpp"

namespace eventd::runtime {

enum class session_op : uint8_t {
  beat,
  // These begin a stream:
  subscribe,
  join,
  watch,
  // These belong to one:
  credit,
  end,    ///< `unsubscribe`, `leave`
  member, ///< `ack`, `answer`, `progress`, `drain`, `beat` with a sid
  // Requests:
  publish,
  call,
  cancel,
};

/// The fields of a client's message that the answer repeats.
struct message_tag {
  std::optional<uint64_t> sid = {};
  std::optional<uint64_t> id = {};
};

/// One validated message of `eventd.v1`. See docs/reference/websocket.md.
struct client_message {
  session_op op = session_op::beat;
  std::string_view op_name; ///< For the log. Empty if it is unknown.
  message_tag tag;
  /// If it is set, the message is refused. `op` and `tag` are then filled in as
  /// far as they are known.
  std::optional<failure> problem;

  std::string channel; ///< "namespace/name"
  read_query query;    ///< It has an epoch if the client recovers.
  std::optional<uint64_t> credit;
  std::string_view event; ///< A view of the message.
  std::optional<actors::delivery_time> when;
  std::optional<actors::append_condition> condition;

  actors::group_request request;
  /// While a stream holds this, its permission is checked regularly.
  std::shared_ptr<const void> right;

  bool begins_stream() const {
    return op >= session_op::subscribe && op <= session_op::watch;
  }
};

/// Pure. @pre `text` is UTF-8
client_message read_client_message(std::string_view text);

/// Reads the one message that a polling member has posted. It needs no sid.
/// The verb does not name the member yet.
/// @errors `ec::invalid_request`
result<actors::group_verb::any> read_posted_message(std::string_view text);

} // namespace eventd::runtime
