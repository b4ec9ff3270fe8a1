// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/reclaim_config.hpp"

#include "actors/base/object/duration.hpp"
#include "runtime/base/config/options.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

void add_reclaim_options(CLI::App& app, reclaim_config& x) {
  add_setting(
    app, "--reclaim-interval", x.interval,
    "How often removed data is erased from the files; 0: only on request");
  add_setting(app, "--reclaim-at", x.at,
              "Erase removed data at this time of day, HH:MM in UTC, and at "
              "most once a day");
}

result<void> check_reclaim(reclaim_config& x) {
  constexpr int64_t second_ns = 1'000'000'000;
  auto ns = x.interval == "0"
              ? 0
              : actors::parse_go_duration(x.interval).value_or(-1);
  if (ns != 0 && ns < second_ns)
    return bad_option(
      "reclaim-interval",
      "'" + x.interval
        + "' must be 0, or a duration of at least 1s, such as 30m or 12h");
  x.times.interval_ms = ns / 1'000'000;
  if (x.at.empty())
    return {};
  std::string_view rest = x.at;
  auto hour = parse_number(take_word(rest, ':'));
  auto minute = parse_number(rest);
  if (!hour || !minute || *hour > 23 || *minute > 59 || rest.size() != 2)
    return bad_option("reclaim-at",
                      "'" + x.at + "' is not a time of day, such as 03:30");
  if (ns == 0)
    return bad_option("reclaim-at", "has no effect with --reclaim-interval 0");
  x.times.time_of_day_ms = static_cast<int64_t>(*hour * 60 + *minute) * 60'000;
  return {};
}

} // namespace eventd::runtime
