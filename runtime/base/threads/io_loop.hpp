// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/asio/io_context.hpp>

namespace eventd::runtime {

class volunteer;

/// Runs the context on the calling thread. If a handler makes actors runnable,
/// the thread runs them after that handler.
///
/// If an actor takes long or the disk hangs, another thread runs the handlers
/// meanwhile. Two handlers never run at the same time.
///
/// It returns when the context has no more work, or when a handler stops it.
/// That handler must send no message, and no other thread may stop the context.
void run_io_loop(boost::asio::io_context& context);

/// The loop tells from the number of handlers whether many requests wait. A
/// handler that takes several requests calls this for each further one.
void count_further_request();

/// A handler of long work, such as a replay, calls this. Such work always has a
/// handler ready, so a worker does the next write instead of waiting for it.
void count_long_work();

/// While it lives, workers run the actors that this thread makes runnable. Use
/// it for a message that takes much longer than waking a thread.
class no_help {
public:
  no_help();
  ~no_help();
  no_help(const no_help&) = delete;
  no_help& operator=(const no_help&) = delete;

private:
  volunteer* before_;
};

} // namespace eventd::runtime
