// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "actors/protocol/workloads.hpp"
#include "runtime/cloudevents/cloudevents.hpp"

/// Which headers pass between a client and a Service. Pure.
namespace eventd::runtime {

/// How a request has reached the gateway.
struct proxy_client {
  std::string_view host;    ///< That it has asked for.
  std::string_view address; ///< Its IP address.
  bool is_tls = false;
  /// Whether its credentials are for eventd. On a node that checks nobody, they
  /// can only be for the Service.
  bool is_checked = false;
};

/// Returns the headers that the Service gets.
std::vector<actors::http_header>
headers_for_service(std::span<const cloudevents::field> fields,
                    const proxy_client& client);

/// Returns the headers of the Service's answer that the client gets.
/// @param keeps_length true if the answer tells the length of a body that it
///   does not have
std::vector<actors::http_header>
headers_for_client(std::vector<actors::http_header> headers, bool keeps_length);

} // namespace eventd::runtime
