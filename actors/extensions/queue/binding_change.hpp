// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string_view>

#include "actors/extensions/queue/topology.hpp"

/// How a bind or unbind reaches the leader of shard 0. Pure.
namespace eventd::actors {

enum class binding_verb : uint8_t {
  bind,
  unbind,
  unbind_all, ///< Removes all bindings to the exchange.
};

struct binding_change {
  binding_verb verb = binding_verb::bind;
  queue_binding binding;

  bool concerns(const queue_binding& x) const {
    return verb == binding_verb::unbind_all ? x.exchange == binding.exchange
                                            : x == binding;
  }

  /// Whether it would change the list in the object.
  bool changes_list_of(const route_target& to) const;

  /// Returns the patch that writes that whole list. Every leader knows this.
  object_request as_patch(const route_target& to) const;

  /// Returns a request with only this change, for a subresource that HTTP does
  /// not offer.
  object_request as_request(const route_target& to) const;
};

/// Returns none unless the request comes from `as_request`.
std::optional<binding_verb> binding_verb_of(const object_request& request);

/// Reads the body of such a request.
/// @errors `ec::invalid_request`, `ec::invalid_resource`
result<queue_binding> parse_binding(std::string_view text);

} // namespace eventd::actors
