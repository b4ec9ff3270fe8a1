// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/gateway/bus/read_account.hpp"
#include "storage/model/error.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/eventctl/globals.hpp"

namespace eventd::eventctl {

/// Prints the events of `read` and `watch` on stdout. Threads: one at a time.
class event_output {
public:
  explicit event_output(output_format format) : format_(format) {}

  /// @param events in JSON, without line feeds
  /// @errors `ec::io_error`
  result<void> print(std::span<const std::string_view> events);

private:
  std::string rows_of(std::span<const std::string_view> events);

  output_format format_;
  std::vector<size_t> widths_; ///< Of the table, once it has begun.
};

/// Says on stderr what a read has left out.
void say_omissions(const runtime::read_account& account,
                   const std::string& label = "note");

/// Prints events as they come, in all partitions, and also after a restart of
/// the server. Blocking: until a signal or an error.
result<void> follow_events(tools::event_stream& stream,
                           const tools::channel_name& channel,
                           tools::event_range range, event_output& output);

} // namespace eventd::eventctl
