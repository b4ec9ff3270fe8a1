// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/messages.hpp"

/// The payloads of the CONTROLLER's messages about sources.
namespace eventd::actors {

enum class source_standing : uint8_t {
  starting,
  running,
  failing, ///< It tries again by itself.
  broken,  ///< Only a change of its object helps.
};

/// What SOURCE reports about itself.
struct source_report {
  std::string uid;
  std::string name; ///< "namespace/name"
  std::string kind; ///< "PingSource"
  source_standing standing = source_standing::starting;
  std::string reason;      ///< Why it fails, in CamelCase.
  std::string message;     ///< Why it fails, in one sentence.
  uint64_t events = 0;     ///< Sent since the actor started.
  uint64_t failures = 0;   ///< Failures of its origin or sink since then.
  json::object statistics; ///< Shown as `status.eventd`, and not stored.
  json::object status;     ///< Stored members of the status.
};

/// What WORKLOAD reports about itself.
struct workload_report {
  std::string uid;
  std::map<std::string, std::string> pods; ///< Their documents, by name.
  std::optional<source_report> source;     ///< Set if it runs a source.
  /// The revision that has got a process since the last report, or 0.
  uint64_t started = 0;
};

/// Returns the name of the error as the reason of a condition: "NotFound".
std::string reason_for(const failure& why);

/// Makes all texts UTF-8, which a file's name, for example, need not be.
source_report readable(source_report x);

/// A request to the address of a source: a webhook.
struct hook_request {
  header_list headers;
  std::string body;
  bool is_too_large = false; ///< So it has no `body`.
  /// Random, and the same each time that the gateway passes this request on.
  std::string uuid = {};
  std::string url_token = {}; ///< From the parameter `token`, as it was sent.
  /// If the body was compressed, that form. A sender may have signed either.
  std::string compressed_body = {};
};

/// What the sender of a webhook is told.
struct hook_response {
  int32_t status = 0;
  /// A sentence, or the whole body if `headers` has a Content-Type.
  std::string message;
  header_list headers = {};
};

inline bool is_valid(const hook_response& x) {
  return x.status >= 100 && x.status <= 599;
}

void each_field(auto& f, hook_request& x) {
  f("header", x.headers);
  f("body", x.body);
  f("tooLarge", x.is_too_large);
  f("uuid", x.uuid);
  f("token", x.url_token);
  f("compressed", x.compressed_body);
}

void each_field(auto& f, hook_response& x) {
  f("status", x.status);
  f("message", x.message);
  f("header", x.headers);
}

} // namespace eventd::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::source_report)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::vector<eventd::actors::source_report>)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::workload_report)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_response)
