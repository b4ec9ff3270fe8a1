// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <memory>
#include <mutex>

#include "runtime/extensions/engine/rabbitmq/connection.hpp"

namespace eventd::runtime::engine::rabbitmq {

/// A connection, and what its thread does with it.
class worker {
public:
  worker(const actors::engine_access& access, const driver_wiring& wiring);
  virtual ~worker();
  worker(const worker&) = delete;
  worker& operator=(const worker&) = delete;

  /// Works until `stop` is called, and then fails the calls that are open.
  virtual void run() = 0;

  // Any thread may call these.
  void stop();
  void cut_if_stuck() { link_.cut_if_stuck(); }
  bool can_run() const { return bell_ >= 0; }

protected:
  /// Ends the current or the next `sleep`.
  void wake() const;
  /// Waits for input or for `wake`, but not too long for heartbeats.
  void sleep(bool has_deadlines);
  /// The same, but input does not end it.
  void sleep_without_input() const;

  connection link_;
  std::atomic<bool> is_stopped_ = false;

private:
  int bell_;
};

class publisher : public worker {
public:
  using worker::worker;
  virtual void append(event_batch events,
                      std::function<void(actors::append_report)> then) = 0;
  /// Why the server has refused the last event, if that was a short time ago.
  virtual std::optional<failure> refusal() = 0;
};

class consumer : public worker {
public:
  using worker::worker;
  virtual void next(actors::engine_handler<actors::inbox_page> then) = 0;
};

std::shared_ptr<publisher> make_publisher(const actors::topic_plan& plan,
                                          const actors::engine_access& access,
                                          const driver_wiring& wiring);
std::shared_ptr<consumer> make_consumer(const actors::inbox_plan& plan,
                                        const actors::engine_access& access,
                                        const driver_wiring& wiring);

/// These fail with `ec::not_found` if there is none and they may not create it.
result<void> declare_queue(connection& link, std::string_view name,
                           bool may_create, std::string_view type = {});
result<void> declare_exchange(connection& link, std::string_view name,
                              bool may_create);

} // namespace eventd::runtime::engine::rabbitmq
