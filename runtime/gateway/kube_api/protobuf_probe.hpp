// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/workloads/pod_shapes.hpp"

/// The messages of a probe in Kubernetes' core/v1, with their field numbers.
namespace eventd::runtime::probe_messages {

using actors::object_schema;
using actors::schemas::integer;
using actors::schemas::text;
using actors::schemas::texts;

inline constexpr actors::schema port{actors::value_type::number_or_text};
inline constexpr object_schema header({
  {"name", &text, "", 1},
  {"value", &text, "", 2},
});
inline constexpr auto headers = actors::pod_shapes::list_by("name", header);

inline constexpr object_schema exec({{"command", &texts, "", 1}});
inline constexpr object_schema http_get({
  {"path", &text, "", 1},
  {"port", &port, "", 2},
  {"host", &text, "", 3},
  {"scheme", &text, "", 4},
  {"httpHeaders", &headers, "", 5},
});
inline constexpr object_schema tcp_socket({
  {"port", &port, "", 1},
  {"host", &text, "", 2},
});
inline constexpr object_schema grpc({
  {"port", &integer, "", 1},
  {"service", &text, "", 2},
});
inline constexpr object_schema handler({
  {"exec", &exec, "", 1},
  {"httpGet", &http_get, "", 2},
  {"tcpSocket", &tcp_socket, "", 3},
  {"grpc", &grpc, "", 4},
});
inline constexpr object_schema probe({
  {"handler", &handler, "", 1},
  {"initialDelaySeconds", &integer, "", 2},
  {"timeoutSeconds", &integer, "", 3},
  {"periodSeconds", &integer, "", 4},
  {"successThreshold", &integer, "", 5},
  {"failureThreshold", &integer, "", 6},
  {"terminationGracePeriodSeconds", &integer, "", 7},
});

} // namespace eventd::runtime::probe_messages
