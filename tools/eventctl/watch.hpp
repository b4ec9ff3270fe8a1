// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/exit_code.hpp"
#include "tools/eventctl/globals.hpp"
#include "tools/eventctl/listing.hpp"
#include "tools/eventctl/rows.hpp"

namespace eventd::eventctl {

/// Prints some objects, and then each change to them, until a signal comes. It
/// continues after a restart of the server. Threads: main. Blocking: until
/// then.
/// @param with_type also prints ADDED, MODIFIED or DELETED for each change
tools::exit_code watch(const globals& shared, tools::http_client server,
                       const listing& what, row_style style, bool with_type);

} // namespace eventd::eventctl
