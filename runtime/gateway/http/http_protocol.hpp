// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/base/observe/metrics.hpp"
#include "runtime/gateway/http/answer_charge.hpp"
#include "runtime/gateway/http/router.hpp"
#include "runtime/gateway/http/service_hosts.hpp"
#include "runtime/gateway/server/listener.hpp"

namespace eventd::runtime {

/// Larger answers count in their pool until their clients have read them.
inline constexpr size_t small_answer_bytes_max = size_t{64} << 10;

/// Most large answers, or one piece of them, are built within this much memory.
inline constexpr size_t usual_answer_bytes = size_t{1} << 20;

/// A node has one for all its ports.
struct http_load {
  request_stats requests; ///< All but publishes.
  answer_totals answers;
};

/// HTTP/1.1, and what its connections share. A listener for containers serves
/// only the routes that are `for_containers`. From its own network, a container
/// can only call Services and publish.
struct http_protocol final : wire_protocol {
  explicit http_protocol(const router& all, service_hosts hosts = {})
    : routes(all), services(std::move(hosts)) {}

  std::shared_ptr<client_connection> adopt(accepted_socket accepted) override;
  std::string refusal(io_worker& worker, std::string_view heard,
                      const failure& why) override;
  std::vector<std::string> urls_of(const tcp::endpoint& here,
                                   listener_kind kind) const override;

  const router& routes;
  const service_hosts services;
  std::shared_ptr<wire_protocol> amqp; ///< For its management API.
  std::shared_ptr<http_load> load = std::make_shared<http_load>();
  std::atomic<size_t> metrics_bytes{usual_answer_bytes}; ///< Of the last page.
  std::atomic<size_t> websockets{0};
  std::atomic<uint64_t> pages_silent_until_s{0}; ///< No log line before.
};

/// Returns this thread's text for the header `Date`, and renews it if a second
/// has passed.
const std::string& renew_date(io_worker& worker);

} // namespace eventd::runtime
