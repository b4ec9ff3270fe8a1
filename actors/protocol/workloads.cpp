// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/workloads.hpp"

#include <mutex>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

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
