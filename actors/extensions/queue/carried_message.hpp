// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/extensions/queue/message.hpp"

/// An event that has left its queue or exchange carries its message in a
/// private header (decision 52). Unlike an envelope, that header does not mean
/// that the event is routed already. Older nodes ignore it. Pure.
namespace eventd::actors {

/// Beside an envelope, it is empty, and only marks the message as a copy.
inline constexpr std::string_view carried_header = "eventd-amqp-carried";

struct carried_message {
  std::string key;
  std::string properties;
  std::optional<std::string> body = {}; ///< If it is not the event's data.

  /// Returns the message of an event that has an envelope, or carries one.
  static std::optional<carried_message> of(const event_view& event);

  /// Reads bytes from outside. The caller must still judge the user_id.
  /// @errors `ec::invalid_event`: AMQP would refuse such a message
  static result<carried_message> parse(std::string_view bytes);

  /// [short key][long properties], and maybe [long body].
  std::string encode() const;

  /// The result points into this object.
  message_properties parsed() const {
    return envelope{{}, key, properties}.parsed();
  }

  /// Consumers trust the user_id. This moves one that nobody vouches for to
  /// the header x-eventd-user-id.
  void demote_user_id();

  /// Makes the data of the event its body, as in binary mode.
  /// @param content_type of that data; empty: none
  void use_event_data(std::string_view content_type);

  /// @param to empty: removes the header
  void rename_header(std::string_view from, std::string_view to);
};

/// Returns views of the message that the event carries.
std::optional<envelope> carried_envelope(const event_view& event);

/// Returns a property of the message that the event is or carries, or "".
inline std::string_view stored_property(const event_view& event,
                                        property name) {
  auto message = envelope::of(event);
  if (!message)
    message = carried_envelope(event);
  return message ? message->parsed().get(name) : "";
}

/// Returns the properties of a copy without as many "ce-" headers as it takes
/// to fit. Returns none for an original, or if that is not enough.
std::optional<std::string> copy_within(const event_view& event,
                                       const envelope& x, size_t bytes_max);

/// Returns why a publisher may not send these properties, or an empty text.
/// @pre the table of headers is valid
std::string problem_with_properties(message_properties& x);

} // namespace eventd::actors
