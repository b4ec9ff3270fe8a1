// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string_view>

#include "storage/model/error.hpp"

namespace eventd::actors {

/// A period in which a zone has the same offset from UTC.
struct zone_period {
  int64_t end_s = INT64_MAX; ///< When the next begins, in s since 1970.
  int64_t offset_s = 0;      ///< Local time minus UTC.
};

struct zone_rules;

/// The rules of a time zone. It is cheap to copy, and any thread may use it.
/// The process reads the rules of each zone from the system only once.
class zone_clock {
public:
  zone_clock() = default; ///< UTC.

  /// Finds a zone by its IANA name, such as "Europe/Berlin". "UTC" needs no
  /// rules. Blocks unless `load_all` was called.
  /// @errors `ec::not_found`: the detail says what to write instead
  static result<zone_clock> find(std::string_view name);

  /// Reads the rules of all zones, so that `find` no longer blocks.
  static void load_all();

  zone_period at(int64_t utc_s) const;

private:
  const zone_rules* rules_ = nullptr; ///< Null for UTC.
};

} // namespace eventd::actors
