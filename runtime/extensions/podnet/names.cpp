// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/podnet/names.hpp"

#include <algorithm>

#include <arpa/inet.h>

#include "actors/base/text/parsing.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

using namespace std::string_view_literals;

namespace {

namespace dns {

constexpr size_t header_bytes = 12;
constexpr size_t label_bytes_max = 63;
constexpr size_t name_bytes_max = 253;
constexpr auto address_type = "\0\1\0\1"sv; ///< The type A, and the class IN.

enum status : uint8_t { found = 0, failed = 2, no_such_name = 3 };

struct question {
  std::string name;       ///< In lower case.
  std::string_view bytes; ///< With its type and class.
};

/// Returns an empty one unless this is a standard query with one question, or
/// its answer.
question question_in(std::string_view query) {
  if ((query[2] & 0x78) != 0 || query.substr(4, 2) != "\0\1"sv)
    return {};
  query.remove_prefix(header_bytes);
  std::string name;
  size_t at = 0;
  while (at < query.size() && query[at] != 0) {
    size_t size = static_cast<uint8_t>(query[at]);
    if (size > label_bytes_max || at + size > name_bytes_max)
      return {};
    name.append(at == 0 ? "" : ".").append(query.substr(at + 1, size));
    at += 1 + size;
  }
  at += 1 + address_type.size();
  if (at > query.size())
    return {};
  return {ascii::lower(name), query.substr(0, at)};
}

std::string response(std::string_view query, const question& asked, status code,
                     uint32_t address = 0) {
  std::string out{query.substr(0, 2)};
  out.resize(header_bytes);
  out[2] = static_cast<char>(0x84 | (query[2] & 1)); // QR, AA, and its own RD
  out[3] = static_cast<char>(0x80 | code);           // RA
  out[5] = asked.bytes.empty() ? 0 : 1;
  out += asked.bytes;
  if (address == 0 || !asked.bytes.ends_with(address_type))
    return out;
  out[7] = 1;
  // The name of the question, the type, 30 seconds to live, and four bytes.
  out.append("\xc0\x0c").append(address_type).append("\0\0\0\x1e\0\4"sv);
  return out + address_bytes(address);
}

} // namespace dns

} // namespace

std::string address_bytes(uint32_t address) {
  auto ordered = htonl(address);
  return {reinterpret_cast<const char*>(&ordered), sizeof ordered};
}

resolver_settings with_cluster_domains(std::string_view text,
                                       const std::string& namespace_name) {
  resolver_settings out;
  std::string domains;
  std::string other_servers;
  for (auto line : actors::split_at(text, "\n")) {
    auto words = actors::split_at(line, " \t\r");
    std::erase(words, "");
    if (words.size() < 2)
      continue;
    in_addr server{};
    if (words[0] == "search" || words[0] == "domain") {
      domains = line.substr(line.find(words[0]) + words[0].size());
    } else if (words[0] != "nameserver") {
      out.text.append(line) += '\n';
    } else if (::inet_pton(AF_INET, std::string{words[1]}.c_str(), &server)
               != 1) {
      other_servers.append(line) += '\n';
    } else if (auto address = ntohl(server.s_addr);
               out.servers.size() < name_servers_max
               && std::ranges::count(out.servers, address) == 0) {
      out.servers.push_back(address);
      out.text.append(line) += '\n';
    }
  }
  // musl asks all servers at once, so those with IPv6 stay only if needed.
  if (out.servers.empty()) {
    out.servers.push_back(INADDR_LOOPBACK);
    out.text += "nameserver 127.0.0.1\n" + other_servers;
  }
  out.text
    += "search " + namespace_name + ".svc.cluster.local" + domains + '\n';
  return out;
}

bool name_answer::replaces(std::string_view real) const {
  if (when != if_unknown)
    return false;
  if (real.size() < dns::header_bytes || (real[3] & 0x0f) != dns::found)
    return true;
  // Domains such as 127.0.0.1.sslip.io would lead a container to itself.
  auto is_loopback = real.find("\0\4\x7f"sv, dns::header_bytes) != real.npos;
  return dns::question_in(real).bytes.ends_with(dns::address_type)
         && (real[7] == 0 || is_loopback);
}

/// Returns the host by which the gateway knows a neighbour, or an empty text.
/// It completes the name as the search list of Kubernetes would.
std::string pod_names::full_name(const std::string& name) const {
  auto labels = name.substr(0, name.find('.', name.find('.') + 1));
  auto domain = name.substr(labels.size());
  auto is_public = domain == services_.domain();
  if (!is_public && !domain.empty() && domain != ".svc"
      && domain != ".svc.cluster.local")
    return {};
  auto host = labels + ".svc.cluster.local";
  auto fits_log = actors::channel_of_host(host).has_value();
  auto is_surely_log
    = fits_log && !is_public && labels.find("-kn-") != labels.npos;
  if (!is_surely_log && services_.find(labels + ".svc"))
    return fits_log ? labels + services_.domain() : host;
  // A real server such as news-channel.example has the form of a channel, too.
  auto is_log
    = is_surely_log || actors::is_broker_ingress(host)
      || (fits_log && (!domain.empty() || name.ends_with('.' + namespace_)));
  return is_log && !is_public ? host : "";
}

name_answer pod_names::answer(std::string_view query, uint32_t server) {
  if (query.size() < dns::header_bytes)
    return {};
  auto asked = dns::question_in(query);
  const auto& name = asked.name;
  // The settings of nginx often have this name.
  if (name == "kube-dns.kube-system.svc.cluster.local")
    return {dns::response(query, asked, dns::found, server)};
  auto host = is_subdomain(name) ? full_name(name) : "";
  // A real name below --domain may lead to a proxy that speaks TLS.
  const auto& domain = services_.domain();
  auto when = name.ends_with(domain) && domain != ".example.com"
                  && !name.ends_with(".cluster.local")
                ? name_answer::if_unknown
                : name_answer::at_once;
  // With any other error, a resolver would not try its next domain.
  if (host.empty() && name.ends_with(".cluster.local"))
    return {dns::response(query, asked, dns::no_such_name),
            name_answer::if_unknown};
  if (host.empty())
    return {dns::response(query, asked, dns::failed),
            name_answer::if_unreachable};
  auto index
    = static_cast<uint32_t>(std::ranges::find(hosts_, host) - hosts_.begin());
  if (index == neighbours_max)
    return {dns::response(query, asked, dns::failed)};
  if (index == hosts_.size())
    hosts_.push_back(host);
  return {dns::response(query, asked, dns::found, first_neighbour + index),
          when};
}

std::string pod_names::host_at(uint32_t address) const {
  auto index = address - first_neighbour;
  return index < hosts_.size() ? hosts_[index] : "";
}

} // namespace eventd::runtime
