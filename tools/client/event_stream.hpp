// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/gateway/bus/read_account.hpp"
#include "tools/client/http_client.hpp"

namespace eventd::tools {

/// Returns the length of `text` up to and including its last line feed.
size_t whole_lines_bytes(std::string_view text);

/// Stands for the sealed log of a channel that has moved into an engine.
inline constexpr int64_t sealed_log = -1;

/// Returns "sealed" or the number.
inline std::string partition_word(int64_t partition) {
  return partition == sealed_log ? "sealed" : std::to_string(partition);
}

/// Which events of a channel are wanted: the parameters of `GET …/events`.
struct event_range {
  std::string from = {};  ///< earliest, latest, an offset or RFC 3339.
  std::string to = {};    ///< Exclusive; empty is the end of the log.
  std::string epoch = {}; ///< Life of the channel that the offsets belong to.
  /// Signed, so that the server refuses a negative number as it was typed.
  std::optional<int64_t> limit = {};
  std::optional<int64_t> wait_s = {}; ///< Unit: s.
  std::string filter = {}; ///< CloudEvents SQL; empty takes all events.
  std::optional<int64_t> partition = {};
  std::optional<int64_t> last = {}; ///< Servers up to 0.13 refuse it.

  /// Query of the request, with its "?", or empty.
  std::string query() const;
};

/// Where a read stands, from the headers of its answer.
struct stream_position {
  std::string epoch = {};
  std::optional<uint64_t> earliest = {};
  std::optional<uint64_t> end = {};   ///< End of the log when the read began.
  runtime::read_account account = {}; ///< Without filter errors.
  /// The server tells what it leaves out, and marks lines for exact copies.
  bool is_exact = false;
  uint32_t moved_to = 0; ///< See `partitions_after_move`.
  bool is_sealed = false; ///< The answer is from the log before that move.
};

/// Returns the number of partitions if the channel has moved, and the read has
/// named none of its logs. Its answer then covers only one. Otherwise 0.
uint32_t partitions_after_move(const http_answer& answer);

/// Returns what the headers of a read say about the beginning of its range.
runtime::read_account account_in(const http_answer& answer);

/// Reads NDJSON, such as the events of a channel, in pieces of whole lines.
/// Threads: one at a time. Blocking: until there is something to give.
class event_stream {
public:
  /// @param is_exact asks for the marks of exact copies, and with a filter for
  ///   lines of `search_progress`
  explicit event_stream(http_client client, bool is_exact = false)
    : client_(std::move(client)), is_exact_(is_exact) {}

  /// Begins a read.
  /// @errors the server's refusal, or `ec::unreachable`.
  result<stream_position>
  open(const channel_name& channel, const event_range& range,
       const std::string& accept = "application/x-ndjson");

  /// Begins to read the lines that any other request is answered with.
  /// @returns the head of the answer
  /// @errors as above
  result<http_answer> open(const http_request& what);

  /// Next lines, each with its line feed; empty is the end of the answer. The
  /// view holds until the next call.
  /// @errors `ec::unreachable` when the connection broke; lines given before
  ///   are whole. `ec::payload_too_large`: a line beyond 64 MiB.
  result<std::string_view> next();

  /// For other requests on the connection. They end the answer that is read.
  http_client& client() { return client_; }

private:
  http_client client_;
  bool is_exact_;
  std::string buffer_;
  size_t begin_ = 0; ///< Where the line that was not whole begins.
  size_t end_ = 0;   ///< End of what was read.
  bool done_ = true;
};

} // namespace eventd::tools
