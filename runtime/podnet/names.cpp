// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/podnet/names.hpp"

#include <algorithm>

#include <arpa/inet.h>

#include "actors/delivery/channel_target.hpp"
#include "actors/text/parsing.hpp"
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

/// Returns an empty one unless this is a standard query with one question.
question question_in(std::string_view query) {
  if ((query[2] & 0xf8) != 0 || query.substr(4, 2) != "\0\1"sv)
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

/// It completes a name as the search list of Kubernetes would.
std::string pod_names::full_name(const std::string& name) const {
  for (const auto* end : {"", ".cluster.local", ".svc.cluster.local"}) {
    auto host = name + end;
    // Channels are known only by the form of their name, which a real server
    // such as news-channel.example may have, too.
    auto may_be_log = name.find(".svc") != name.npos
                      || name.ends_with('.' + namespace_)
                      || name.find("-kn-") != name.npos;
    if (host.ends_with(".svc.cluster.local")
        && (services_.find(host) || actors::is_broker_ingress(host)
            || (may_be_log && actors::channel_of_host(host))))
      return host;
  }
  return {};
}

name_answer pod_names::answer(std::string_view query) {
  if (query.size() < dns::header_bytes)
    return {};
  auto asked = dns::question_in(query);
  const auto& name = asked.name;
  if (!is_subdomain(name))
    return {dns::response(query, asked, dns::failed),
            name_answer::if_unreachable};
  auto host = full_name(name);
  auto when = name_answer::at_once;
  auto labels = actors::split_at(name, ".");
  if (host.empty() && labels.size() > 2
      && services_.find_url("http://" + name, labels[1])) {
    // A real name below --domain may lead to a proxy that speaks TLS.
    host = full_name(name.substr(0, labels[0].size() + 1 + labels[1].size()));
    if (!name.ends_with(".example.com") || labels.size() > 4)
      when = name_answer::if_unknown;
  }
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
