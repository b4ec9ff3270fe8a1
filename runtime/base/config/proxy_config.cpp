// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/proxy_config.hpp"

#include <algorithm>

#include <boost/asio/ip/address.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include "runtime/base/config/options.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace ip = boost::asio::ip;

bool is_own(const ip::address& x) {
  auto plain = unmapped(x);
  return plain.is_loopback() || plain.is_unspecified();
}

result<void> read_proxy(const std::string& text, proxy_config& made) {
  // Many people leave the scheme out.
  auto url = text.find("://") == text.npos ? "http://" + text : text;
  auto parsed = boost::urls::parse_uri(url);
  if (!parsed || parsed->encoded_host().empty())
    return bad_option("proxy",
                      "must be a URL such as http://proxy.example:3128");
  if (parsed->scheme_id() != boost::urls::scheme::http)
    return bad_option(
      "proxy", "the URL must begin with http://; https targets are reached "
               "through such a proxy too");
  if (parsed->encoded_path().size() > 1 || parsed->has_query()
      || parsed->has_fragment())
    return bad_option("proxy", "the URL must end with its host and port");
  made.host = std::string{parsed->host_address()};
  made.port = 80;
  if (parsed->has_port() && !parsed->port().empty())
    made.port = parsed->port_number();
  if (made.port == 0)
    return bad_option("proxy", "the port must be 1 to 65535");
  if (parsed->has_userinfo()) {
    made.authorization = "Basic ";
    append_base64(made.authorization,
                  parsed->user() + ":" + parsed->password());
  }
  return {};
}

} // namespace

bool proxy_config::is_for(std::string_view to, uint16_t to_port) const {
  if (host.empty())
    return false;
  boost::system::error_code is_name;
  auto address = ip::make_address(to, is_name);
  auto name = compared_name(to);
  if (is_name ? name == "localhost" || name.ends_with(".localhost")
              : is_own(address))
    return false;
  return std::none_of(direct.begin(), direct.end(), [&](const auto& x) {
    return x.has_port(to_port)
           && (x.has_name(name) || (!is_name && x.has_address(address)));
  });
}

void add_proxy_options(CLI::App& app, proxy_flags& x) {
  add_setting(app, "--proxy", x.proxy,
              "URL of the HTTP proxy for requests to other machines");
  add_list_setting(app, "--no-proxy", x.direct,
                   "Host, .DOMAIN or network that bypasses the proxy; may be "
                   "repeated or comma-separated");
}

result<proxy_config> check_proxy(const proxy_flags& given) {
  proxy_config made;
  if (!given.proxy.empty())
    EVENTD_TRY(read_proxy(given.proxy, made));
  auto direct = EVENTD_TRY(read_host_patterns("no-proxy", given.direct));
  made.direct = std::move(direct);
  return made;
}

} // namespace eventd::runtime
