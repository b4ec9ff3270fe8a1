// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"

/// Events as lines of JSON text, handled without parsing what is not needed:
/// a replay moves more than a million lines a second, and no byte of the data
/// may change. Pure; any thread; never blocks.
namespace eventd::tools {

/// One member of a JSON object, as views into its text.
struct json_member {
  std::string_view key;   ///< Between its quotes, not unescaped.
  std::string_view value; ///< Raw text: `"a"`, `12`, `{"x":1}`.
};

/// The members of the outermost object, in their order.
/// @errors `ec::invalid_event`: not one JSON object.
result<std::vector<json_member>> members_of(std::string_view object);

/// What the server added to an event that was read.
struct server_marks {
  std::optional<uint64_t> offset = {}; ///< `eventdoffset`.
  std::string_view time = {};  ///< `eventdtime`, RFC 3339; may be empty.
  std::string_view trace = {}; ///< `eventdtrace`; may be empty.
};

struct copy_options {
  bool for_old_server = false; ///< Keeps only what eventd 0.12 takes.
  /// An event without `time` gets the one at which it was stored. An AMQP
  /// message does not, because its properties must stay as they are.
  bool keeps_time = false;
  bool may_be_edited = false; ///< Its members may not be in the server's order.
};

/// Finds the server's marks and appends to `out` the event without any member
/// that begins with "eventd", except those that a copy needs. The other bytes
/// stay as they were.
/// `{"id":"1","eventdoffset":"7"}` appends `{"id":"1"}` and answers offset 7.
/// @errors `ec::invalid_event`: not one JSON object; `out` is unchanged.
result<server_marks> append_unmarked(std::string& out, std::string_view line,
                                     copy_options how = {});

} // namespace eventd::tools
