// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/asio/io_context.hpp>

namespace eventd::runtime {

/// Runs the context on the calling thread. If a handler makes actors runnable
/// and the thread has time, it runs them after that handler.
///
/// If an actor takes long or the disk hangs, another thread runs the handlers
/// meanwhile. Two handlers never run at the same time.
///
/// It returns when the context has no more work, or when a handler stops it.
/// That handler must send no message, and no other thread may stop the context.
void run_io_loop(boost::asio::io_context& context);

} // namespace eventd::runtime
