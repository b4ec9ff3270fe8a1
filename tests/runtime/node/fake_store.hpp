// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/kind/kind.hpp"

namespace eventd::tests {

/// The state of the fake CONTROLLER, which tests read and change. It stores
/// documents unchanged and checks nothing.
struct fake_objects {
  std::mutex mutex;
  std::map<std::string, actors::object_ptr> all; ///< By key.
  std::vector<actors::object_change> changes;
  uint64_t version = 100;
  uint64_t forgotten = 0;         ///< Changes up to here are not remembered.
  std::optional<failure> refusal; ///< Answer every change with it.
  std::vector<std::string> warnings;
  std::vector<actors::object_request> asked;
  std::vector<actors::object_query> queries;
  std::vector<std::string> pauses; ///< "prod billing yes"

  /// Stores an object directly, without a request.
  void put(const actors::resource_kind& kind, const std::string& space,
           const std::string& name, const std::string& more = {});
};

/// The CONTROLLER, with one more message for tests.
using fake_store_actor = actors::store_actor::extend<
  // Answers all who wait, with the changes that there are.
  caf::reacts_to<actors::atom::tick>>;

fake_store_actor spawn_store(caf::actor_system& system,
                             std::shared_ptr<fake_objects> objects);

} // namespace eventd::tests
