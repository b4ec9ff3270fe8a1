// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/base/protocol/groups.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/gateway/bus/member_text.hpp"

namespace eventd::runtime {

class bus;

/// Follows the members of a group. It also works before the group exists, and
/// after it is deleted. Threads: the I/O thread.
class member_watch {
public:
  member_watch(bus& on, std::string group, std::optional<uint64_t> since);

  /// Returns the next changes, or none after some seconds without updates. The
  /// first call does not wait. Later calls also wait through a failover.
  task<result<std::vector<presence_note>>> next();

private:
  bus& bus_;
  const std::string group_;
  actors::group_verb::members request_;
};

} // namespace eventd::runtime
