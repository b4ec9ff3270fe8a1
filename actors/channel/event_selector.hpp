// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>

#include "actors/base/filter/filter.hpp"
#include "actors/base/protocol/erase.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

/// Applies an `erase_selection` to events, and counts the results. Pure.
class event_selector {
public:
  /// @errors those of `event_filter::parse`
  static result<event_selector> of(const erase_selection& selection) {
    event_selector selector;
    selector.offsets_ = selection.offsets;
    if (!selection.filter.empty()) {
      auto filter = EVENTD_TRY(event_filter::parse(selection.filter));
      selector.filter_ = std::move(filter);
    }
    return selector;
  }

  const event_filter& filter() const { return filter_; }

  /// Returns the counts since the last call.
  erase_tally take_tally() {
    tally_.seen_names.assign_range(names_.seen);
    tally_.missed_names.assign_range(names_.missed);
    return std::exchange(tally_, {});
  }

  /// @param at none for a delayed event, or one that a source keeps
  bool selects(const event_view& event, std::optional<log_offset> at) {
    if (!offsets_.empty()
        && (!at || !std::ranges::binary_search(offsets_, at->value)))
      return false;
    auto [verdict, why]
      = filter_.takes_all()
          ? std::pair{filter_verdict::match, std::string{}}
          : filter_.explain(event, &names_, /*is_strict=*/true);
    if (verdict == filter_verdict::error && !filter_.rules_out(event)
        && tally_.filter_errors++ == 0)
      tally_.filter_error = (at ? "offset " + std::to_string(at->value)
                                : "an event without an offset")
                            + ": " + why;
    tally_.events += verdict == filter_verdict::match ? 1 : 0;
    return verdict == filter_verdict::match;
  }

private:
  event_filter filter_;
  std::vector<uint64_t> offsets_;
  erase_tally tally_;
  name_census names_;
};

} // namespace eventd::actors
