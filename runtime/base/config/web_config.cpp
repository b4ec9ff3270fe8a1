// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/web_config.hpp"

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include "runtime/base/config/options.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

constexpr const char* public_flag = "public-url";
constexpr const char* allow_flag = "allow-origin";

struct web_address {
  std::string origin;
  std::string path; ///< No slash at its end; empty for the root.
};

/// Takes "https://Example.com:443/events/" apart.
result<web_address> parse_address(const char* flag, const std::string& text) {
  auto bad = [&](const char* why) {
    return bad_option(flag, "'" + text + "' " + why);
  };
  auto parsed = boost::urls::parse_uri(text);
  if (!parsed)
    return bad("is not a URL such as https://events.example.com");
  bool is_http = parsed->scheme_id() == boost::urls::scheme::http;
  if (!is_http && parsed->scheme_id() != boost::urls::scheme::https)
    return bad("must begin with http:// or https://");
  std::string host{parsed->encoded_host()};
  if (host.empty() || host.find('%') != host.npos)
    return bad("must name its host as a browser's address bar shows it");
  if (parsed->has_userinfo() || parsed->has_query() || parsed->has_fragment())
    return bad("must have no user name, query or fragment");
  // `port_number` returns 0 beyond 65535.
  auto port = parsed->port_number();
  if (parsed->has_port() && port == 0)
    return bad("must have a port from 1 to 65535, or none");
  web_address out;
  if (parsed->host_type() == boost::urls::host_type::ipv6)
    host = '[' + parsed->host_ipv6_address().to_string() + ']';
  out.origin = (is_http ? "http://" : "https://") + ascii::lower(host);
  if (parsed->has_port() && port != (is_http ? 80 : 443))
    out.origin += ':' + std::to_string(port);
  out.path = std::string{parsed->encoded_path()};
  out.path.erase(out.path.find_last_not_of('/') + 1);
  return out;
}

} // namespace

void add_web_options(CLI::App& app, web_config& x) {
  add_setting(app, "--public-url", x.public_url,
              "External URL or host name of this node if it differs from "
              "--listen, such as that of a proxy");
  add_list_setting(app, "--allow-origin", x.origins,
                   "Allow web pages from this origin to call this node (CORS); "
                   "may be repeated or comma-separated");
}

result<void> check_web(web_config& x) {
  if (x.origins.size() > allowed_origins_max)
    return bad_option(allow_flag, "more than "
                                    + std::to_string(allowed_origins_max)
                                    + " of them");
  for (auto& origin : x.origins) {
    // A space may follow a comma.
    origin.erase(0, origin.find_first_not_of(' '));
    auto address = EVENTD_TRY(parse_address(allow_flag, origin));
    if (!address.path.empty())
      return bad_option(allow_flag,
                        "'" + origin
                          + "' must end after its host and port: browsers do "
                            "not send the path of a page");
    origin = std::move(address.origin);
  }
  if (x.public_url.empty())
    return {};
  auto address = EVENTD_TRY(parse_address(public_flag, x.public_url));
  x.public_url = address.origin + address.path;
  x.origins.push_back(std::move(address.origin));
  return {};
}

std::string_view host_of_origin(std::string_view origin) {
  constexpr std::string_view mark = "://";
  auto at = origin.find(mark);
  return at == origin.npos ? std::string_view{}
                           : origin.substr(at + mark.size());
}

} // namespace eventd::runtime
