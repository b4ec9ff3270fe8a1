// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/message.hpp"
#include "tests/fixtures/test_events.hpp"

/// AMQP messages for tests.
namespace eventd::tests {

inline std::string amqp_table(const std::vector<actors::table_field>& fields) {
  std::string made;
  for (const auto& x : fields)
    actors::add_field(made, x);
  return made;
}

inline std::string amqp_properties(
  const std::vector<std::pair<actors::property, std::string>>& values) {
  actors::message_properties made;
  for (const auto& [name, value] : values)
    made[name] = value;
  return made.encode();
}

/// Returns a message to the exchange "ex" with the key "key", which was stored
/// at 1 000 ms.
inline event_batch amqp_message(uint64_t offset, std::string_view body = "body",
                                const std::string& properties
                                = amqp_properties({})) {
  auto made = actors::with_envelope(one_event("1", body)[0],
                                    {"ex", "key", properties}, body, 0);
  made.first_offset = log_offset{offset};
  made.stored_at = log_time{1'000};
  return made;
}

} // namespace eventd::tests
