// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// The key of a ResourceQuota that limits stored bytes. It is also the `reason`
/// of the failure that refuses an event because of it.
inline constexpr const char* storage_key = "requests.storage";

inline bool is_over_quota(const failure& x) {
  return x == ec::no_space && x.reason == storage_key;
}

/// The lowest limit on the stored bytes of a namespace.
struct storage_limit {
  std::string quota; ///< The name of the ResourceQuota.
  uint64_t bytes = 0;
};

/// Knows how many bytes each namespace has stored, and how many it may. Every
/// node has a replica of every shard, so it need not ask the others.
/// Threads: any. Blocking: holds a mutex for one lookup.
class storage_meter {
public:
  /// REPLICA says how many bytes a channel has now.
  void set(channel_id channel, const std::string& space, uint64_t bytes);
  /// CONTROLLER says how many a namespace may have.
  void limit(const std::string& space, std::optional<storage_limit> most);

  uint64_t used(std::string_view space) const;

  /// Checks that a namespace has room left. It takes no lock while no namespace
  /// has a limit.
  /// @param pending bytes that the channel has accepted, but not stored yet
  /// @errors `ec::no_space`, for which `is_over_quota` is true
  result<void> admit(const std::string& space, uint64_t pending) const;

private:
  mutable std::mutex mutex_;
  std::map<channel_id, uint64_t> channels_;           ///< None is 0.
  std::map<std::string, uint64_t, std::less<>> used_; ///< None is 0.
  std::map<std::string, storage_limit> limits_;
  std::atomic<bool> has_limits_{false};
};

} // namespace eventd::actors
