// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/object/document.hpp"
#include "storage/model/error.hpp"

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
  std::string reason;    ///< Why it fails, in CamelCase.
  std::string message;   ///< Why it fails, in one sentence.
  uint64_t events = 0;   ///< Sent since the actor started.
  uint64_t failures = 0; ///< Failures of its origin or sink since then.
  json::object figures;  ///< Shown as `status.eventd`, and not stored.
  json::object status;   ///< Stored members of the status.
};

/// Returns the name of the error as the reason of a condition: "NotFound".
std::string reason_for(const failure& why);

/// Encodes the report for other nodes. It is a JSON object, so that a newer
/// version can add members.
std::string encode(const source_report& x);
/// @errors `ec::invalid_request`
result<source_report> decode_source_report(std::string_view text);

} // namespace eventd::actors
