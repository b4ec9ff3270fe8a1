// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <stop_token>
#include <string>
#include <thread>

#include "actors/base/stats/disk_health.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::runtime {

/// Looks at the disk on a thread of its own, so that no actor has to. It keeps
/// the free space in `reserve` current. While nothing else is written, it syncs
/// a file without a name, so that `health` also knows of an idle disk that
/// hangs or has recovered. Blocking: the destructor waits for the disk.
class disk_probe {
public:
  /// `reserve` and `health` must outlive it.
  disk_probe(std::string directory, storage::disk_reserve& reserve,
             actors::disk_health& health);

private:
  void run(const std::stop_token& stop);

  const std::string directory_;
  storage::disk_reserve& reserve_;
  actors::disk_health& health_;
  std::jthread thread_;
};

} // namespace eventd::runtime
