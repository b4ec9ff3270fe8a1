// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <shared_mutex>
#include <string>
#include <thread>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/channel_sender/channel_sender.hpp"
#include "runtime/gateway/server/wiring.hpp"

namespace eventd::actors {
class local_tokens;
}

namespace eventd::runtime {

/// The node's I/O threads, with the listeners and deliveries that run on them.
/// Order: `start`, `serve`, `announce_stop`, `rest`, `drain`, `stop`. The actor
/// system must live longer.
/// Threads: one owner calls; it works on threads of its own.
class gateway {
public:
  /// Binds the listeners and starts the I/O threads. Deliveries can be made
  /// from now on; connections wait until `serve`.
  /// @errors `ec::address_in_use`, `ec::invalid_config`: nothing was started
  static result<std::unique_ptr<gateway>> start(caf::actor_system& system,
                                                server_options options);

  ~gateway();

  /// Begins to accept, and until `serve` answers all but `/livez` and
  /// `/healthz` with 503 and `why`. May be called again, with another reason.
  void hold(const std::string& why);

  /// Learns the routes and begins to accept. Call once.
  void serve(bus_wiring wiring);

  /// Makes deliveries over HTTP; valid until the gateway is destroyed, and
  /// answers `ec::shutting_down` from `drain` on.
  actors::dispatcher_actor dispatcher() const { return dispatcher_; }

  /// Returns what the CHANNEL SENDER needs. Stop that actor before the gateway
  /// is destroyed.
  actors::channel_sender_wiring
  sender_wiring(actors::directory_actor directory);

  /// Returns a function that checks that a namespace may deliver to a Service
  /// that eventd runs. Any thread may call it, even after the gateway has
  /// ended.
  std::function<result<void>(std::string_view, const actors::served_host&)>
  service_check();

  /// Returns `source_outlets::sink_url`, which may outlive the gateway.
  /// @param own_url at which programs on this machine reach the node
  std::function<std::string(const std::string&, const std::string&, bool)>
  sink_urls(const std::string& own_url) const;

  /// Serves a connection from the network of a container. Threads: any.
  void serve_pod(open_file socket, pod_call call);

  /// Runs long work, also for actors. It refuses all after `stop`.
  std::shared_ptr<compute_pool> pool() const { return shared_.pool; }

  /// For long work that belongs to no connection.
  io_worker& first_worker() const { return *workers_.front(); }

  /// The port that the first listener has bound.
  uint16_t port() const;
  /// That of the first one without TLS.
  uint16_t plain_port() const;

  const access::authority& authority() const { return shared_.authority; }
  /// What sources show at that port; null: they need nothing.
  std::shared_ptr<const actors::local_tokens> tokens() const;

  /// Turns the probes of readiness to 503, and closes each HTTP connection
  /// after its next answer. All else goes on.
  /// @returns the time that balancers need to notice; 0 if there is none
  std::chrono::seconds announce_stop();

  /// Refuses new calls to groups, and lets the open ones finish while members
  /// are still connected. Blocking: up to `actors::call_rest_ms_max`.
  void rest();

  /// Stops to accept, turns `/readyz` to 503, closes idle connections, ends
  /// long polls and streams, refuses new deliveries, and waits until the rest
  /// has finished. Blocking: up to `max_wait`.
  /// @returns whether all had finished
  bool drain(std::chrono::milliseconds max_wait);

  /// One second passes for all deadlines; returns when it did. Only where the
  /// options say that they are not counted: for tests.
  void pass_second();

  /// Cuts what is left and ends the threads. Deliveries on the wire are
  /// answered with `ec::shutting_down`: they count as not made.
  void stop();

private:
  explicit gateway(server_options options);

  result<void> open_checks();
  listener* first_of(listener_kind kind) const;
  template <class Target>
  std::function<result<void>(std::string_view, const Target&)> delivery_check();
  void listen();
  void stop_listening();
  bool wait_until_quiet(std::chrono::milliseconds max_wait, bool with_pods);

  /// Actors end some time after they were told to, and may check until then.
  struct lifetime {
    std::shared_mutex mutex;
    bool has_ended = false;
  };

  const std::shared_ptr<lifetime> lifetime_ = std::make_shared<lifetime>();
  server_shared shared_;
  std::vector<std::unique_ptr<io_worker>> workers_;
  actors::dispatcher_actor dispatcher_;
  // On the first worker's context:
  std::vector<std::unique_ptr<listener>> listeners_;
  std::unique_ptr<access_updater> updater_;

  std::vector<std::thread> threads_;
  bool listens_ = false;
  std::atomic<bool> has_stopped_{false};
};

} // namespace eventd::runtime
