// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/base/protocol/workloads.hpp"
#include "runtime/gateway/bus/bus.hpp"

namespace eventd::runtime {

/// The parameters of `GET …/pods/NAME/log`.
struct log_query {
  actors::log_request what; ///< Without its `pod`.
  std::string container;
  bool follows = false;
  uint64_t bytes_max = UINT64_MAX;
};

/// Reads them as Kubernetes does, which ignores those that it does not know.
/// Pure.
/// @errors `ec::invalid_request` if one is malformed; `ec::invalid_resource` if
///   one is out of range, or contradicts another
result<log_query> parse_log_query(std::string_view query, int64_t now_ms);

/// Reads the output of one process of a Pod, on whichever node it runs.
/// Threads: the I/O thread.
class pod_log_reader {
public:
  pod_log_reader(bus& on, log_query query)
    : bus_(on), query_(std::move(query)) {}

  /// Returns what the process has written so far.
  /// @errors `ec::not_found`; `ec::invalid_request` if the Pod has no such
  ///   container or process; `ec::overloaded`
  task<result<std::string>> begin(std::string namespace_name, std::string name);

  /// Waits some seconds for more. The text is empty if nothing has come.
  task<result<std::string>> next();

  bool is_ended() const { return is_ended_; }

private:
  task<result<actors::log_answer>> ask();
  std::string take(actors::log_answer answer);

  bus& bus_;
  log_query query_;
  std::string workload_; ///< The key of the Pod's owner.
  bool is_ended_ = false;
};

} // namespace eventd::runtime
