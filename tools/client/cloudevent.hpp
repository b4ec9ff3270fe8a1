// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/model/error.hpp"
#include "storage/model/event.hpp"
#include "tools/client/http_client.hpp"

/// Events as a tool makes and sends them. Pure; any thread; never blocks.
namespace eventd::tools {

/// An event as a user describes it on the command line.
struct event_fields {
  std::string id = {};
  std::string source = {};
  std::string type = {};
  std::string subject = {};      ///< Empty: none.
  std::string content_type = {}; ///< Empty: guessed from the data.
  std::string data = {};         ///< Bytes; empty: no data.
  std::vector<std::pair<std::string, std::string>> extensions = {};
};

/// The media type of `data`: JSON, text or bytes; empty if there is no data.
/// JSON in UTF-16 or with a byte-order mark is changed to plain UTF-8.
std::string guess_type(std::string& data);

/// The event as JSON (CloudEvents JSON format 1.0.2). Data that is JSON stands
/// in it byte for byte, other UTF-8 as a string, other bytes as base64. Only
/// where its type is guessed, JSON becomes UTF-8 without a byte-order mark.
std::string json_of(const event_fields& x);

/// Checks an event as a server does, as far as that needs no permissions.
/// @errors `ec::invalid_event`
result<event_batch> parse_event(std::string_view event_json);

/// Whether eventd could take events at this path, maybe behind a proxy.
bool may_be_eventd(std::string_view target);

/// A publish request of one event in structured mode.
http_request structured_request(std::string target, std::string event_json);

/// A publish request of one event in binary mode, data bytes unchanged; in
/// structured mode where the type of its data would be taken for that mode.
/// Large properties of an AMQP message need structured mode, too.
/// @param takes_amqp for a target that may be a webhook. It gets these
///   properties only if its path could be eventd's, and this returns true
/// @errors `ec::invalid_event`: `event_json` is not a valid event.
result<http_request>
binary_request(std::string target, std::string_view event_json,
               const std::function<bool()>& takes_amqp = {});

/// Whether a server has refused an extension that only exact copies have.
bool refuses_copy_mark(const failure& why);

/// Asks eventd to take a body beyond its default limit, as the copy of an AMQP
/// message can be.
void allow_large_event(http_request& request);

/// A publish request of some events: `joined` is their texts with commas
/// between.
http_request batch_request(std::string target, std::string_view joined);

/// 128 random bits as 32 hexadecimal digits, for ids. Not for secrets.
std::string random_id();

} // namespace eventd::tools
