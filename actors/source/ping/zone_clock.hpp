// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string_view>

#include "storage/model/error.hpp"

namespace date {
class time_zone;
}

namespace eventd::actors {

/// A stretch of time in which the clocks of a zone keep their distance to UTC.
struct zone_period {
  int64_t end_s = INT64_MAX; ///< Where the next one begins. s since 1970.
  int64_t offset_s = 0;      ///< What is added to UTC.
};

/// What clocks show in a time zone. A cheap value; any thread. The rules of a
/// zone are read from the system once for the whole process.
class zone_clock {
public:
  zone_clock() = default; ///< UTC.

  /// Finds a zone by its IANA name, such as "Europe/Berlin". "UTC" needs no
  /// rules. Blocks while it reads a zone for the first time.
  /// @errors `ec::not_found`: the detail is what to write instead
  static result<zone_clock> find(std::string_view name);

  zone_period at(int64_t utc_s) const;

private:
  const date::time_zone* rules_ = nullptr; ///< Null: UTC.
};

} // namespace eventd::actors
