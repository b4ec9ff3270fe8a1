// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>

#include "actors/base/host/engine_driver.hpp"
#include "actors/base/host/file_requests.hpp"
#include "actors/base/host/program_requests.hpp"
#include "actors/base/protocol/messages.hpp"

/// The requests that a source sends to HOST, and their answers. HOST does all
/// I/O, so that sources can be plain values.
namespace eventd::actors {

/// Which HTTPS servers eventd trusts, and how it identifies itself to them.
struct http_trust {
  /// Trusted certificates in PEM form. If empty, those of the system count.
  std::string ca;
  std::string certificate;   ///< The client certificate in PEM form, if any.
  std::string key;           ///< Its private key, in PEM form.
  bool is_unchecked = false; ///< Accepts any certificate.
  bool also_system = false;  ///< Trusts the system's certificates as well.
  /// The operator has named the server, so it may be at any address.
  bool is_configured = false;
};

/// Calls an HTTP server. HOST answers with an `http_reply`.
struct http_call {
  std::string method = "GET";
  std::string url; ///< Absolute.
  header_list headers;
  std::string body;
  http_trust trust;
  /// HOST sends the content of this file as `Authorization: Bearer`. It reads
  /// the file for each call, because tokens get replaced. Only the
  /// configuration can name such a file, never an object.
  std::string token_file;
  /// How long to wait for the whole answer, or for the next piece of a stream.
  int64_t timeout_ms = 30'000;
  /// The body may be endless. The reader asks for more of it with `next_piece`.
  bool is_stream = false;
  /// The call must not arrive twice, so it gets a connection of its own.
  bool is_once = false;
  /// It is a client's request to an instance, and keeps Host and User-Agent.
  bool is_proxied = false;
};

/// The first reply of a stream may have an empty body.
struct http_reply {
  int32_t status = 0;
  header_list headers; ///< Only in the first reply. Names are in lower case.
  std::string body;    ///< For a stream, only the next piece.
  bool is_last = true; ///< Nothing follows.
};

/// Asks for more of the stream or program that the reader has opened. HOST
/// answers with an `http_reply` for a stream, and with `program_update` for a
/// program.
struct next_piece {
  int64_t timeout_ms = 30'000;
};

/// Asks for the next messages of a topic or queue. HOST answers with an
/// `inbox_page`. A failure has a `reason`.
struct pull_inbox {
  /// With another pointer than last time, HOST opens a new inbox. So each run
  /// of a reader needs a copy of its own.
  std::shared_ptr<const inbox_plan> plan;
};

/// A reader has at most one stream or program. Opening another ends the first.
using host_request
  = std::variant<http_call, next_piece, await_change, read_file, run_program,
                 pull_inbox, end_program>;
using host_answer = std::variant<http_reply, folder_listing, file_piece,
                                 program_update, inbox_page>;

} // namespace eventd::actors
