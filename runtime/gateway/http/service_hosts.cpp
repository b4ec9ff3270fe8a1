// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/service_hosts.hpp"

#include <algorithm>

#include "actors/kind/destination.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime {

namespace {

constexpr std::string_view cluster_domain = "svc.cluster.local";

/// Returns the labels before the domain if there are exactly two, or else an
/// empty text.
std::string_view two_labels_before(std::string_view host,
                                   std::string_view domain) {
  if (!ascii::iends_with(host, domain))
    return {};
  host.remove_suffix(domain.size());
  if (!host.ends_with('.') || std::ranges::count(host, '.') != 2)
    return {};
  return host.substr(0, host.size() - 1);
}

bool is_name_of_log(std::string_view labels) {
  auto first = labels.substr(0, labels.find('.'));
  return actors::is_broker_ingress(labels)
         || std::ranges::any_of(actors::log_hosts, [&](const auto& x) {
              return ascii::iends_with(first, x.suffix);
            });
}

} // namespace

std::string_view service_hosts::name_in(std::string_view host) const {
  host = host.substr(0, host.find(':'));
  if (host.ends_with('.'))
    host.remove_suffix(1);
  auto labels = two_labels_before(host, cluster_domain);
  if (labels.empty())
    labels = two_labels_before(host, domain);
  else if (is_name_of_log(labels))
    return {};
  auto is_host = [&](const std::string& x) { return ascii::iequals(x, host); };
  if (labels.empty() || std::ranges::any_of(reserved, is_host))
    return {};
  return labels;
}

std::optional<actors::served_host>
service_hosts::find(std::string_view host) const {
  auto labels = name_in(host);
  if (labels.empty() || !running)
    return std::nullopt;
  auto found = running->find(std::string{labels}.append(".svc"));
  auto is_public = !ascii::iequals(
    host.substr(labels.size() + 1, cluster_domain.size()), cluster_domain);
  if (found && (found->is_job || (found->is_cluster_local && is_public)))
    return std::nullopt;
  return found;
}

std::string service_hosts::hint_about(std::string_view host) const {
  if (name_in(host).empty())
    return {};
  return "; and eventd runs no Service with the host " + std::string{host};
}

} // namespace eventd::runtime
