// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/delivery_time.hpp"

#include <algorithm>

#include "actors/base/object/duration.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

result<actors::delivery_time> parse_delay(std::string_view text) {
  auto is_iso = text.starts_with('P') || text.starts_with("-P");
  auto ms = EVENTD_TRY(is_iso ? actors::parse_duration(text)
                              : actors::parse_typed_duration(text));
  return actors::delivery_time{ms, true};
}

failure bad_replace_header(const std::string& why) {
  return {ec::invalid_request, "header Eventd-Replace " + why,
          "Eventd-Replace"};
}

} // namespace

result<actors::delivery_time> parse_deliver_at(std::string_view text) {
  auto ms = EVENTD_TRY(parse_time(text));
  // An event must never be early, so round up if `parse_time` has cut digits.
  auto fraction = text.substr(std::min(text.find('.'), text.size()));
  auto digits = fraction.substr(0, fraction.find_first_not_of("0123456789", 1));
  auto is_cut = digits.find_first_not_of('0', sizeof "123") != digits.npos;
  return actors::delivery_time{std::max<int64_t>(ms + (is_cut ? 1 : 0), 0)};
}

result<std::optional<actors::delivery_time>>
delivery_time_of(std::span<const cloudevents::field> fields) {
  std::optional<actors::delivery_time> due;
  std::optional<bool> replaces;
  for (const auto& [name, value] : fields) {
    if (name.empty() || ascii::lower(name.front()) != 'e')
      continue;
    if (ascii::iequals(name, "eventd-replace")) {
      auto is_true = ascii::iequals(value, "true");
      if (replaces || (!is_true && !ascii::iequals(value, "false")))
        return bad_replace_header("must be true or false, and appear once");
      replaces = is_true;
    }
    auto is_delay = ascii::iequals(name, "eventd-delay");
    if (!is_delay && !ascii::iequals(name, "eventd-deliver-at"))
      continue;
    std::string shown = is_delay ? "Eventd-Delay" : "Eventd-Deliver-At";
    if (due)
      return failure{ec::invalid_request,
                     "give one header Eventd-Deliver-At or Eventd-Delay, but "
                     "not several",
                     shown};
    auto when = is_delay ? parse_delay(value) : parse_deliver_at(value);
    if (!when)
      return failure{ec::invalid_request,
                     "header " + shown + ": " + when.error().detail, shown};
    due = *when;
  }
  if (due)
    due->replaces = replaces == true;
  else if (replaces == true)
    return bad_replace_header(
      "needs Eventd-Deliver-At or Eventd-Delay; a delay of 0 means now");
  return due;
}

} // namespace eventd::runtime
