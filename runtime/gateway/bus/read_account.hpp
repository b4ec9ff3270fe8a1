// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/filter/paced_filter.hpp"
#include "actors/base/protocol/messages.hpp"
#include "runtime/gateway/bus/read_query.hpp"

/// Counts the events that a read or a replay has left out. The server counts,
/// and the tools print the result. Pure; any thread.
namespace eventd::runtime {

struct read_account {
  /// Counts an event on which the filter has failed, unless the event could not
  /// have matched anyway. The lookup index skips those.
  void count_error(const actors::paced_filter& filter, const event_view& event,
                   log_offset at);

  void add(const read_account& more);

  /// Returns the account for a reader that gets no other. If the filter has not
  /// failed otherwise, the events that lacked an absent name count as errors.
  read_account with_name_errors() const;

  bool has_filter_failed() const {
    return filter_errors > 0 || !names.absent().empty();
  }

  /// @param wants_remains the reader has asked for whatever the channel has
  bool is_incomplete(bool wants_remains) const {
    return has_filter_failed() || !memory_since.empty()
           || (removed > 0 && !wants_remains);
  }

  /// Returns a sentence for each kind of omission.
  std::vector<std::string> omissions() const;

  bool operator==(const read_account&) const = default;

  uint64_t removed = 0; ///< The most events that retention may have removed.
  uint64_t filter_errors = 0;
  std::string filter_error = {}; ///< "offset N: why; fix", of the first one.
  /// When a channel in memory last started, if the range begins before that.
  std::string memory_since = {};
  uint64_t erased = 0; ///< Only a read without a filter counts these.
  actors::name_census names = {};
};

/// Returns how many events of a range retention may have removed.
/// @param first the offset that `from` means
/// @param removed_until_ms no removed event is newer; 0 if that is not known
uint64_t removed_from_range(position from, log_offset first,
                            log_offset earliest, uint64_t removed_until_ms = 0);

/// Returns `read_account::memory_since`.
std::string memory_since(position from, const actors::channel_info& channel);

/// A line between the events of a stream, if its reader has asked for progress.
struct search_progress {
  static constexpr std::string_view prefix = R"({"eventdprogress":)";

  /// Returns nothing for any other line.
  static std::optional<search_progress> parse(std::string_view line);

  /// Returns the line, without a line feed.
  std::string json() const;

  uint64_t next = 0;         ///< All offsets below it are searched.
  read_account account = {}; ///< Since the previous progress line.
};

} // namespace eventd::runtime
