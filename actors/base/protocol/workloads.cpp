// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/workloads.hpp"

#include <mutex>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

auto find_served_name(const auto& all, std::string_view host) {
  auto name = ascii::lower(host.substr(0, host.find(':')));
  if (name.ends_with('.'))
    name.pop_back();
  auto found = all.find(name);
  return found == all.end() && name.ends_with(".svc")
           ? all.find(name + ".cluster.local")
           : found;
}

} // namespace

size_t proxied_request::bytes() const {
  auto sum = method.size() + target.size() + body.size();
  for (const auto& x : headers)
    sum += sizeof(x) + x.name.size() + x.value.size();
  return sum;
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
  std::shared_lock guard{mutex_};
  auto found = find_served_name(hosts_, host);
  if (found == hosts_.end())
    return {};
  // The key of a Knative Service sorts after that of a `v1` Service.
  return found->second.rbegin()->second;
}

/// It is empty if the URL cannot be that of a Service.
std::string served_hosts::host_in(std::string_view url,
                                  std::string_view sender) const {
  constexpr std::string_view scheme = "http://";
  if (!url.starts_with(scheme)
      || (url.find(".svc") == url.npos && url.find(domain_) == url.npos))
    return {};
  url.remove_prefix(scheme.size());
  std::string host{url.substr(0, url.find_first_of("/?"))};
  if (host.ends_with('.' + std::string{sender} + domain_))
    host.replace(host.size() - domain_.size(), domain_.size(), ".svc");
  return host;
}

std::optional<served_host>
served_hosts::find_url(std::string_view url, std::string_view sender) const {
  auto host = host_in(url, sender);
  return host.empty() ? std::nullopt : find(host);
}

void served_hosts::linger(const std::string& host, served_host to,
                          int64_t until_ms) {
  std::unique_lock guard{mutex_};
  lingering_[host] = {std::move(to), until_ms};
}

void served_hosts::sweep(int64_t now_ms) {
  std::unique_lock guard{mutex_};
  std::erase_if(lingering_,
                [now_ms](const auto& x) { return x.second.second <= now_ms; });
}

std::optional<served_host>
served_hosts::find_target(std::string_view url, std::string_view sender) const {
  auto host = host_in(url, sender);
  if (host.empty())
    return {};
  if (auto found = find(host))
    return found;
  std::shared_lock guard{mutex_};
  auto found = find_served_name(lingering_, host);
  return found == lingering_.end() ? std::nullopt
                                   : std::optional{found->second.first};
}

} // namespace eventd::actors
