// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/podnet/redirects.hpp"

#include <cerrno>
#include <cstddef>
#include <system_error>

#include <netinet/in.h>
#include <netinet/ip.h>
#include <sys/socket.h>

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include "runtime/base/file/file_access.hpp"

namespace eventd::runtime {

namespace {

namespace nftables {

constexpr const char* own_name = "eventd"; ///< Of the table and its chain.

/// Before the rules of the container runtime, which have -100.
constexpr int32_t priority = -110;

template <class T>
std::string raw(const T& x) {
  return {reinterpret_cast<const char*>(&x), sizeof x};
}

std::string attribute(uint16_t type, const std::string& value) {
  auto size = static_cast<uint16_t>(NLA_HDRLEN + value.size());
  auto bytes = raw(nlattr{size, type}) + value;
  bytes.resize(NLA_ALIGN(size));
  return bytes;
}

std::string number(uint16_t type, uint32_t x) {
  return attribute(type, raw(htonl(x)));
}

std::string text(uint16_t type, const std::string& x) {
  return attribute(type, x + '\0');
}

std::string nested(uint16_t type, const std::string& members) {
  return attribute(type | NLA_F_NESTED, members);
}

std::string message(uint16_t type, uint16_t flags, const std::string& members) {
  nfgenmsg family{NFPROTO_IPV4, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)};
  auto body = raw(family) + members;
  auto size = static_cast<uint32_t>(NLMSG_HDRLEN + body.size());
  return raw(nlmsghdr{size, type, flags, 0, 0}) + body;
}

std::string creation(uint16_t type, const std::string& members) {
  return message(NFNL_SUBSYS_NFTABLES << 8 | type, NLM_F_REQUEST | NLM_F_CREATE,
                 members);
}

std::string expression(const char* name, const std::string& members) {
  return nested(NFTA_LIST_ELEM,
                text(NFTA_EXPR_NAME, name) + nested(NFTA_EXPR_DATA, members));
}

/// Compares bytes of one of the packet's headers.
std::string match(nft_payload_bases header, uint32_t offset,
                  const std::string& bytes, nft_cmp_ops how = NFT_CMP_EQ) {
  auto load = number(NFTA_PAYLOAD_DREG, NFT_REG_1)
              + number(NFTA_PAYLOAD_BASE, header)
              + number(NFTA_PAYLOAD_OFFSET, offset)
              + number(NFTA_PAYLOAD_LEN, static_cast<uint32_t>(bytes.size()));
  auto compare = number(NFTA_CMP_SREG, NFT_REG_1) + number(NFTA_CMP_OP, how)
                 + nested(NFTA_CMP_DATA, attribute(NFTA_DATA_VALUE, bytes));
  return expression("payload", load) + expression("cmp", compare);
}

std::string rule(const redirect_rule& x) {
  constexpr auto ip = NFT_PAYLOAD_NETWORK_HEADER;
  constexpr auto ports = NFT_PAYLOAD_TRANSPORT_HEADER;
  auto steps = match(ip, offsetof(iphdr, protocol), raw(x.protocol))
               + match(ip, offsetof(iphdr, daddr), x.address)
               + match(ports, 0, raw(htons(x.except_from_port)), NFT_CMP_NEQ);
  if (x.port != 0)
    steps += match(ports, 2, raw(htons(x.port)));
  auto to = attribute(NFTA_DATA_VALUE, raw(htons(x.to_port)));
  steps += expression("immediate", number(NFTA_IMMEDIATE_DREG, NFT_REG_1)
                                     + nested(NFTA_IMMEDIATE_DATA, to));
  steps += expression("redir", number(NFTA_REDIR_REG_PROTO_MIN, NFT_REG_1));
  return creation(NFT_MSG_NEWRULE, text(NFTA_RULE_TABLE, own_name)
                                     + text(NFTA_RULE_CHAIN, own_name)
                                     + nested(NFTA_RULE_EXPRESSIONS, steps));
}

std::string batch(const std::vector<redirect_rule>& rules) {
  auto hook = number(NFTA_HOOK_HOOKNUM, NF_INET_LOCAL_OUT)
              + number(NFTA_HOOK_PRIORITY, static_cast<uint32_t>(priority));
  auto chain = text(NFTA_CHAIN_TABLE, own_name)
               + text(NFTA_CHAIN_NAME, own_name) + text(NFTA_CHAIN_TYPE, "nat")
               + nested(NFTA_CHAIN_HOOK, hook);
  auto all = message(NFNL_MSG_BATCH_BEGIN, NLM_F_REQUEST, {})
             + creation(NFT_MSG_NEWTABLE, text(NFTA_TABLE_NAME, own_name))
             + creation(NFT_MSG_NEWCHAIN, chain);
  for (const auto& x : rules)
    all += rule(x);
  return all + message(NFNL_MSG_BATCH_END, NLM_F_REQUEST, {});
}

} // namespace nftables

} // namespace

failure failed_call(const std::string& action) {
  auto cause = std::generic_category().message(errno);
  return {ec::io_error, "cannot " + action + ": " + cause};
}

result<void> add_redirects(const std::vector<redirect_rule>& rules) {
  auto request = nftables::batch(rules);
  open_file kernel{::socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER)};
  if (kernel.fd() < 0
      || ::send(kernel.fd(), request.data(), request.size(), 0) < 0)
    return failed_call("use the kernel's nftables");
  // The kernel has done its work during `send`, and answers only with errors.
  struct {
    nlmsghdr header;
    nlmsgerr body;
  } answer{};
  if (::recv(kernel.fd(), &answer, sizeof answer, MSG_DONTWAIT) < 0)
    return {};
  errno = -answer.body.error;
  return failed_call("add a rule with the kernel's module nft_redir");
}

} // namespace eventd::runtime
