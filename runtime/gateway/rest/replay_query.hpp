// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/messages.hpp"
#include "runtime/gateway/bus/read_query.hpp"

/// Reads the request for a replay, and checks its range. Pure.
namespace eventd::runtime {

struct replay_query {
  position from;
  position to{position::kind::latest};
  std::optional<uint64_t> last;
  std::optional<uint64_t> epoch;
  std::optional<uint64_t> partition;
  std::optional<uint64_t> parallel;
  std::optional<uint64_t> rate;
  std::string filter;
  bool reads_data = false; ///< The filter reads the events' data.
  std::string channel;
  std::string name;
  bool is_dry_run = false;

  /// Whether the query makes sense only within one partition.
  bool needs_one_log() const {
    return last || from.what == position::kind::offset
           || to.what == position::kind::offset;
  }
};

/// Returns the parameters of a query, and the members of a JSON body as text.
/// @errors `ec::invalid_request`, also for a name that comes twice
result<std::vector<query_parameter>> parameters_of(std::string_view query,
                                                   std::string_view body);

/// Reads the parameters from the query, or from a JSON object in the body.
/// @errors `ec::invalid_request`, also if nothing says where to begin
result<replay_query> parse_replay_query(std::string_view query,
                                        std::string_view body, int64_t now_ms);

/// Returns the range, given the offsets that `from` and `to` mean in the log.
/// @errors `ec::offset_trimmed`, `ec::offset_out_of_range`,
/// `ec::invalid_request`
result<actors::replay_range> range_in(const actors::channel_status& log,
                                      const replay_query& query,
                                      log_offset from, log_offset to);

} // namespace eventd::runtime
