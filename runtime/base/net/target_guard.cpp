// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/target_guard.hpp"

namespace eventd::runtime {

namespace {

using boost::asio::ip::address;

struct named_range {
  std::string_view name;
  host_pattern range;
};

/// From IANA's registries of special-purpose addresses. The first match counts.
std::vector<named_range> known_ranges() {
  std::vector<named_range> made;
  auto add = [&](std::string_view name, std::vector<std::string_view> texts) {
    for (auto text : texts)
      made.push_back({name, read_host_pattern(text).value()});
  };
  add("metadata", {"fd00:ec2::/32", "fd20:ce::254", "168.63.129.16"});
  add("loopback", {"127.0.0.0/8", "::1"});
  add("private", {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"});
  add("link-local", {"169.254.0.0/16", "fe80::/10"});
  add("special-purpose",
      {"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24",
       "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
       "224.0.0.0/3", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20"});
  add("public", {"0.0.0.0/0", "2000::/3"});
  return made;
}

std::string_view range_of(address x) {
  static const auto ranges = known_ranges();
  // NAT64 embeds an IPv4 address in this range (RFC 6052).
  static const auto translated = read_host_pattern("64:ff9b::/96").value();
  if (translated.has_address(x)) {
    auto b = x.to_v6().to_bytes();
    x = boost::asio::ip::address_v4{{b[12], b[13], b[14], b[15]}};
  }
  for (const auto& each : ranges)
    if (each.range.has_address(x))
      return each.name;
  return "special-purpose";
}

bool names_range(const host_pattern& x) {
  return !x.only_below
         && (x.name == "public" || x.name == "private" || x.name == "loopback"
             || x.name == "none");
}

/// Other programs may read "127.1", "0x7f000001" or full-width digits as an
/// address.
bool is_plain_name(std::string_view name) {
  auto last = name.substr(name.rfind('.') + 1);
  return name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.")
           == name.npos
         && last.find_first_not_of("0123456789") != last.npos
         && !last.starts_with("0x");
}

std::string problem_in(const std::vector<host_pattern>& allowed,
                       const http_url& url, std::string_view range) {
  auto name = compared_name(url.host);
  auto allows = [&](const host_pattern& x) {
    if (names_range(x))
      return x.name == range;
    return x.has_name(name)
           && (x.name.empty() || range == "public" || range == "private"
               || (range == "loopback" && name == x.name));
  };
  for (const auto& x : allowed)
    if (x.has_port(url.port) && allows(x))
      return {};
  if (range != "public")
    return "its address is " + std::string{range};
  if (!url.is_tls)
    return "it is not https";
  return url.port == 443 || url.port == 8443 ? ""
                                             : "its port is not 443 or 8443";
}

} // namespace

std::string target_guard::problem_at(const http_url& url,
                                     const address& at) const {
  for (const auto& x : allowed)
    if (x.has_port(url.port) && x.has_address(at))
      return {};
  auto problem = problem_in(allowed, url, range_of(at));
  return problem.empty() ? problem : problem + " (" + at.to_string() + ')';
}

std::string target_guard::problem_of(const http_url& url) const {
  boost::system::error_code is_name;
  auto at = boost::asio::ip::make_address(url.host, is_name);
  if (!is_name)
    return problem_at(url, at);
  if (!is_plain_name(compared_name(url.host)) || url.authority.starts_with('['))
    return "its host is neither a name nor an address in the usual form";
  for (const auto& x : allowed)
    if (x.has_port(url.port)
        && (x.network || x.name == "private" || x.name == "loopback"))
      return {};
  return problem_behind_proxy(url);
}

std::string target_guard::problem_behind_proxy(const http_url& url) const {
  return problem_in(allowed, url, "public");
}

} // namespace eventd::runtime
