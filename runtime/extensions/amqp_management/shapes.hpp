// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>

#include "actors/kind/queues/queues.hpp"

/// The JSON of RabbitMQ's management API. A request and an entry of the
/// definitions have the same fields. Pure.
namespace eventd::runtime::management {

namespace json = boost::json;

enum class form : uint8_t {
  name, ///< 1 to 255 bytes.
  key,  ///< Up to 255 bytes.
  text,
  flag,
  number,
  table,
  tags, ///< A list of texts, or one text with commas.
};

struct member {
  std::string_view key;
  form type = form::name;
  /// As JSON; "null" leaves the member out. If empty, the member is required.
  std::string_view fallback = {};
};

using shape = std::span<const member>;

inline constexpr auto vhost_shape = std::to_array<member>({
  {"name"},
  {"description", form::text, "null"},
  {"tags", form::tags, "null"},
  {"default_queue_type", form::text, "null"},
});

inline constexpr auto user_shape = std::to_array<member>({
  {"name"},
  {"password", form::text, "null"},
  {"password_hash", form::text, "null"},
  {"hashing_algorithm", form::text, "null"},
  {"tags", form::tags, "[]"},
  {"loopback_only", form::flag, "null"},
});

inline constexpr auto permission_shape = std::to_array<member>({
  {"user"},
  {"vhost"},
  {"configure", form::text},
  {"write", form::text},
  {"read", form::text},
});

inline constexpr auto topic_shape = std::to_array<member>({
  {"user"},
  {"vhost"},
  {"exchange", form::key},
  {"write", form::text},
  {"read", form::text},
});

inline constexpr auto policy_shape = std::to_array<member>({
  {"name"},
  {"vhost"},
  {"pattern", form::text},
  {"apply-to", form::text, R"("all")"},
  {"definition", form::table},
  {"priority", form::number, "0"},
});

inline constexpr auto queue_shape = std::to_array<member>({
  {"name"},
  {"vhost"},
  {"type", form::text, "null"},
  {"durable", form::flag, "false"},
  {"auto_delete", form::flag, "false"},
  {"arguments", form::table, "{}"},
});

inline constexpr auto exchange_shape = std::to_array<member>({
  {"name", form::key},
  {"vhost"},
  {"type", form::name, R"("direct")"},
  {"durable", form::flag, "false"},
  {"auto_delete", form::flag, "false"},
  {"internal", form::flag, "false"},
  {"arguments", form::table, "{}"},
});

inline constexpr auto binding_shape = std::to_array<member>({
  {"source", form::key},
  {"vhost"},
  {"destination"},
  {"destination_type"},
  {"routing_key", form::key, R"("")"},
  {"arguments", form::table, "{}"},
});

/// Returns the members of the shape, each in its proper type. Like RabbitMQ, it
/// takes "true" and "5", ignores other members, and takes [] for {}.
/// @errors `ec::invalid_request`, which begins with the member's key
result<json::object> read_shape(const json::object& given, shape wanted);

/// Returns the bytes of a name or key.
inline std::string bytes_at(const json::object& entry, std::string_view key) {
  return actors::from_stored(actors::string_at(entry, key));
}

/// @errors `ec::invalid_request`: a name is too long, or it is nested too deep
result<std::string> encode_table(const json::object& table);

/// Returns the properties of a message. @errors `ec::invalid_request`
result<std::string> encode_properties(const json::object& given);

/// Encodes all but letters, digits, dots, hyphens and underscores.
std::string percent_encoded(std::string_view bytes,
                            std::string_view space = "%20");

/// Returns the text that tells a binding from others between the same ends.
std::string properties_key(const actors::queue_binding& binding);

} // namespace eventd::runtime::management
