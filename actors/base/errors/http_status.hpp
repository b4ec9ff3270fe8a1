// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "storage/model/error.hpp"

namespace eventd::actors {

/// Returns the HTTP status for an error. Clients get it, and a subscription
/// decides by it whether to try a channel again.
/// The switch has no default, so that the compiler asks for every new code.
constexpr unsigned http_status(ec code) {
  switch (code) {
  case ec::none:
    return 200;
  case ec::invalid_event:
  case ec::invalid_request:
  case ec::loop_detected: // As Knative's broker answers if the TTL ends.
    return 400;
  case ec::unauthorized:
    return 401;
  case ec::forbidden:
    return 403;
  case ec::not_found:
    return 404;
  case ec::method_not_allowed:
    return 405;
  case ec::already_exists:
  case ec::conflict:
  case ec::fenced:
    return 409;
  case ec::offset_trimmed:
  case ec::epoch_mismatch:
    return 410;
  case ec::condition_failed:
    return 412;
  case ec::payload_too_large:
  case ec::too_many:
    return 413;
  case ec::unsupported_media:
    return 415;
  case ec::offset_out_of_range:
    return 416;
  case ec::invalid_resource: // As Kubernetes answers: understood, not valid.
  case ec::immutable_field:
  case ec::id_reused:
    return 422;
  case ec::overloaded:
    return 429;
  case ec::not_leader:
  case ec::not_ready:
  case ec::not_attached:
  case ec::peer_too_old:
  case ec::timeout:
  case ec::shutting_down:
  case ec::unreachable:
  case ec::actor_died:
  case ec::no_responders:
  case ec::no_members:
    return 503;
  case ec::handler_error:
    return 502;
  case ec::reply_timeout:
  case ec::outcome_unknown:
    return 504;
  case ec::no_space:
    return 507;
  case ec::corrupt_record:
  case ec::corrupt_store:
  case ec::format_too_new:
  case ec::data_dir_in_use:
  case ec::address_in_use:
  case ec::invalid_config:
  case ec::io_error:
  case ec::raft_failed:
  case ec::internal:
    return 500;
  }
  return 500;
}

} // namespace eventd::actors
