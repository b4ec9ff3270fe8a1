// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <thread>

#include <caf/fwd.hpp>

#include "actors/source/outside_actor.hpp"
#include "runtime/config/proxy_config.hpp"
#include "runtime/config/source_config.hpp"

namespace eventd::runtime {

class outside_desk;
struct target_guard;

struct outside_options {
  source_config allowed;
  std::string data_dir; ///< Of eventd itself: no source reads it.
  proxy_config proxy;
  const target_guard* guard = nullptr; ///< Lives until `stop`; null: none.
  /// Lanes that wait for an answer or have something open. Each can have one
  /// call, and one stream or program, so this also limits open files. Past it:
  /// `ec::overloaded`.
  size_t lanes_max = 4'096;
  /// What requests and answers of all lanes may hold. Past it:
  /// `ec::overloaded`.
  size_t bytes_max = size_t{64} << 20;
  std::string name_servers; ///< As of `resolver`; only tests set it.
};

/// OUTSIDE and its thread. It has a thread of its own, so that sources that
/// read files or talk TLS do not slow down the gateway.
class outside {
public:
  static std::unique_ptr<outside> start(caf::actor_system& system,
                                        outside_options options);

  /// Stops it, if nobody did. Must come before the end of the actor system.
  ~outside();
  outside(const outside&) = delete;
  outside& operator=(const outside&) = delete;

  /// Lasts as long as somebody has it. After `stop`, it answers
  /// `ec::shutting_down`.
  const actors::outside_actor& handle() const { return handle_; }

  /// Ends all programs, closes all connections, and ends the thread. What was
  /// asked for and not answered fails with `ec::shutting_down`. Blocks, at most
  /// for a few seconds.
  void stop();

private:
  outside(caf::actor_system& system, outside_options options);

  std::unique_ptr<outside_desk> desk_;
  actors::outside_actor handle_;
  std::thread thread_;
};

} // namespace eventd::runtime
