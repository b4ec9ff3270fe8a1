// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The named fields of calls to a WORKLOAD.

#pragma once

#include "actors/base/protocol/workload_interfaces.hpp"

namespace eventd::actors {

void each_field(auto& f, http_header& x) {
  f("name", x.name);
  f("value", x.value);
}

void each_field(auto& f, proxied_request& x) {
  f("method", x.method);
  f("target", x.target);
  f("header", x.headers);
  f("body", x.body);
}

void each_field(auto& f, proxied_answer& x) {
  f("status", x.status);
  f("header", x.headers);
  f("body", x.body);
}

void each_field(auto& f, log_request& x) {
  f("pod", x.pod);
  f("previous", x.previous);
  f("from", x.from);
  f("tails", x.has_tail);
  f("tail", x.tail);
  f("since", x.since_ms);
  f("timestamps", x.timestamps);
  f("wait", x.wait_ms);
}

void each_field(auto& f, log_answer& x) {
  f("text", x.text);
  f("next", x.next);
  f("ended", x.is_ended);
}

void each_field(auto&, end_request&) {}
void each_field(auto&, end_answer&) {}

} // namespace eventd::actors
