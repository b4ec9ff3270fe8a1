// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/base/filter/filter.hpp"
#include "storage/model/error.hpp"
#include "tools/client/names.hpp"
#include "tools/client/server_flags.hpp"
#include "tools/replay/speed.hpp"
#include "tools/replay/waiter.hpp"

namespace eventd::replay {

/// The command line of `replay` as it was typed. An empty text was not given.
struct raw_options {
  tools::server_flags server = {};
  tools::name_scope scope = {};
  std::string data_dir = {};
  std::string channel = {};
  std::string from = {};
  std::string since = {};
  std::string to = {};
  std::string until = {};
  std::optional<int64_t> last = {};
  std::optional<int64_t> partition = {};
  std::string filter = {};
  std::string through = {};
  std::string sink = {};
  std::string into = {};
  std::string output = {};
  std::string speed = {};
  std::optional<int64_t> parallel = {};
  std::vector<std::string> headers = {};
  std::string max_wait = {};
  std::string resume = {};
  bool is_dry_run = false;
  bool is_strict = true;
  bool detaches = false;
  bool lists = false;
  std::string follow = {};
  std::string cancel = {};

  bool writes_a_file() const { return !output.empty() && output != "-"; }
};

/// The same, checked and parsed.
struct options {
  raw_options typed = {};
  tools::chosen_server server = {}; ///< Empty if a data directory is read.
  tools::name_scope scope = {};
  /// All that --channel can mean. The replay sets `channel` to the one it
  /// finds, and `into` likewise.
  std::vector<tools::object_ref> candidates = {};
  tools::channel_name channel = {};
  std::optional<tools::channel_name> into = {};
  std::string from = "earliest";
  std::string to = {};    ///< Empty: the end of the log at the start.
  std::string epoch = {}; ///< From a `--from EPOCH:OFFSET`.
  actors::event_filter filter = {};
  replay::speed speed = {};
  std::optional<tools::url> sink = {};
  tools::header_list headers = {};
  retry_options retry = {};
  std::string filter_warning = {};

  /// Whether the user has asked for whatever the channel still has.
  bool wants_remains() const { return from == "earliest"; }
};

/// Checks what was typed. It reads files, but opens no connection.
/// @param now_ms the wall time, for --since
/// @errors `ec::invalid_config`, with the flag
result<options> check(const raw_options& raw, int64_t now_ms);

} // namespace eventd::replay
