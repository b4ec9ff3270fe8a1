// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/control/runner/core.hpp"

/// Carries out ResourceQuotas. The reconciler refuses objects, and CHANNEL
/// refuses events by the `storage_meter`.
namespace eventd::actors {

/// The key of a ResourceQuota that limits the objects of all kinds together. It
/// leaves out ResourceQuotas. Events count only against a client's next Event.
inline constexpr const char* all_objects_key = "eventd.dev/objects";

/// One entry of `spec.hard` that has an effect.
struct quota_limit {
  std::string key;
  std::string text; ///< As the user has written it.
  uint64_t most = 0;
  const resource_kind* kind = nullptr; ///< Null for bytes, and for all kinds.
};

/// Returns a sentence for each part of a ResourceQuota that has no effect.
std::vector<std::string> quota_warnings(const json::object& quota);

/// Returns the status that a ResourceQuota should have now.
json::object quota_status(const controller_core& core,
                          const json::object& quota);

/// Checks that the quotas of its namespace allow one more object.
/// @param pending the keys of the objects that are being created
/// @errors `ec::forbidden`, in the words of Kubernetes
result<void> check_quotas(const controller_core& core, const std::string& key,
                          const std::set<std::string>& pending);

/// Follows the ResourceQuotas on every node. It passes their limits to the
/// meter and their use to the metrics, and has their status written again.
class quota_follower {
public:
  explicit quota_follower(controller_core& core) : core_(core) {}

  void changed(const stored_object& x, const table_row& before);
  /// Call it once a second.
  void tick();

private:
  void read(const std::string& space);

  controller_core& core_;
  /// By namespace, and by the name of the quota.
  std::map<std::string, std::map<std::string, std::vector<quota_limit>>>
    limits_;
  uint64_t seconds_ = 0;
};

} // namespace eventd::actors
