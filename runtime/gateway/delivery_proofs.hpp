// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>

#include "runtime/gateway/bridge.hpp"
#include "runtime/gateway/outgoing.hpp"
#include "runtime/gateway/wiring.hpp"

namespace eventd::runtime {

/// Finds the token and the keys for a delivery in their Secrets.
/// Threads: the I/O thread.
class delivery_proofs {
public:
  delivery_proofs(gateway_shared& shared, bridge& asks)
    : shared_(shared), asks_(asks) {}

  /// @errors `ec::invalid_resource`: a Secret is missing or wrong
  task<result<delivery_proof>> find(const actors::delivery_request& request);

  /// Call once a second: that bounds what is kept, and how old it is.
  void forget() { known_.clear(); }

private:
  template <class T>
  task<result<T>> read(const std::string& space, const std::string& name,
                       result<T> (*take)(const boost::json::object&));

  gateway_shared& shared_;
  bridge& asks_;
  std::map<std::string, delivery_proof> known_;
};

} // namespace eventd::runtime
