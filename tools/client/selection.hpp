// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"
#include "tools/client/command_line.hpp"

/// Reads the flags that select events. Pure; any thread.
namespace eventd::tools {

struct start_place {
  std::string epoch = {}; ///< Empty unless the user wrote EPOCH:OFFSET.
  std::string from = {};
};

/// Reads --from: EPOCH:OFFSET, or a place as `parse_place` does.
/// @errors `ec::invalid_request`, also if it could be a time of day, as 4:30
result<start_place> parse_start(std::string_view text);

/// Returns a value of --from that `parse_start` accepts: "4:030" for 4 and 30.
std::string start_text(const start_place& x);

/// Returns the CloudEvents SQL for --filter, which is SQL or KEY=VALUE.
/// @errors `ec::invalid_config`, with the flag
result<std::string> filter_sql(const std::string& text,
                               const std::string& flag = "--filter");

/// Adds `--no-strict`, which clears the value, and its opposite.
void add_strict_flag(command to, bool& is_strict);

/// Reads --since or --until, and returns a time that every server takes.
/// @errors `ec::invalid_request`, with the flag
result<std::string> parse_ago(const std::string& flag, std::string_view text,
                              int64_t now_ms);

/// Reads --to as `parse_place` does. For a duration, its error names --until.
result<std::string> parse_end(std::string_view text);

/// Returns the offsets of the matching events in a part of a range.
/// Its first argument is none for the first part of the whole range.
using offsets_between = std::function<result<std::vector<uint64_t>>(
  std::optional<uint64_t> first, uint64_t end)>;

/// Finds the first of the last `count` matches for --last. It searches
/// backwards, so the rest of a long log costs nothing. Returns none if there
/// are fewer.
result<std::optional<uint64_t>> find_last(uint64_t first, uint64_t end,
                                          uint64_t count,
                                          const offsets_between& read);

} // namespace eventd::tools
