// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/workloads.hpp"

namespace eventd::runtime {

/// Decides which requests are for a Service that eventd runs. Threads: any.
struct service_hosts {
  /// Returns the Service that has this `Host`: "NAME.NAMESPACE.DOMAIN" or
  /// "NAME.NAMESPACE.svc.cluster.local", with or without a port. For a host of
  /// another form it takes no lock and allocates nothing.
  std::optional<actors::served_host> find(std::string_view host) const;

  /// Returns words to add to an error if a Service could have this host, and
  /// otherwise an empty text.
  std::string hint_about(std::string_view host) const;

  /// Returns "NAME.NAMESPACE" if a Service may have this host, or else an empty
  /// text.
  std::string_view name_in(std::string_view host) const;

  std::shared_ptr<const actors::served_hosts> running; ///< Null: none are run.
  std::string domain = "example.com";                  ///< `--domain`
  /// The names by which clients reach the node itself, or which it trusts as
  /// origins. They have no port. No Service gets one of them.
  std::vector<std::string> reserved;
};

} // namespace eventd::runtime
