// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/trusted_proxies.hpp"

#include <algorithm>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/config/options.hpp"

namespace eventd::runtime {

bool trusted_proxies::contains(const boost::asio::ip::address& address) const {
  return std::ranges::any_of(
    networks, [&](const host_pattern& x) { return x.has_address(address); });
}

void add_trusted_proxy_options(CLI::App& app, trusted_proxies& proxies) {
  add_list_setting(app, "--trusted-proxy", proxies.network_texts,
                   "Address or network (CIDR) of a proxy or load balancer; it "
                   "has no per-address connection limit; may be repeated");
  add_setting(app, "--proxy-header", proxies.header_text,
              "How trusted proxies pass on the client's address: none, "
              "proxy-protocol or x-forwarded-for");
}

result<void> check_trusted_proxies(trusted_proxies& proxies) {
  if (proxies.network_texts.size() > host_patterns_max)
    return bad_option("trusted-proxy", "more than "
                                         + std::to_string(host_patterns_max)
                                         + " of them");
  for (const auto& text : proxies.network_texts) {
    auto pattern = read_host_pattern(cloudevents::trimmed(text));
    if (!pattern || !pattern->network || pattern->port != 0)
      return bad_option(
        "trusted-proxy",
        "'" + text
          + "' is not an IP address, or a network such as 10.0.0.0/24");
    proxies.networks.push_back(std::move(*pattern));
  }
  auto name = ascii::lower(proxies.header_text);
  if (name == "proxy-protocol")
    proxies.header = proxy_header::proxy_protocol;
  else if (name == "x-forwarded-for")
    proxies.header = proxy_header::x_forwarded_for;
  else if (name != "none")
    return bad_option("proxy-header",
                      "'" + proxies.header_text
                        + "' must be none, proxy-protocol or x-forwarded-for");
  if (proxies.header != proxy_header::none && proxies.networks.empty())
    return bad_option(
      "proxy-header",
      "needs --trusted-proxy, which says who may send the header");
  return {};
}

} // namespace eventd::runtime
