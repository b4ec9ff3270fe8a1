// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "tools/client/exit_code.hpp"
#include "tools/eventctl/batches.hpp"
#include "tools/eventctl/file_import.hpp"

/// Sends the events of `publish`, and prints their offsets or the error.
/// Threads: main. Blocking: until all are answered.
namespace eventd::eventctl {

/// All that the name of a channel can mean.
using receivers = std::vector<tools::object_ref>;

/// What --at or --delay asks for.
struct time_wish {
  tools::header_list headers;
  bool is_later = false;
};

/// The values of --if-unchanged-from and --conflict-filter.
struct publish_condition {
  std::string position; ///< EPOCH:OFFSET
  std::string filter;   ///< CloudEvents SQL; empty: the events' subjects.
};

/// Returns the request that publishes one event.
result<tools::http_request> request_for(const tools::event_fields& event,
                                        bool is_structured);

/// Sends the request until its outcome is known, for about a minute.
/// @param events those of the request, if they come from a file
tools::exit_code publish_if(tools::http_client& server, const receivers& to,
                            tools::http_request request,
                            const publish_condition& condition,
                            const event_group& events = {});

tools::exit_code publish_one(tools::http_client& server, receivers& to,
                             const tools::event_fields& event,
                             bool is_structured, const time_wish& when);

/// @param name of the file, for errors
tools::exit_code publish_lines(tools::http_client& server, receivers& to,
                               file_import& file, const std::string& name,
                               const time_wish& when);

} // namespace eventd::eventctl
