// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <mutex>
#include <set>

#include "runtime/extensions/engine/driver.hpp"

namespace eventd::runtime::engine::kafka {

/// Ends the connections of producers whose login may have expired. librdkafka
/// before 2.2 does not log in again, and Kafka before 2.4 then falls silent but
/// keeps the connection (KAFKA-9190). On a new one, the library repeats its
/// records, and Kafka drops those that it has. Threads: any.
class session_watch {
public:
  explicit session_watch(milliseconds silence) : silence_(silence) {}

  /// These two stand in for the system's calls.
  int open_socket(int domain, int type, int protocol);
  int close_socket(int socket);

  /// Returns the argument for `end_write`.
  clock::time_point begin_write();
  void end_write(clock::time_point began);

  /// If a write has waited for `silence`, this ends the connections that were
  /// silent for as long. Those that are newer than the write stay.
  void cut_silent();

private:
  const milliseconds silence_;
  std::mutex mutex_;
  std::map<int, clock::time_point> sockets_; ///< When each was opened.
  std::multiset<clock::time_point> writes_;
};

} // namespace eventd::runtime::engine::kafka
