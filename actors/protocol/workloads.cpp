// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/workloads.hpp"

#include <mutex>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// No client can send these names, because they have a space.
constexpr std::string_view packed_token = "eventd token";
constexpr std::string_view packed_signing = "eventd signing";
constexpr std::string_view packed_id = "eventd id";

} // namespace

void pack_secrets(delivery_request& x) {
  if (x.secrets.empty())
    return;
  x.headers.emplace_back(packed_token, x.secrets.token);
  x.headers.emplace_back(packed_signing, x.secrets.signing);
  x.headers.emplace_back(packed_id, x.signed_id);
}

void unpack_secrets(delivery_request& x) {
  std::erase_if(x.headers, [&](const auto& header) {
    auto* to = header.first == packed_token     ? &x.secrets.token
               : header.first == packed_signing ? &x.secrets.signing
               : header.first == packed_id      ? &x.signed_id
                                                : nullptr;
    if (to)
      *to = header.second;
    return to != nullptr;
  });
}

void served_hosts::set(const std::string& host, const std::string& owner,
                       served_host to) {
  std::unique_lock guard{mutex_};
  hosts_[host][owner] = std::move(to);
}

void served_hosts::erase(const std::string& host, const std::string& owner) {
  std::unique_lock guard{mutex_};
  if (auto found = hosts_.find(host); found != hosts_.end()) {
    found->second.erase(owner);
    if (found->second.empty())
      hosts_.erase(found);
  }
}

void served_hosts::bind(const std::string& key, uint64_t node) {
  std::unique_lock guard{mutex_};
  if (node == 0)
    nodes_.erase(key);
  else
    nodes_[key] = node;
}

uint64_t served_hosts::node_of(const std::string& key) const {
  std::shared_lock guard{mutex_};
  auto found = nodes_.find(key);
  return found == nodes_.end() ? 0 : found->second;
}

std::optional<served_host> served_hosts::find(std::string_view host) const {
  auto name = ascii::lower(host.substr(0, host.find(':')));
  if (name.ends_with('.'))
    name.pop_back();
  if (name.ends_with(".svc"))
    name += ".cluster.local";
  std::shared_lock guard{mutex_};
  auto found = hosts_.find(name);
  if (found == hosts_.end())
    return {};
  // The key of a Knative Service sorts after that of a `v1` Service.
  return found->second.rbegin()->second;
}

std::optional<served_host> served_hosts::find_url(std::string_view url) const {
  constexpr std::string_view scheme = "http://";
  if (!url.starts_with(scheme) || url.find(".svc") == url.npos)
    return {};
  url.remove_prefix(scheme.size());
  return find(url.substr(0, url.find_first_of("/?")));
}

} // namespace eventd::actors
