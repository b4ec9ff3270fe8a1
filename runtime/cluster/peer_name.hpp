// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/file/slow_work.hpp"
#include "runtime/base/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Finds the addresses of another node with the system's resolver. Each name
/// has its own thread, because the name of a stopped container may take long to
/// fail. Threads: the context's. Blocking: never.
class peer_name {
public:
  using endpoints = std::vector<tcp::endpoint>;

  peer_name(net::io_context& context, std::string host, uint16_t port)
    : threads_(context, wait), host_(std::move(host)), port_(port) {}

  /// Looks the name up again. If the name server is slow or away, this returns
  /// its last answer, and a late answer serves the next call.
  /// @errors `ec::unreachable`
  task<result<endpoints>> find();

private:
  static constexpr std::chrono::milliseconds wait{250};

  struct answer {
    std::mutex mutex;
    endpoints found;
    std::string problem = "the name server has not answered yet";
  };

  slow_work threads_;
  const std::string host_;
  const uint16_t port_;
  std::shared_ptr<answer> last_ = std::make_shared<answer>();
};

} // namespace eventd::runtime
