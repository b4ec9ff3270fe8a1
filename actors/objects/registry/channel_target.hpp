// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

/// Which URLs lead to a channel of this cluster. A Broker and the entry of a
/// flow are channels here, too. Pure.
namespace eventd::actors {

/// Returns "prod/orders" for `orders-kn-channel.prod.svc.cluster.local`, and
/// for Knative's older form with `orders-channel`. For `orders-kn-broker` it
/// returns "prod/brokers/orders"; see `log_hosts`. The host may have a port.
std::optional<std::string> channel_of_host(std::string_view host);

/// Whether Knative's Brokers take events at this host, which may have a port:
/// `broker-ingress.knative-eventing.svc.cluster.local`, or a shorter form.
bool is_broker_ingress(std::string_view host);

struct channel_target {
  std::string key;  ///< As `channel_of_host` returns it.
  std::string path; ///< With its query. A channel takes events only at "/".
  /// The URL is that of Knative's broker ingress. It means a server elsewhere
  /// if this cluster has no such Broker.
  bool may_be_elsewhere = false;
};

/// Returns the channel that a URL names, either by its host or because somebody
/// has copied it from `status.address`.
/// @param own_urls the addresses of this node, without a slash at the end
std::optional<channel_target>
channel_target_of(std::string_view url, std::span<const std::string> own_urls);

/// Returns false only if `channel_target_of` finds no channel. It does not
/// parse the URL, so it is cheap enough to call for each event.
bool may_be_channel(std::string_view url,
                    std::span<const std::string> own_urls);

/// Returns the `ec::not_found` that users get for a key that DIRECTORY lacks.
failure no_such_channel(const std::string& key);

} // namespace eventd::actors
