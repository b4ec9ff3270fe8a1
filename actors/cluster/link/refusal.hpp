// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "storage/model/error.hpp"

namespace eventd::actors {

/// Returns the message that fails a call from another node. A node also sends
/// it before it has a LINK. Threads: any.
std::shared_ptr<const std::string> refusal_of(uint64_t call,
                                              const failure& why);

} // namespace eventd::actors
