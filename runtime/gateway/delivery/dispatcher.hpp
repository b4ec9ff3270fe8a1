// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "runtime/base/config/proxy_config.hpp"
#include "runtime/base/net/byte_budget.hpp"
#include "runtime/base/net/client.hpp"
#include "runtime/base/net/io_actor.hpp"
#include "runtime/gateway/delivery/delivery_proofs.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

/// Where the outcome of one attempt is answered.
using delivery_promise = io_promise<actors::delivery_outcome>;

/// What the dispatchers of all I/O threads have in progress together.
struct delivery_load {
  byte_budget& events; ///< Each is held twice, as a record and as a request.
  std::atomic<size_t> attempts{0};
};

/// The objects that it refers to must outlive the dispatcher.
struct dispatcher_options {
  delivery_load& load;
  byte_budget& answers;              ///< For the answers that are being read.
  const std::atomic<bool>& draining; ///< If true, it begins no attempt.
  size_t attempts_max = limits::deliveries_max;
  size_t idle_connections_max = limits::idle_connections_max;
  proxy_config proxy = {};
  const target_guard* guard = nullptr;
  std::function<int64_t()> wall_ms = {};
  object_finder find_secret = {};
  std::function<void()> on_ended = {}; ///< Called when `load` has shrunk.
};

/// Carries out delivery attempts over HTTP, on one I/O context.
/// Threads: the I/O thread. Blocking: never.
class dispatcher {
public:
  dispatcher(net::io_context& context, dispatcher_options options);

  /// Starts an attempt; the promise is answered when it ended. Past
  /// `attempts_max`, the pool for deliveries or a target's
  /// quarter of it, it is answered with `ec::overloaded`, in a node
  /// that drains with `ec::shutting_down`: the attempt was not made. One whose
  /// answer found no room is answered with `ec::overloaded` too, though it was
  /// made: it is made again, and the subscriber gets the event twice.
  void deliver(actors::delivery_request&& request, delivery_promise promise);

  /// Call once a second.
  void sweep() {
    client_.sweep();
    proofs_.forget();
  }

  /// Aborts the open attempts, which then count as not made.
  void close() {
    is_closed_ = true;
    client_.close();
  }

private:
  struct target {
    target(std::string k, http_url u, size_t answers_bytes)
      : key(std::move(k)), url(std::move(u)), answers(answers_bytes) {}

    std::string key; ///< Of `targets_`.
    http_url url;
    std::shared_ptr<const actors::http_trust> trust; ///< Null: the system's.
    size_t bytes = 0; ///< Of events on the wire to it.
    size_t attempts = 0;
    byte_budget answers;
  };
  /// What an attempt holds of the bounds.
  struct share {
    std::shared_ptr<target> to;
    size_t bytes;
  };
  /// An attempt that is over, and not answered yet.
  struct ended {
    delivery_promise promise;
    result<actors::delivery_outcome> outcome;
    share took;
  };

  task<> run(actors::delivery_request request, delivery_promise promise,
             share took);
  result<actors::delivery_outcome>
  judge(const actors::delivery_request& request, const delivery_proof& proof,
        result<std::unique_ptr<client_answer>> answer) const;

  result<std::shared_ptr<target>>
  target_of(const actors::delivery_request& request);
  result<std::shared_ptr<target>> target_of(const std::string& key,
                                            const std::string& url,
                                            const std::string& ca);
  result<void> admit(const share& x);
  size_t target_attempts_max() const;
  void answer_all();
  void end(const share& took);

  net::io_context& context_;
  const dispatcher_options options_;
  client client_;
  delivery_proofs proofs_{options_.find_secret, options_.wall_ms};
  size_t running_ = 0;
  bool is_closed_ = false;
  std::vector<ended> ended_; ///< Of this turn of the I/O thread.
  /// By URL, and by the CA certificates of the request if it has some.
  std::unordered_map<std::string, std::shared_ptr<target>> targets_;
};

} // namespace eventd::runtime
