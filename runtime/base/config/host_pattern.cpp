// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/host_pattern.hpp"

#include <algorithm>

#include "runtime/base/config/options.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

namespace ip = boost::asio::ip;

bool is_below(std::string_view name, std::string_view domain) {
  return name.size() > domain.size() && name.ends_with(domain)
         && name[name.size() - domain.size() - 1] == '.';
}

ip::address_v6 mapped(const ip::address& x) {
  return x.is_v4() ? ip::make_address_v6(ip::v4_mapped, x.to_v4()) : x.to_v6();
}

std::optional<uint16_t> number_up_to(std::string_view digits, uint16_t max) {
  auto n = parse_number(digits);
  if (!n || *n > max)
    return std::nullopt;
  return static_cast<uint16_t>(*n);
}

/// Reads "10.0.0.0/8", "10.0.0.7" or "::1". Returns nothing for any other text.
std::optional<ip::network_v6> read_network(std::string_view text) {
  auto slash = text.find('/');
  boost::system::error_code failed;
  auto address = ip::make_address(text.substr(0, slash), failed);
  if (failed)
    return std::nullopt;
  uint16_t bits = address.is_v4() ? 32 : 128;
  if (slash != text.npos) {
    auto given = number_up_to(text.substr(slash + 1), bits);
    if (!given)
      return std::nullopt;
    bits = *given;
  }
  if (address.is_v4())
    bits = static_cast<uint16_t>(bits + 96);
  return ip::network_v6{mapped(address), bits}.canonical();
}

} // namespace

bool host_pattern::has_address(const ip::address& x) const {
  // Drops the zone of a link-local address.
  ip::address_v6 plain{mapped(x).to_bytes()};
  return network
         && ip::network_v6{plain, network->prefix_length()}.canonical()
              == *network;
}

bool host_pattern::has_name(std::string_view x) const {
  return !network
         && (name.empty() || (x == name && !only_below) || is_below(x, name));
}

ip::address unmapped(const ip::address& x) {
  if (x.is_v6() && x.to_v6().is_v4_mapped())
    return ip::make_address_v4(ip::v4_mapped, x.to_v6());
  return x;
}

std::string compared_name(std::string_view name) {
  if (name.ends_with('.'))
    name.remove_suffix(1);
  return ascii::lower(name);
}

std::optional<host_pattern> read_host_pattern(std::string_view text) {
  host_pattern made;
  made.network = read_network(text);
  if (made.network)
    return made;
  if (auto colon = text.rfind(':'); colon != text.npos) {
    auto port = number_up_to(text.substr(colon + 1), 65'535);
    if (port.value_or(0) == 0)
      return std::nullopt;
    made.port = *port;
    text = text.substr(0, colon);
  }
  if (text.starts_with('[') && text.ends_with(']'))
    text = text.substr(1, text.size() - 2);
  made.network = read_network(text);
  if (made.network || text == "*")
    return made;
  if (text.starts_with("*."))
    text.remove_prefix(1);
  made.only_below = text.starts_with('.');
  made.name = compared_name(text.substr(made.only_below ? 1 : 0));
  if (made.name.empty() || made.name.find_first_of(" */:[]@") != text.npos)
    return std::nullopt;
  return made;
}

result<std::vector<host_pattern>>
read_host_patterns(const std::string& flag,
                   std::span<const std::string> texts) {
  std::vector<host_pattern> made;
  for (std::string_view text : texts) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    text = text.substr(0, text.find_last_not_of(' ') + 1);
    if (text.empty())
      continue; // The list may end with a comma.
    auto hosts = read_host_pattern(text);
    if (!hosts)
      return bad_option(flag,
                        "'" + std::string{text}
                          + "' is not a host, a domain such as .example.com, "
                            "or a network such as 10.0.0.0/8");
    made.push_back(std::move(*hosts));
  }
  if (made.size() > host_patterns_max)
    return bad_option(flag, "more than " + std::to_string(host_patterns_max)
                              + " of them");
  return made;
}

} // namespace eventd::runtime
