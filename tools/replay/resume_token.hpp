// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/model/error.hpp"
#include "tools/replay/event_source.hpp"
#include "tools/replay/event_target.hpp"
#include "tools/replay/merged_read.hpp"

namespace eventd::replay {

/// Where a replay that was interrupted goes on. On disk it is one JSON object:
/// {"version":1,"source":"http://…","channel":"default/orders","epoch":"3",
///  "next":1200,"to":"5000","target":"file:a.ndjson","output_bytes":48000,
///  "events":1200,"bytes":48000,"failures":0}
/// A token that names a partition has version 2, one with missing events has
/// version 3, and one with `spans` has version 4, so that older tools refuse
/// them.
struct resume_token {
  std::string source = {};     ///< Server URL or data directory.
  std::string channel = {};    ///< NAMESPACE/NAME.
  std::string epoch = {};      ///< Life of the channel that `next` belongs to.
  uint64_t next = 0;           ///< First offset that was not sent.
  std::string to = {};         ///< As `--to`; fixed at the first start.
  std::string target = {};     ///< Kind and name of where events go.
  uint64_t output_bytes = 0;   ///< Length of the output file that counts.
  counters done = {};          ///< Its failures are those that `missing` lacks.
  std::string filter = "TRUE"; ///< Older tokens do not have it.
  std::optional<int64_t> partition = {}; ///< Of `epoch`, `next` and `to`.
  /// All logs as they were at the first start. If it has any, they replace
  /// `epoch`, `next`, `to` and `partition`.
  std::vector<open_span> spans = {};
  /// The events before `next` that have failed, or were on their way.
  std::set<event_place> missing = {};
  /// The flags that chose the range, as typed. Older tokens do not have it.
  std::string bounds = {};
  /// Counts the events that the replay has left out so far.
  runtime::read_account account = {};
  /// Where the range begins, if there are no `spans`. Older tokens have none.
  std::optional<uint64_t> first = {};
  /// Of the last bytes before `output_bytes`. Older tokens have none.
  std::optional<uint64_t> output_checksum = {};
  /// The run had not stopped yet, so it may have sent more than the token says.
  bool is_running = false;

  /// Returns the range from `next` on.
  tools::event_range rest() const;
  /// Returns the range that has been sent, for each log.
  std::vector<tools::event_range> sent() const;
  /// Returns the range from `next` on, for each log.
  std::vector<tools::event_range> rests() const;
  /// Moves to the start of a read.
  void enter(std::optional<int64_t> number, const source_span& span);

  friend bool operator==(const resume_token&, const resume_token&) = default;
};

std::string to_json(const resume_token& x);

/// @errors `ec::invalid_config`: not a token of this version.
result<resume_token> token_from_json(std::string_view text);

/// Notes in the token which command line it belongs to.
void name_command(resume_token& token, const options& now);

/// Returns the end of an advice to start again, so that it loses no export.
std::string with_another_file(const raw_options& typed);

std::string how_to_start_over(const raw_options& typed);

/// Follows advice to use --from and --to, which exclude other flags.
std::string in_place_of_bounds(const raw_options& typed);

/// Whether the token belongs to this command line.
/// @errors `ec::invalid_config`, with what differs.
result<void> check_matches(const resume_token& token, const options& now);

/// Reads the token of `path`, or none where there is no such file.
result<std::optional<resume_token>> load_token(const std::string& path);

/// Replaces the file at once: a reader sees the old token or the new.
result<void> save_token(const std::string& path, const resume_token& token);

} // namespace eventd::replay
