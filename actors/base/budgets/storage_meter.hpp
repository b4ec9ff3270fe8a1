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

#include "actors/base/budgets/admission.hpp"
#include "storage/model/error.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// The key of a ResourceQuota that limits stored bytes. It is also the `reason`
/// of the failure that refuses an event because of it.
inline constexpr const char* storage_key = "requests.storage";

inline bool is_over_quota(const failure& x) {
  return x == ec::no_space && x.reason == storage_key;
}

/// The `reason` of the failure that refuses an event because of a disk.
inline constexpr const char* full_disk_reason = "DiskFull";

/// Whether a disk or a quota of eventd has refused an event, and not an engine.
inline bool waits_for_room(const failure& x) {
  return is_over_quota(x)
         || (x == ec::no_space && x.reason == full_disk_reason);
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
  /// The same for a fingerprint log. It counts as used, but refuses no event,
  /// because its channel cuts it to `fingerprint_share`.
  void set_fingerprints(channel_id log, const std::string& space,
                        uint64_t bytes);

  /// Returns how much a fingerprint log of this size may keep. All logs of a
  /// namespace share what the events leave of its quota.
  uint64_t fingerprint_share(const std::string& space, uint64_t bytes) const;

  /// CONTROLLER says how many a namespace may have.
  void limit(const std::string& space, std::optional<storage_limit> most);

  uint64_t used(std::string_view space) const;
  /// Returns the sum of all namespaces.
  uint64_t total() const { return total_; }

  /// Whether any namespace has a limit. It takes no lock.
  bool has_limits() const { return has_limits_; }

  /// @param pending bytes that the channel has accepted, but not stored yet
  fill_level level(const std::string& space, uint64_t pending) const;
  /// See `is_room_short`.
  bool is_short(const std::string& space) const;
  /// Returns an `ec::no_space` for which `is_over_quota` is true.
  failure refusal(const std::string& space, uint64_t pending) const;

private:
  struct account {
    storage_limit most;
    /// The least that was used under this limit. If a limit is set too low, the
    /// overdraft counts from here, so that the namespace can still drain.
    uint64_t least_bytes = 0;
  };

  /// @pre the mutex is held
  uint64_t sum_of(std::string_view space) const;

  mutable std::mutex mutex_;
  std::map<channel_id, uint64_t> channels_;           ///< None is 0.
  std::map<std::string, uint64_t, std::less<>> used_; ///< None is 0.
  /// The same for fingerprint logs, which `used_` lacks.
  std::map<std::string, uint64_t, std::less<>> fingerprints_;
  std::map<std::string, account> limits_;
  std::atomic<uint64_t> total_{0};
  std::atomic<bool> has_limits_{false};
};

} // namespace eventd::actors
