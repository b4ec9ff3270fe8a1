// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/page_guard.hpp"

#include <algorithm>

#include "runtime/base/config/host_pattern.hpp"
#include "runtime/base/config/web_config.hpp"
#include "runtime/base/net/framing_guard.hpp"
#include "runtime/base/net/response.hpp"
#include "runtime/base/net/url.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime {

namespace {

/// How long a browser may remember the answer to a preflight.
constexpr uint64_t preflight_s = 600;

/// Some proxies add the default port of the scheme to the host.
bool is_host_of(std::string_view origin, std::string_view host) {
  auto usual = origin.starts_with("https:") ? ":443" : ":80";
  auto own = host_of_origin(origin);
  return ascii::iequals(host, own)
         || ascii::iequals(host, std::string{own} + usual);
}

failure refuse_page(std::string why, std::string field) {
  return {ec::invalid_request, std::move(why), std::move(field)};
}

failure unknown_host(std::string_view host, bool is_tls) {
  return refuse_page(
    "a browser asked for the host '" + std::string{host}
      + "', which this node does not know as its own; if it is, "
        "start eventd with --public-url "
      + (is_tls ? "https://" : "http://") + std::string{host},
    "host");
}

failure unknown_page(const std::string& origin) {
  if (origin == "null")
    return refuse_page(
      "web pages without an address (Origin: null), such as local "
      "files, may not use this node; serve the page from an "
      "address and start eventd with --allow-origin and that address",
      "origin");
  return refuse_page(
    "web pages of " + origin
      + " may not use this node; to allow them, start eventd with "
        "--allow-origin "
      + origin,
    "origin");
}

/// Whether the host is an IP address or "localhost". Nobody can point those at
/// another machine. Any port will do, because it may belong to a tunnel or a
/// container.
bool is_fixed_host(std::string_view host) {
  auto bracket = host.rfind(']');
  auto colon = host.find(':', bracket == host.npos ? 0 : bracket);
  auto name = host.substr(0, colon);
  if (name.starts_with('[') && name.ends_with(']'))
    name = name.substr(1, name.size() - 2);
  boost::system::error_code failed;
  net::ip::make_address(std::string{name}, failed);
  return !failed || ascii::iequals(name, "localhost");
}

/// Whether a page of another site has caused this request without an `Origin`,
/// as with an image or a script. A link that the user follows does not count,
/// because the page learns nothing from it.
bool is_embedded(std::string_view method,
                 std::span<const cloudevents::field> fields) {
  auto site = find_field(fields, "sec-fetch-site");
  auto is_link
    = method == "GET" && find_field(fields, "sec-fetch-dest") == "document";
  return !site.empty() && site != "same-origin" && site != "none" && !is_link;
}

} // namespace

std::vector<std::string> origins_of(const tcp::endpoint& here, bool is_tls) {
  auto address = unmapped(here.address());
  std::vector<std::string> hosts{address.to_string()};
  for (const char* name : {"localhost", "127.0.0.1", "::1"})
    if (address.is_loopback() && hosts.front() != name)
      hosts.emplace_back(name);
  for (auto& host : hosts)
    host = origin_of(is_tls, host, here.port());
  return hosts;
}

result<void> page_guard(std::string_view method,
                        std::span<const cloudevents::field> fields,
                        std::string_view host, std::span<const std::string> own,
                        std::span<const std::string> allowed, bool is_tls) {
  auto any = [&](const auto& is_it) {
    return std::any_of(own.begin(), own.end(), is_it)
           || std::any_of(allowed.begin(), allowed.end(), is_it);
  };
  // The host is checked first. If a page's own name was made to point here (DNS
  // rebinding), the browser would let it read the answer.
  auto is_fixed = is_fixed_host(host);
  if (!is_fixed && !any([&](const auto& x) { return is_host_of(x, host); }))
    return unknown_host(host, is_tls);
  std::string origin{find_field(fields, "origin")};
  if (origin.empty() && is_embedded(method, fields))
    return refuse_page(
      "a web page of another site must send its Origin to use this node; "
      "start eventd with --allow-origin and the page's URL, and use fetch in "
      "the page",
      "sec-fetch-site");
  auto is_same = is_fixed
                 && ascii::iequals(origin, (is_tls ? "https://" : "http://")
                                             + std::string{host});
  if (!origin.empty() && !is_same
      && !any([&](const auto& x) { return ascii::iequals(x, origin); }))
    return unknown_page(origin);
  return {};
}

bool is_from_server(std::span<const cloudevents::field> fields,
                    bool has_credential) {
  auto origin = find_field(fields, "origin");
  if (origin == "null" || origin.find("://") != origin.npos
      || !find_field(fields, "sec-fetch-site").empty())
    return false;
  return !origin.empty() || has_credential;
}

bool is_preflight(std::string_view method,
                  std::span<const cloudevents::field> fields) {
  return method == "OPTIONS" && !find_field(fields, "origin").empty()
         && !find_field(fields, "access-control-request-method").empty();
}

void add_page_headers(std::string& out, std::string_view origin) {
  add_header(out, "Vary", "Origin");
  if (origin.empty())
    return;
  add_header(out, "Access-Control-Allow-Origin", origin);
  add_header(out, "Access-Control-Allow-Credentials", "true");
  add_header(
    out, "Access-Control-Expose-Headers",
    "Allow, Retry-After, Eventd-Offset, Eventd-Count, "
    "Eventd-Duplicates, Eventd-Epoch, Eventd-Earliest-Offset, "
    "Eventd-End-Offset, Eventd-Next-Offset, Eventd-Member, "
    "Eventd-Kept-Number, Eventd-Partition, Eventd-Partitions, Location, "
    "Preference-Applied, Eventd-Deliver-At, Eventd-Replaced, Eventd-Removed, "
    "Eventd-Memory-Since, Eventd-Filter-Errors, Eventd-Filter-Error, "
    "Eventd-Filter-Absent, Eventd-Erased, Eventd-Filter-Warning, Eventd-Id, "
    "Eventd-Open-Deliveries, Warning");
}

void add_preflight_headers(std::string& out,
                           std::span<const cloudevents::field> fields) {
  add_header(out, "Access-Control-Allow-Methods",
             "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS");
  if (auto wanted = find_field(fields, "access-control-request-headers");
      !wanted.empty())
    add_header(out, "Access-Control-Allow-Headers", wanted);
  // Chrome asks for this when a public page calls a private address.
  if (find_field(fields, "access-control-request-private-network") == "true")
    add_header(out, "Access-Control-Allow-Private-Network", "true");
  add_header(out, "Access-Control-Max-Age", preflight_s);
}

} // namespace eventd::runtime
