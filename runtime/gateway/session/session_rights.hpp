// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/gateway/access/caller.hpp"
#include "runtime/gateway/bus/client_message.hpp"

namespace eventd::runtime {

/// Checks the rights and the rate for one message of `eventd.v1`, and sets its
/// `problem` or its `right`.
void admit_message(access::caller& caller, client_message& x, size_t bytes);

} // namespace eventd::runtime
