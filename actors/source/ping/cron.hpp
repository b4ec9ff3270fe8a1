// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "actors/source/ping/zone_clock.hpp"
#include "storage/model/error.hpp"

/// Cron expressions as Knative reads them, with the rules of the Go package
/// robfig/cron. Pure; any thread.
namespace eventd::actors {

/// The times that an expression matches. Bit n of a set means the number n.
struct cron_times {
  uint64_t seconds = 1;
  uint64_t minutes = 0;
  uint64_t hours = 0;
  uint64_t days = 0;
  uint64_t months = 0;
  uint64_t weekdays = 0; ///< Sunday is 0.
  /// If both the day of the month and the weekday are restricted, one of them
  /// is enough. Otherwise both have to match.
  bool is_either_day = false;
};

/// Reads five fields, six with the second first, or a word such as "@daily".
/// @errors `ec::invalid_resource`: the detail names the invalid field and its
///   allowed values. An expression that never fires is invalid, too.
result<cron_times> parse_cron(std::string_view text);

/// Returns the first tick after `after_s`, in seconds since 1970, or none if
/// there is no tick within eight years. A tick is a moment at which the clocks
/// of the zone show one of the times. So a time that they skip in spring has no
/// tick, and one that they repeat in autumn has two.
std::optional<int64_t> next_tick(const cron_times& times,
                                 const zone_clock& zone, int64_t after_s);

} // namespace eventd::actors
