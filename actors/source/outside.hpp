// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "actors/protocol/messages.hpp"
#include "actors/source/outside_files.hpp"
#include "actors/source/outside_program.hpp"

/// What a source wants of the world outside, and what comes of it. OUTSIDE
/// carries it out, so that sources stay values.
namespace eventd::actors {

/// How an HTTPS server is recognised, and how it recognises us.
struct http_trust {
  std::string ca; ///< Certificates in PEM form; empty: those of the system.
  std::string certificate;   ///< Our own, in PEM form; empty: none.
  std::string key;           ///< The one that belongs to it, in PEM form.
  bool is_unchecked = false; ///< Any server will do.
  bool also_system = false;  ///< Those of the system count beside `ca`.
  /// The operator has named the server, so it may be at any address.
  bool is_configured = false;
};

/// Calls an HTTP server. Answered by `http_reply`.
struct http_call {
  std::string method = "GET";
  std::string url; ///< Absolute.
  header_list headers;
  std::string body;
  http_trust trust;
  /// Its content is sent as `Authorization: Bearer`. Read for each call, since
  /// such files are replaced. Only the configuration names one, never an
  /// object.
  std::string token_file;
  /// Until the answer is complete; of a stream, until its next piece.
  int64_t timeout_ms = 30'000;
  /// The body may have no end: `next_piece` asks for what follows.
  bool is_stream = false;
  /// It must not arrive twice, so it gets a connection of its own.
  bool is_once = false;
};

/// Of a stream, the first answer may have an empty body.
struct http_reply {
  int32_t status = 0;
  header_list headers; ///< Of the first answer; names in lower case.
  std::string body;    ///< At most `outside_piece_bytes_max` of a stream.
  bool is_last = true; ///< Nothing follows.
};

/// Asks for what follows of the stream or program that the lane has opened. A
/// stream answers with `http_reply`, a program with `program_news`.
struct next_piece {
  int64_t timeout_ms = 30'000;
};

inline constexpr size_t outside_piece_bytes_max = 256 * 1024;

/// A lane has one stream or program at most: opening another ends the first.
using outside_request = std::variant<http_call, next_piece, list_folder,
                                     await_change, read_file, run_program>;
using outside_answer
  = std::variant<http_reply, folder_listing, file_piece, program_news>;

} // namespace eventd::actors
