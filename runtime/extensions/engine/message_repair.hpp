// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <forward_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/container/small_vector.hpp>

#include "runtime/extensions/engine/message.hpp"

namespace eventd::runtime::engine {

/// Returns what follows the prefix of a binding in the name of a header.
std::optional<std::string_view> after_prefix(std::string_view name);

/// Whether a header with such a prefix has a value for this attribute.
bool has_prefixed(const message_view& x, std::string_view name);

std::string_view content_type_of(const message_view& x);

/// Returns the AMQP message that a channel has written, or an empty text.
std::string message_in_headers(const message_view& x);

/// Returns what a sink must know to decode the body, such as "gzip", if
/// anything. The event has it in this extension.
std::string_view encoding_of(const message_view& x);
inline constexpr std::string_view encoding_extension = "contentencoding";

/// Removes white space and NUL from both ends.
std::string_view without_blanks(std::string_view x);

/// The event that a message claims to be, before any check. Its producer cannot
/// be told of a mistake, so we repair what the HTTP API would refuse.
/// It points into the message. Pure.
struct claimed_event {
  spec_version version = spec_version::v1_0;
  boost::container::small_vector<attribute_view, 12> attributes;
  data_kind kind = data_kind::none;
  std::string_view data;
  /// The first thing that was dropped or changed. It is mostly empty.
  std::string flaw;
  /// Its id or source was changed, so another event may have them, too.
  bool is_renamed = false;
  cloudevents::arena memory;

  /// Takes a missing or unknown version for 1.0.
  void set_version(std::string_view text);

  /// Reads binary mode. Returns false if the headers claim no event.
  bool read_headers(const message_view& x, actors::engine_kind from,
                    std::string_view content_type);

  /// Reads and repairs structured mode. Returns whether the text names a
  /// version of CloudEvents.
  /// @errors it is no JSON object, or it is unclear what its data is
  result<bool> read_json(std::string_view text);

  /// Changes or drops attributes until a draft takes them all.
  void repair();

  /// Returns the last value of an attribute. It is empty if there is none.
  std::string_view value_of(std::string_view name) const;

  void note(std::string_view name, std::string_view problem);

  /// Returns a view that is valid as long as this object.
  std::string_view keep(std::string text) {
    return texts.emplace_front(std::move(text));
  }

  std::forward_list<std::string> texts;
};

} // namespace eventd::runtime::engine
