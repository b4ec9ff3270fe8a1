// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <thread>

#include "runtime/extensions/engine/driver.hpp"

namespace eventd::runtime::engine {

/// The most drivers of a node. Each has threads and connections of its own.
/// Past it, what needs another one fails with `ec::unreachable`.
inline constexpr size_t drivers_max = 128;
/// The share of one namespace, so that it cannot lock out the others.
inline constexpr size_t namespace_drivers_max = 16;

/// All drivers of a node. It makes one for each `engine_access` when that is
/// first used, and ends it when it has not been used for a while. So a node
/// without engines has no thread for them. Threads: any.
class engine_hub final : public actors::engine {
public:
  explicit engine_hub(driver_wiring wiring) : wiring_(std::move(wiring)) {}
  ~engine_hub() override { stop(); }
  engine_hub(const engine_hub&) = delete;
  engine_hub& operator=(const engine_hub&) = delete;

  void ensure(actors::topic_plan plan, actors::topic_check how,
              actors::engine_handler<actors::topic_state> then) override;
  void remove(actors::topic_plan plan,
              actors::engine_handler<bool> then) override;
  std::unique_ptr<actors::engine_log>
  open(const actors::topic_plan& plan,
       std::optional<uint32_t> partition) override;
  std::unique_ptr<actors::engine_inbox>
  open(const actors::inbox_plan& plan) override;

  /// Ends all logs, inboxes and drivers. Their open and later calls fail. When
  /// it returns, no handler is running. Blocks for a few seconds at most.
  void stop();

  struct slot;

private:
  result<std::shared_ptr<slot>> slot_of(const actors::engine_access& access,
                                        const std::string& problem,
                                        std::string_view source);
  void sweep();

  const driver_wiring wiring_;
  std::mutex mutex_;
  std::condition_variable stopped_;
  std::map<actors::engine_access, std::shared_ptr<slot>> slots_;
  std::thread sweeper_;
  bool is_stopped_ = false;
};

} // namespace eventd::runtime::engine
