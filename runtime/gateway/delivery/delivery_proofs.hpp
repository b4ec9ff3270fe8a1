// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "actors/base/protocol/objects.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/gateway/delivery/outgoing.hpp"

namespace eventd::runtime {

/// Looks an object up in this node's copy of the store.
using object_finder
  = std::function<task<result<actors::object_list>>(actors::object_query)>;

/// Finds the token, the keys and the headers for a delivery in their Secrets.
/// Threads: the I/O thread.
class delivery_proofs {
public:
  delivery_proofs(object_finder find_object, std::function<int64_t()> wall_ms)
    : find_object_(std::move(find_object)), wall_ms_(std::move(wall_ms)) {}

  /// @errors `ec::invalid_resource`: a Secret is missing or wrong
  task<result<delivery_proof>> find(const actors::delivery_request& request);

  /// Empties the cache. Call it once a second, to bound its size and its age.
  void forget() { known_.clear(); }

private:
  template <class T>
  task<result<T>> read(const std::string& space, const std::string& name,
                       result<T> (*take)(const boost::json::object&));

  const object_finder find_object_;
  const std::function<int64_t()> wall_ms_;
  std::map<std::string, delivery_proof> known_;
};

} // namespace eventd::runtime
