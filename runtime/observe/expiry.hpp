// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <openssl/types.h>

#include "runtime/observe/metrics.hpp"

namespace eventd::runtime {

/// Adds when the first certificate of a context's own chain expires, and when
/// the first of the authorities does that it trusts. Threads: any.
/// @param context may be null
void add_expiry(certificate_ends& out, SSL_CTX* context, const std::string& own,
                const std::string& trusted);

} // namespace eventd::runtime
