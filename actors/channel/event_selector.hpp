// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <memory>

#include "actors/base/filter/evaluation.hpp"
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
      auto root = EVENTD_TRY(cesql::parse(selector.filter_.text()));
      selector.root_ = std::make_shared<const cesql::node>(std::move(root));
    }
    return selector;
  }

  const event_filter& filter() const { return filter_; }

  const name_census& names() const { return names_; }

  /// Returns the counts since the last call.
  erase_tally take_tally() { return std::exchange(tally_, {}); }

  /// @param at none for a delayed event
  bool selects(const event_view& event, std::optional<log_offset> at) {
    if (!offsets_.empty()
        && (!at || !std::ranges::binary_search(offsets_, at->value)))
      return false;
    auto [verdict, why] = filter_.takes_all()
                            ? std::pair{filter_verdict::match, std::string{}}
                            : filter_.explain(event, &names_);
    if (verdict == filter_verdict::match && root_) {
      why = doubt_about(event);
      verdict = why.empty() ? verdict : filter_verdict::error;
    }
    if (verdict == filter_verdict::error && !filter_.rules_out(event)
        && tally_.filter_errors++ == 0)
      tally_.filter_error
        = (at ? "offset " + std::to_string(at->value) : "a delayed event")
          + ": " + why;
    tally_.events += verdict == filter_verdict::match ? 1 : 0;
    return verdict == filter_verdict::match;
  }

private:
  /// SQL casts "0042" to 42, but they may well be two customers, and an erase
  /// cannot be undone.
  std::string doubt_about(const event_view& event) const {
    cesql::evaluation run{event};
    run.boolean(*root_);
    if (!run.padded_number)
      return "";
    return cesql::print(*run.padded_number)
           + " is a text with a leading zero or plus sign, which equals the "
             "number only by a cast; write KEY=VALUE without spaces for "
             "exactly that value";
  }

  event_filter filter_;
  std::shared_ptr<const cesql::node> root_; ///< Null without a filter.
  std::vector<uint64_t> offsets_;
  erase_tally tally_;
  name_census names_;
};

} // namespace eventd::actors
