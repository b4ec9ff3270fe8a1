// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include <spdlog/spdlog.h>
#include <unistd.h>

#include "runtime/base/config/host_pattern.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/extensions/amqp/protocol.hpp"
#include "runtime/gateway/http/http_protocol.hpp"
#include "runtime/node/node.hpp"
#include "runtime/node/route_list.hpp"

namespace eventd::runtime {

namespace {

/// Returns the host names that no Service may take from the node.
std::vector<std::string> own_names_of(const config& settings) {
  std::vector<std::string> made{compared_name(settings.host),
                                compared_name(settings.plain_host)};
  std::array<char, 256> machine{};
  if (::gethostname(machine.data(), machine.size() - 1) == 0)
    made.push_back(compared_name(machine.data()));
  for (const auto& origin : settings.web.origins)
    if (auto url = parse_http_url(origin))
      made.push_back(compared_name(url->host));
  if (settings.cluster)
    for (const auto& peer : settings.cluster->peers) {
      auto name = compared_name(peer.host);
      // In a StatefulSet, the name without its first label leads to all nodes.
      made.push_back(name.substr(name.find('.') + 1));
      made.push_back(std::move(name));
    }
  return made;
}

listener_kind management_kind(const config& x) {
  if (x.access.tls && x.amqp_plain_listen.empty())
    return listener_kind::tls;
  auto is_open
    = x.is_management_local || (x.insecure && x.amqp_plain_listen.empty());
  return is_open ? listener_kind::plain : listener_kind::exposed;
}

} // namespace

/// A new protocol adds its rows at the end.
std::vector<listener_spec> node::listeners() {
  using enum listener_kind;
  const auto& x = settings_;
  auto web = std::make_shared<http_protocol>(
    all_routes(x.access.has_amqp),
    service_hosts{hosts_, x.sources.domain, own_names_of(x)});
  std::vector<listener_spec> rows{
    {x.host, x.port, x.access.tls ? tls : plain, web}};
  if (x.access.tls)
    rows.push_back({x.plain_host, x.plain_port, plain, web});
  if (!x.sources.container_runtime.empty())
    rows.push_back({x.sources.sink_host, x.sources.sink_port, containers, web});
  web->amqp = amqp_ = amqp::make_protocol(
    stats_->pool(memory_pool::sessions).bytes_max(), x.amqp_no_copies);
  if (!x.amqp_listen.empty())
    rows.push_back(
      {x.amqp_host, x.amqp_port, x.access.tls ? tls : plain, amqp_});
  if (!x.amqp_plain_listen.empty())
    rows.push_back({x.amqp_plain_host, x.amqp_plain_port, exposed, amqp_});
  if (!x.amqp_management_listen.empty()) {
    static const router only_management{management::api_route};
    auto api = std::make_shared<http_protocol>(only_management);
    api->amqp = amqp_;
    api->load = web->load;
    rows.push_back({x.amqp_management_host, x.amqp_management_port,
                    management_kind(x), api});
    spdlog::info("the management API is at {}://{}/api/",
                 rows.back().kind == tls ? "https" : "http",
                 x.amqp_management_listen);
  }
  if (!x.probe_listen.empty()) {
    auto health = std::make_shared<http_protocol>(web->routes);
    health->load = web->load;
    rows.push_back({x.probe_host, x.probe_port, probes, health});
  }
  if (x.access.expects_passwords && x.amqp_listen.empty()
      && x.amqp_plain_listen.empty())
    spdlog::warn(
      "there is no port for AMQP; add --amqp-listen or --amqp-plain-listen");
  return rows;
}

} // namespace eventd::runtime
