// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/server/proxy_headers.hpp"

#include <algorithm>
#include <cstring>

#include "runtime/base/cloudevents/text.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

namespace ip = boost::asio::ip;

constexpr std::string_view proxy_v1_signature = "PROXY ";
constexpr std::string_view proxy_v2_signature{"\r\n\r\n\0\r\nQUIT\n", 12};

/// Each is compared with all trusted networks, so a long list must end early.
constexpr size_t forwarded_hops_max = 32;

failure bad_preface(const std::string& why) {
  return {ec::invalid_request, "its PROXY header " + why};
}

std::optional<ip::address> read_bare_address(std::string_view text) {
  // Asio would stop at a zero byte, and ask the system about a zone.
  if (text.find_first_not_of("0123456789abcdefABCDEF.:") != text.npos)
    return std::nullopt;
  boost::system::error_code failed;
  auto address = ip::make_address(text, failed);
  return failed ? std::nullopt : std::optional{address};
}

/// Some proxies add the port: "192.0.2.1:4711", "[2001:db8::1]:4711".
std::optional<ip::address> read_forwarded_hop(std::string_view text) {
  if (auto end = text.find(']'); text.starts_with('[') && end != text.npos)
    text = text.substr(1, end - 1);
  else if (std::ranges::count(text, ':') == 1)
    text = text.substr(0, text.find(':'));
  return read_bare_address(text);
}

/// "PROXY TCP4 192.0.2.1 10.0.0.1 56324 443\r\n"
result<proxy_preface> read_proxy_v1(std::string_view bytes) {
  auto end = bytes.substr(0, proxy_line_bytes_max).find('\n');
  if (end == bytes.npos && bytes.size() < proxy_line_bytes_max)
    return proxy_preface{.needs_more = true};
  if (end == bytes.npos || bytes[end - 1] != '\r')
    return bad_preface("does not end with CRLF within 107 bytes");
  auto line = bytes.substr(0, end - 1).substr(proxy_v1_signature.size());
  auto family = take_word(line, ' ');
  if (family == "UNKNOWN")
    return proxy_preface{.bytes = end + 1};
  auto from = read_bare_address(take_word(line, ' '));
  auto to = read_bare_address(take_word(line, ' '));
  auto from_port = parse_number(take_word(line, ' '));
  auto to_port = parse_number(line);
  if (!from || !to || !from_port || !to_port
      || std::max(*from_port, *to_port) > UINT16_MAX
      || family != (from->is_v4() ? "TCP4" : "TCP6"))
    return bad_preface("must have TCP4 or TCP6, two addresses and two ports");
  ip::tcp::endpoint client{unmapped(*from), static_cast<uint16_t>(*from_port)};
  return proxy_preface{.bytes = end + 1, .client = client};
}

template <class Address>
ip::address read_binary_address(std::string_view bytes) {
  typename Address::bytes_type raw{};
  std::memcpy(raw.data(), bytes.data(), raw.size());
  return unmapped(Address{raw});
}

/// After the signature: version and command, family and transport, the length
/// of the rest, two addresses, two ports, and extensions that we skip.
result<proxy_preface> read_proxy_v2(std::string_view bytes) {
  constexpr size_t fixed_bytes = 16;
  constexpr uint8_t local_command = 0x20, proxy_command = 0x21;
  constexpr int ipv4 = 1, ipv6 = 2, family_max = 3, transport_max = 2;
  if (bytes.size() < fixed_bytes)
    return proxy_preface{.needs_more = true};
  auto byte_at = [&](size_t i) { return static_cast<uint8_t>(bytes[i]); };
  auto number_at = [&](size_t i) {
    return static_cast<uint16_t>(byte_at(i) << 8 | byte_at(i + 1));
  };
  proxy_preface preface{.bytes = fixed_bytes + number_at(14)};
  if (byte_at(12) == local_command)
    return preface;
  auto family = byte_at(13) >> 4;
  if (byte_at(12) != proxy_command || family > family_max
      || (byte_at(13) & 0xf) > transport_max)
    return bad_preface("has an unknown version, command or address family");
  if (family != ipv4 && family != ipv6)
    return preface;
  auto ports_at = fixed_bytes + (family == ipv4 ? 8 : 32);
  if (preface.bytes < ports_at + 4)
    return bad_preface("is too short for its addresses");
  if (bytes.size() < ports_at + 4)
    return proxy_preface{.needs_more = true};
  auto from = bytes.substr(fixed_bytes);
  preface.client.emplace(family == ipv4
                           ? read_binary_address<ip::address_v4>(from)
                           : read_binary_address<ip::address_v6>(from),
                         number_at(ports_at));
  return preface;
}

} // namespace

result<proxy_preface> read_proxy_preface(std::string_view bytes) {
  if (bytes.starts_with(proxy_v1_signature))
    return read_proxy_v1(bytes);
  if (bytes.starts_with(proxy_v2_signature))
    return read_proxy_v2(bytes);
  return proxy_preface{.needs_more = proxy_v1_signature.starts_with(bytes)
                                     || proxy_v2_signature.starts_with(bytes)};
}

bool looks_like_proxy_preface(std::string_view bytes) {
  return bytes.starts_with(proxy_v1_signature)
         || bytes.starts_with(proxy_v2_signature.substr(0, 8));
}

std::optional<ip::address> forwarded_client(std::string_view list,
                                            const trusted_proxies& proxies) {
  std::optional<ip::address> client;
  for (size_t i = 0; i < forwarded_hops_max && !list.empty(); ++i) {
    auto comma = list.rfind(',');
    auto is_first = comma == list.npos;
    auto entry = cloudevents::trimmed(list.substr(is_first ? 0 : comma + 1));
    list = list.substr(0, is_first ? 0 : comma);
    if (entry.empty())
      continue;
    auto hop = read_forwarded_hop(entry);
    if (hop)
      client = unmapped(*hop);
    if (!hop || !proxies.contains(*hop))
      break;
  }
  return client;
}

} // namespace eventd::runtime
