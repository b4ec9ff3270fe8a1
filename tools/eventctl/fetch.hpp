// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"
#include "tools/client/http_client.hpp"

namespace eventd::eventctl {

/// Sends a GET, and parses the answer as JSON. Threads: one at a time.
/// Blocking: until the answer has arrived.
/// @errors as `http_client::call`, and `ec::internal` if it is not JSON
result<boost::json::value>
fetch(tools::http_client& server, const std::string& path,
      const std::string& accept = "application/json");

/// Returns the last page of a list, with the first `limit` items of all pages.
/// @param cursor the parameter that a page names in its field `next`
result<boost::json::value> fetch_pages(tools::http_client& server,
                                       const std::string& path,
                                       const char* cursor, int64_t limit);

/// Parses an answer of the server.
/// @errors `ec::internal` if it is not JSON
result<boost::json::value> parse_answer(std::string_view text);

} // namespace eventd::eventctl
