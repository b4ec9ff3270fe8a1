// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/host/host_request.hpp"
#include "actors/base/tracing/span.hpp"
#include "runtime/base/net/url.hpp"

namespace eventd::runtime::otlp {

/// The defaults are those of OpenTelemetry's specification.
struct settings {
  http_url url;
  actors::header_list headers = {}; ///< They may be secret.
  actors::http_trust trust = {};
  std::map<std::string, std::string> resource = {};
  actors::trace_sampler sampler = {};
  int64_t timeout_ms = 10'000;
  int64_t delay_ms = 5'000;
  int64_t queue_max = 2'048;
  int64_t batch_max = 512;
};

/// Returns the value of an environment variable, or an empty text.
using variable_reader = std::function<std::string(const std::string& name)>;

/// Reads the standard variables, and returns none if no spans are wanted. A
/// platform may set them for all programs, so a bad value only gets a warning.
/// Blocking: it reads the files of certificates.
std::optional<settings> read_settings(const variable_reader& variable,
                                      std::vector<std::string>& warnings);

} // namespace eventd::runtime::otlp
