// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "actors/extensions/queue/hub.hpp"
#include "runtime/gateway/bus/queue_view.hpp"

namespace eventd::runtime {

std::shared_ptr<const queue_view>
make_queue_view(std::shared_ptr<actors::queue_hub> hub);

} // namespace eventd::runtime
