// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "actors/base/host/engine_driver.hpp"

struct sockaddr;

namespace eventd::actors {
struct http_call;
struct http_reply;
} // namespace eventd::actors

/// The drivers. Each object serves one `engine_access`.
///
/// Making a driver must not block, and so it connects later. Its destructor may
/// block for a few seconds: it fails what is open, and joins its threads. The
/// `engine_hub` destroys it on a thread of its own, after its last log and
/// inbox are gone.
namespace eventd::runtime::engine {

using clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

inline constexpr milliseconds max_wait{limits::engine_timeout_ms};

/// What a node gives its drivers. Any thread may call these functions.
struct driver_wiring {
  /// Says whether eventd may connect to this address, which a user's host name
  /// has led to. It is for a guarded access only, and is never empty.
  std::function<result<void>(const std::string& host, const sockaddr& address,
                             bool has_tls)>
    check_target;
  /// Calls an HTTP server, and blocks until it has answered.
  std::function<result<actors::http_reply>(actors::http_call)> call;
  /// KafkaJS and kafka-python need a plugin for every other codec.
  std::string kafka_codec = "gzip";
};

/// The three ways in which an `engine_log` reads.
enum class read_kind : uint8_t { page, one_event, follow };

/// Returns the failure that gives an object the reason `Unreachable`.
inline failure unreachable(std::string why) {
  return {ec::unreachable, std::move(why), because{"Unreachable"}};
}

using inbox_handler = actors::engine_handler<actors::inbox_page>;

/// The inbox of any driver. It stands for something that may outlive it, and
/// calls `close` at its end.
class inbox_handle final : public actors::engine_inbox {
public:
  explicit inbox_handle(std::function<void(inbox_handler)> next,
                        std::function<void()> close = {})
    : next_(std::move(next)), close_(std::move(close)) {}
  ~inbox_handle() override {
    if (close_)
      close_();
  }

  void next(inbox_handler then) override { next_(std::move(then)); }

private:
  std::function<void(inbox_handler)> next_;
  std::function<void()> close_;
};

/// Stands in for an inbox that cannot be opened.
inline std::unique_ptr<actors::engine_inbox> refused_inbox(const failure& why) {
  return std::make_unique<inbox_handle>(
    [why](const inbox_handler& then) { then(why); });
}

using driver_maker = std::unique_ptr<actors::engine>(actors::engine_access,
                                                     const driver_wiring&);

driver_maker make_kafka_driver;
driver_maker make_nats_driver;
driver_maker make_pubsub_driver;
driver_maker make_rabbitmq_driver;

/// Each returns the name and version of its client library, for `--version`.
std::string kafka_library();
std::string nats_library();
std::string rabbitmq_library();

} // namespace eventd::runtime::engine
