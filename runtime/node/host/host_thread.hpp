// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <thread>

#include <caf/fwd.hpp>

#include "actors/base/budgets/node_memory.hpp"
#include "actors/base/host/host_actor.hpp"
#include "runtime/base/config/proxy_config.hpp"
#include "runtime/base/config/source_config.hpp"
#include "runtime/base/net/neighbours.hpp"

namespace eventd::runtime {

class host_loop;
struct target_guard;

struct host_options {
  source_config allowed;
  std::string data_dir; ///< eventd's own, which no source reads.
  proxy_config proxy;
  const target_guard* guard = nullptr; ///< Must live until `stop`; may be null.
  std::shared_ptr<actors::engine> engines; ///< May be null.
  /// How many readers may wait for an answer or have something open. Each can
  /// have one call, and one stream or program, so this also limits open files.
  /// Beyond it, requests fail with `ec::overloaded`.
  size_t readers_max = 4'096;
  /// If their pool is full, requests fail with `ec::overloaded`.
  actors::memory_ptr memory = std::make_shared<actors::node_memory>();
  std::string name_servers = {}; ///< See `resolver`. Only tests set it.
  neighbours around;             ///< Must work until `stop`.
};

/// HOST and its thread. It has a thread of its own, so that sources that
/// read files or talk TLS do not slow down the gateway.
class host_thread {
public:
  static std::unique_ptr<host_thread> start(caf::actor_system& system,
                                            host_options options);

  /// Calls `stop`. It must run before the actor system ends.
  ~host_thread();
  host_thread(const host_thread&) = delete;
  host_thread& operator=(const host_thread&) = delete;

  /// The actor lives as long as somebody has its handle. After `stop`, it
  /// answers `ec::shutting_down`.
  const actors::host_actor& handle() const { return handle_; }

  /// Ends all programs, closes all connections, and ends the thread. Open
  /// requests fail with `ec::shutting_down`. Blocks for a few seconds at most.
  void stop();

private:
  host_thread(caf::actor_system& system, host_options options);

  std::unique_ptr<host_loop> loop_;
  actors::host_actor handle_;
  std::thread thread_;
};

} // namespace eventd::runtime
