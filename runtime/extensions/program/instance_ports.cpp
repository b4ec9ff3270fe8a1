// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/instance_ports.hpp"

#include <algorithm>

#include "runtime/extensions/program/program_launch.hpp"

namespace eventd::runtime {

namespace {

constexpr size_t port_attempts_max = 256;

/// Returns a port on which nobody listens at the moment, or 0 if there is none.
uint16_t unused_port(io_executor executor) {
  tcp_socket socket{executor};
  boost::system::error_code problem;
  socket.open(tcp::v4(), problem);
  if (!problem)
    socket.bind({tcp::v4(), 0}, problem);
  return problem ? 0 : socket.local_endpoint(problem).port();
}

} // namespace

result<void> assign_ports(instance& x,
                          std::span<const std::shared_ptr<instance>> all,
                          io_executor executor) {
  auto is_short = false;
  auto choose = [&]() -> uint16_t {
    // Another instance may have got a port, but not listen on it yet.
    for (size_t i = 0; i < port_attempts_max; ++i)
      if (auto port = unused_port(executor);
          port != 0 && std::ranges::none_of(all, [&](const auto& y) {
            return y->has_port(port);
          }))
        return port;
    is_short = true;
    return 0;
  };
  auto& what = x.what;
  if (what.port != 0) {
    x.host_port = choose();
    set_own_variable(
      what, "PORT", std::to_string(x.is_container() ? what.port : x.host_port));
  }
  for (const auto* probe : what.probes.all())
    if (x.is_container() && probe->port != 0 && probe->port != what.port)
      x.probe_ports[probe->port] = choose();
  if (is_short)
    return failure{ec::overloaded, "this node has no free port",
                   because{"Unschedulable"}};
  return {};
}

} // namespace eventd::runtime
