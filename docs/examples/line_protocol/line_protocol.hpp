// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/gateway/server/listener.hpp"

namespace eventd::examples {

/// Each line of a client gets the answer `OK` or `ERROR reason`.
///   LOGIN token
///   PUBLISH namespace/channel event-in-JSON
///   FOLLOW namespace/channel     Then each new event comes as a line.
struct line_protocol final : runtime::wire_protocol {
  std::shared_ptr<runtime::client_connection>
  adopt(runtime::accepted_socket x) override;

  std::string refusal(runtime::io_worker& /*worker*/,
                      std::string_view /*heard*/, const failure& why) override {
    return "ERROR " + why.detail + '\n';
  }
};

} // namespace eventd::examples
