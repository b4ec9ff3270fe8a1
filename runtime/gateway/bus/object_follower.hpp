// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "actors/base/protocol/objects.hpp"
#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

class bus;

/// Follows the changes of the objects that a query selects. It pulls them from
/// the CONTROLLER, so a slow reader holds up nobody. Threads: the I/O thread.
class object_follower {
public:
  using changes = std::vector<actors::object_change>;

  /// @param version `next` returns the changes after it
  object_follower(bus& on, actors::object_query query, uint64_t version = 0)
    : bus_(on), what_(std::move(query)), version_(version) {}

  /// Returns the objects that exist, as if they had just been created, and
  /// moves to the present. @pre the query names a kind
  task<result<changes>> list();

  /// Returns the next changes. If there are none, it waits at most `wait_ms`.
  /// After a failure it stays at its version.
  /// @errors `ec::offset_trimmed` if the CONTROLLER has forgotten that version;
  ///   `ec::shutting_down` if it would wait while the node drains
  task<result<changes>> next(uint64_t wait_ms);

  /// It has returned all changes up to this version.
  uint64_t version() const { return version_; }

private:
  bus& bus_;
  const actors::object_query what_;
  uint64_t version_;
};

/// Returns when a missing object may have been created, or after some seconds.
/// It never returns at once, so it can be called in a loop.
task<> wait_for_object(bus& on, actors::object_query query);

} // namespace eventd::runtime
