// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "runtime/extensions/engine/nats/client.hpp"

/// JetStream's API. All functions must be called on the client's loop, and call
/// their handlers there.
namespace eventd::runtime::engine::nats {

namespace json = boost::json;
using actors::engine_handler;

/// JetStream's numbers for the errors that we tell apart.
enum class api_error : uint16_t {
  none = 0,
  account_full = 10'002,
  no_peers = 10'005,
  unavailable = 10'008,
  no_consumer = 10'014,
  no_resources = 10'023,
  no_message = 10'037,
  off_for_account = 10'039,
  message_too_large = 10'054,
  no_stream = 10'059,
  no_cluster = 10'074,
  off = 10'076,
  headers_too_large = 10'097,
  size_required = 10'113,
  duplicate_in_process = 10'158,
};

inline api_error error_of(const failure& x) {
  return static_cast<api_error>(x.server_code);
}

/// Returns the failure of a request for a stream that does not exist.
failure missing_stream(const std::string& name);

/// These return the value at a JSON pointer, or else null, 0 or an empty text.
const json::value& value_at(const json::value& x, std::string_view pointer);
uint64_t number_at(const json::value& x, std::string_view pointer);
std::string_view text_at(const json::value& x, std::string_view pointer);

/// Says whether a text can be the name of a stream or a consumer.
bool is_valid_name(std::string_view x);

/// Calls "$JS.API.`verb`.`names`". If there is no answer, it tries up to
/// `tries` times within `limits::engine_timeout_ms`. A cluster drops requests
/// while it elects a leader.
void ask(client& to, const std::string& verb, const std::string& names,
         const json::object& body, int tries, engine_handler<json::value> then);

/// Gets a stream's configuration and state from its leader.
/// @param subject one whose messages are counted, too
void ask_stream(client& to, const std::string& stream,
                engine_handler<json::value> then,
                const std::string& subject = {});

/// Returns the subject to publish to. That of a Broker has two forms, and the
/// stream may take only the one that the plan does not have.
std::string subject_in(const json::value& config,
                       const actors::topic_plan& plan);

/// Returns when a stream was created, as a text that tells streams apart.
std::string_view creation_of(const json::value& info);

/// Creates a consumer that needs no acknowledgements. The server deletes it
/// when it has been idle for a while.
/// @param config says where it begins
void create_consumer(client& to, const std::string& stream, json::object config,
                     engine_handler<json::value> then);
void delete_consumer(client& to, const std::string& stream,
                     std::string_view name);

struct checked_stream {
  actors::topic_state state;
  json::value info;
};

// These two do what `actors::engine` says, but do not look for refusals.
void ensure_stream(client& to, const actors::topic_plan& plan,
                   const actors::topic_check& how,
                   engine_handler<checked_stream> then);
void remove_stream(client& to, const actors::topic_plan& plan,
                   engine_handler<bool> then);

/// Deletes the stream that `ensure_stream` has created for a dry run, if any.
void remove_trial(client& to, const actors::topic_plan& plan,
                  engine_handler<bool> then);

} // namespace eventd::runtime::engine::nats
