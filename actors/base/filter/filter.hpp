// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/filter/name_census.hpp"
#include "storage/model/error.hpp"
#include "storage/model/event.hpp"

namespace eventd::actors {

namespace cesql {
struct expression;
class evaluation;
} // namespace cesql

/// The longest text of a filter, both as it is given and as it is printed. A
/// list of a hundred types fits. A longer filter is refused.
inline constexpr size_t filter_bytes_max = 4'096;

/// The result of a filter for one event.
enum class filter_verdict : uint8_t {
  no_match,
  match,
  unknown, ///< No match, because the event lacks an attribute or a field.
  error,   ///< No match, but the user may well have meant this event.
};

/// An attribute that must have one of these values.
struct required_attribute {
  std::string name;
  std::vector<std::string> values; ///< Sorted, distinct, and not empty.
};

/// Selects events by an expression in CloudEvents SQL. The default filter takes
/// all. A filter never changes, is cheap to copy, and may be used by many
/// threads at once.
class event_filter {
public:
  /// An empty text is an error.
  /// @errors `ec::invalid_request` of the field "filter"; the detail begins
  ///   with "filter: " and has the position
  static result<event_filter> parse(std::string_view text);

  /// Returns a filter for the events that match both.
  /// @errors `ec::invalid_request` if together they exceed a limit
  static result<event_filter> both(const event_filter& a,
                                   const event_filter& b);

  bool takes_all() const { return !compiled_; }

  /// @param names if given, learns which of the filter's names the event has
  filter_verdict evaluate(const event_view& event,
                          name_census* names = nullptr) const;

  /// The same, but it takes its work from `steps`, and returns nothing if they
  /// do not suffice. @pre `!takes_all()`
  std::optional<filter_verdict>
  evaluate_within(const event_view& event, size_t& steps,
                  name_census* names = nullptr) const;

  /// Notes which of its names the event has or lacks, without evaluating it.
  /// @pre `!takes_all()`
  void count_names(const event_view& event, name_census& names) const;

  /// Returns why the verdict for this event is an error or unknown, or else "".
  std::string problem_with(const event_view& event) const;

  /// Returns the verdict, and the problem if that is an error.
  /// @param is_strict a match is an error if it has cast "0042" to 42. They may
  ///   be two customers, and an erase cannot be undone
  std::pair<filter_verdict, std::string> explain(const event_view& event,
                                                 name_census* names = nullptr,
                                                 bool is_strict = false) const;

  bool matches(const event_view& event) const {
    return takes_all() || evaluate(event) == filter_verdict::match;
  }

  /// Returns a text that `parse` turns into this filter; "TRUE" if it takes
  /// all.
  std::string_view text() const;

  /// Returns attributes that every matching event has, as `attribute_text`
  /// reads them. An index can use them. An event that has them need not match.
  std::vector<required_attribute> required_attributes() const;

  /// Whether the event's id, subject or type is not one that it requires. Then
  /// an error in another condition makes no difference.
  bool rules_out(const event_view& event) const;

  /// Whether it looks at the data of events, and not only at attributes.
  bool reads_data() const;

  bool operator==(const event_filter& x) const { return text() == x.text(); }

private:
  filter_verdict conclude(cesql::evaluation& run, bool is_match,
                          const event_view& event, name_census* names) const;

  std::shared_ptr<const cesql::expression> compiled_;
};

/// Returns an attribute, including `specversion`, as the text that a filter
/// compares. The result lives as long as the buffer of the event.
std::optional<std::string_view> attribute_text(const event_view& event,
                                               std::string_view name);

} // namespace eventd::actors
