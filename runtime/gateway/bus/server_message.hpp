// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/gateway/bus/channel_feed.hpp"
#include "runtime/gateway/bus/client_message.hpp"
#include "runtime/gateway/bus/read_account.hpp"

/// Writes the messages that eventd sends in `eventd.v1`:
/// docs/reference/websocket.md. Pure.
namespace eventd::runtime {

/// A message that is being written:
/// `server_message{"left", tag}.string("reason", "left").end()`.
class server_message {
public:
  server_message(std::string_view op, const message_tag& tag);
  server_message(const server_message&) = delete;
  server_message& operator=(const server_message&) = delete;

  /// Adds nothing if the value is empty.
  server_message& string(std::string_view name, std::string_view value);
  /// @pre `name` needs no escapes
  server_message& number(std::string_view name, uint64_t value);
  server_message& raw(std::string_view name, std::string_view json);
  /// Adds nothing for a channel that is not in an engine.
  server_message& partition(std::optional<uint32_t> index);
  /// Adds nothing if no event was left out.
  server_message& account(const read_account& omitted);
  server_message& data(const actors::call_body& body);

  /// @param more a JSON object whose members are added, if it is not empty
  std::string end(std::string_view more = {});

private:
  std::string text_;
  cloudevents::json_object_writer out_{text_};
};

std::string error_message(const message_tag& tag, const failure& why,
                          bool ends_stream = false);

/// Returns an `event` for a subscription that is at this event.
std::string event_message(const message_tag& tag, const feed_place& at,
                          std::string_view json);

std::string published_message(const message_tag& tag,
                              const actors::append_result& appended);

/// Returns an `event`, `call` or `cancel` for a member.
std::string job_message(const message_tag& tag, const actors::group_job& job,
                        int64_t wall_ms);

/// Returns a `result` or `error` for a caller. @pre the call has ended
std::string result_message(const message_tag& tag, actors::call_view call);

} // namespace eventd::runtime
