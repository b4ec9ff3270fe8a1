// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "actors/base/tracing/span.hpp"

/// The protobuf messages of OTLP's trace service. Pure.
namespace eventd::runtime::otlp {

/// Returns an ExportTraceServiceRequest.
std::string encode_request(const std::map<std::string, std::string>& resource,
                           std::span<const actors::span_data> spans);

struct partial_success {
  uint64_t rejected = 0;
  std::string message;
};

/// Reads an ExportTraceServiceResponse. Any other body means a full success.
partial_success decode_response(std::string_view body);

} // namespace eventd::runtime::otlp
