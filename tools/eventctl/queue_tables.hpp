// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/eventctl/table.hpp"

/// Turns the server's lists into tables. If a list is empty or incomplete, they
/// say so on stderr.
namespace eventd::eventctl {

/// @param ns empty for all namespaces
std::string connection_table(const boost::json::value& list,
                             const std::string& ns);
std::string consumer_table(const boost::json::value& list,
                           const std::string& indent);
std::string message_table(const boost::json::value& list);

/// Returns 0 if the member is missing.
uint64_t count_at(const boost::json::value& from, const char* key);

} // namespace eventd::eventctl
