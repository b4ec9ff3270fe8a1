// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/base/budgets/storage_meter.hpp"
#include "actors/cluster/shard_map.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::actors {

/// Collects what a node knows about disks and quotas, for the decisions in
/// admission.hpp. Threads: any.
class room_gauge {
public:
  /// `reserve` and `map` of the wiring may be null. It must outlive the gauge.
  template <class Wiring>
  static room_gauge of(const Wiring& x) {
    return {x.reserve.get(), x.map.get(), x.stats->storage};
  }

  /// A quick check. If it holds, `admit` grants all that no quota refuses.
  bool disks_have_room() const { return !is_disk_full() && !lacks_majority(); }

  /// @param space empty if no quota applies
  /// @param pending_bytes admitted earlier, but not stored yet
  /// @errors `ec::no_space`, for which `waits_for_room` is true
  result<void> admit(const std::string& space, overdraft allowed,
                     uint64_t bytes, uint64_t pending_bytes = 0) const;

  /// Whether room is short on the disk of any node.
  bool is_disk_short() const;
  /// The same, or in the quota of the namespace.
  bool is_short(const std::string& space) const {
    return is_disk_short() || meter_.is_short(space);
  }

private:
  room_gauge(const storage::disk_reserve* reserve, const shard_map* map,
             const storage_meter& meter)
    : reserve_(reserve), map_(map), meter_(meter) {}

  bool is_disk_full() const {
    return reserve_ && (reserve_->low() || reserve_->spent());
  }
  bool lacks_majority() const { return map_ && map_->lacks_room(); }

  const storage::disk_reserve* reserve_;
  const shard_map* map_;
  const storage_meter& meter_;
};

} // namespace eventd::actors
