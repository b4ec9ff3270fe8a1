// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

namespace eventd::runtime {

class http_session;

struct handshake_answer {
  std::string problem; ///< Why the request is refused. Empty if it is not.
  bool has_other_version = false; ///< This is the problem.
  std::string text;               ///< The response with status 101.
  int window_bits = 0;            ///< As in `append_data_frame`.
};

/// Checks a request for a WebSocket (RFC 6455 4.2), and agrees on compression
/// (RFC 7692 7.1). It sends nothing.
/// @param protocol the subprotocol to confirm, or empty
handshake_answer answer_handshake(http_session& session,
                                  std::string_view protocol);

} // namespace eventd::runtime
