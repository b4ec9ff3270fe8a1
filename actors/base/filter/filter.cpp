// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/filter.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include "actors/base/filter/evaluation.hpp"

namespace eventd::actors {

namespace {

failure bad_filter(const std::string& why) {
  return {ec::invalid_request, "filter: " + why, "filter"};
}

failure long_filter(size_t size) {
  return bad_filter("may have at most " + std::to_string(filter_bytes_max)
                    + " bytes of CESQL, and has " + std::to_string(size)
                    + " when it is written out");
}

using requirements = std::vector<required_attribute>;

requirements required_by_comparison(const cesql::node& x) {
  using kind = cesql::node::kind;
  std::span operands{x.operands};
  auto is_reversed = x.applies("=") && operands[0].what == kind::literal;
  const auto& attribute = operands[is_reversed ? 1 : 0];
  const auto& name = attribute.text;
  // IN and a reversed = cast to the type of the attribute, so '01' could match
  // the integer 1.
  bool compares_texts = (x.applies("=") && !is_reversed) || name == "type"
                        || name == "source" || name == "id"
                        || name == "subject";
  if (attribute.what != kind::attribute || !compares_texts)
    return {};
  required_attribute made{name, {}};
  for (const auto& y : is_reversed ? operands.first(1) : operands.subspan(1)) {
    if (y.what != kind::literal || y.is != cesql::type::string)
      return {};
    made.values.push_back(y.text);
  }
  return {made};
}

/// Returns the attributes that both require, each with the values of both.
requirements required_by_either(requirements a, const requirements& b) {
  requirements made;
  for (auto& x : a) {
    auto y = std::ranges::find(b, x.name, &required_attribute::name);
    if (y == b.end())
      continue;
    x.values.insert(x.values.end(), y->values.begin(), y->values.end());
    made.push_back(std::move(x));
  }
  return made;
}

requirements required_by(const cesql::node& x) {
  if (x.applies("=") || x.applies("IN"))
    return required_by_comparison(x);
  if (!x.applies("AND") && !x.applies("OR"))
    return {};
  auto made = required_by(x.operands[0]);
  for (const auto& operand : std::span{x.operands}.subspan(1)) {
    auto more = required_by(operand);
    if (x.applies("AND"))
      made.insert(made.end(), more.begin(), more.end());
    else
      made = required_by_either(std::move(made), more);
  }
  return made;
}

filter_verdict verdict_after(const cesql::evaluation& run, bool is_match) {
  using enum cesql::error_kind;
  if (run.error == missing_attribute || run.error == null)
    return filter_verdict::unknown;
  if (run.error != none)
    return filter_verdict::error;
  if (run.missed_in_or)
    return is_match ? filter_verdict::error : filter_verdict::unknown;
  return is_match ? filter_verdict::match : filter_verdict::no_match;
}

std::string lack_of(const cesql::node& x) {
  return "the event has no " + x.spelling
         + "; check that name, or put TRY() around its comparison";
}

/// Says what went wrong, and how to write the filter instead.
std::string problem_after(const cesql::evaluation& run) {
  auto name = run.last_read ? cesql::print(*run.last_read) : "it";
  switch (run.error) {
  case cesql::error_kind::none:
    return run.missed_in_or ? lack_of(*run.missed_in_or) : "";
  case cesql::error_kind::math:
    return "a calculation divides by zero, or its result is too large";
  case cesql::error_kind::cast:
    return "a value does not have the type that the filter needs; compare "
           + name
           + " with a quoted string or with a decimal such as 100.0, or put "
             "TRY() around the condition";
  case cesql::error_kind::missing_attribute:
  case cesql::error_kind::null:
    return lack_of(*run.last_missing);
  case cesql::error_kind::not_json:
    return "its data is not JSON, so it has no " + name
           + "; test the type first, or put TRY() around the comparison";
  case cesql::error_kind::not_stored:
    return name
           + " is not stored with an event; choose a range with from and to";
  case cesql::error_kind::function_evaluation:
    return "a function got an argument that is out of range";
  case cesql::error_kind::generic:
    break;
  }
  return "the filter needs too many steps or too much text";
}

bool mentions_data(const cesql::node& x) {
  return x.what == cesql::node::kind::data
         || std::ranges::any_of(x.operands, mentions_data);
}

/// Each costs a search of every event, until one has it.
constexpr size_t counted_names_max = 16;

/// Whether a name might be a mistake. Those of the specification are not,
/// except that people take `time` for the time at which an event was stored.
bool may_be_misspelt(const cesql::node& x) {
  constexpr auto standard = std::to_array<std::string_view>(
    {"id", "source", "type", "specversion", "subject", "dataschema",
     "datacontenttype", "datamediatype", "schemaurl"});
  return x.what == cesql::node::kind::attribute
           ? !std::ranges::contains(standard, x.text)
           : !x.path.empty();
}

/// With TRY and EXISTS, the user says that a name may be missing.
void collect_names(const cesql::node& x, std::vector<cesql::node>& names) {
  if (x.applies("TRY") || x.applies("EXISTS"))
    return;
  if (may_be_misspelt(x) && names.size() < counted_names_max
      && !std::ranges::contains(names, x))
    names.push_back(x);
  for (const auto& operand : x.operands)
    collect_names(operand, names);
}

void look_for(const std::vector<cesql::node>& names, cesql::evaluation& run,
              bool counts_misses, name_census& census) {
  auto has_missed = false;
  run.steps_left = SIZE_MAX;
  for (const auto& name : names) {
    if (census.seen.contains(name.spelling))
      continue;
    auto is_there = run.has(name);
    if (is_there == true) {
      census.seen.insert(name.spelling);
    } else if (is_there && counts_misses) {
      census.missed.insert(name.spelling);
      has_missed = true;
    }
  }
  census.misses += has_missed ? 1 : 0;
}

} // namespace

result<event_filter> event_filter::parse(std::string_view text) {
  if (text.size() > filter_bytes_max)
    return long_filter(text.size());
  auto root = cesql::parse(text);
  if (!root)
    return bad_filter(root.error().detail);
  auto printed = cesql::print(*root);
  // Only a boolean is a match. If this filter became a part of a larger one,
  // AND would also accept the text 'true'.
  if (root->reads_event())
    return parse("TRY(" + printed + ')');
  if (root->is != cesql::type::boolean)
    return bad_filter(
      "expected a condition, such as type = 'a', at position 1");
  if (printed.size() > filter_bytes_max)
    return long_filter(printed.size());
  event_filter made;
  if (printed == made.text())
    return made;
  auto required = required_by(*root);
  for (auto& attribute : required) {
    std::set<std::string> distinct(attribute.values.begin(),
                                   attribute.values.end());
    attribute.values.assign(distinct.begin(), distinct.end());
  }
  std::vector<cesql::node> names;
  collect_names(*root, names);
  // It may be tested beside a comparison, as in: EXISTS a AND a = 1.
  std::erase_if(names, [&](const cesql::node& name) {
    return printed.contains("EXISTS " + name.spelling + ' ');
  });
  made.compiled_ = std::make_shared<const cesql::expression>(
    cesql::expression{std::move(*root), std::move(printed), std::move(required),
                      std::move(names)});
  return made;
}

result<event_filter> event_filter::both(const event_filter& a,
                                        const event_filter& b) {
  if (a.takes_all() || b.takes_all())
    return a.takes_all() ? b : a;
  return parse('(' + a.compiled_->text + ") AND (" + b.compiled_->text + ')');
}

filter_verdict event_filter::conclude(cesql::evaluation& run, bool is_match,
                                      const event_view& event,
                                      name_census* names) const {
  auto verdict = verdict_after(run, is_match);
  if (!names || takes_all() || names->seen.size() == compiled_->names.size()
      || verdict == filter_verdict::error)
    return verdict;
  // The lookup index would have skipped an event that is ruled out.
  auto counts = (verdict == filter_verdict::unknown
                 || (verdict == filter_verdict::no_match && run.has_typed_null))
                && !rules_out(event);
  look_for(compiled_->names, run, counts, *names);
  return verdict;
}

void event_filter::count_names(const event_view& event,
                               name_census& names) const {
  cesql::evaluation run{event};
  for (const auto& name : compiled_->names) {
    run.error = cesql::error_kind::none;
    run.of(name); // A field makes it parse the data.
  }
  look_for(compiled_->names, run, /*counts_misses=*/true, names);
}

filter_verdict event_filter::evaluate(const event_view& event,
                                      name_census* names) const {
  cesql::evaluation run{event};
  bool is_match = takes_all() || run.boolean(compiled_->root);
  return conclude(run, is_match, event, names);
}

std::optional<filter_verdict>
event_filter::evaluate_within(const event_view& event, size_t& steps,
                              name_census* names) const {
  // An operator takes time even if it reads no text.
  steps -= std::min(steps, compiled_->text.size() / 4);
  cesql::evaluation run{event};
  auto given = run.steps_left = std::min(run.steps_left, steps);
  run.charges_parsing = true;
  bool is_match = run.boolean(compiled_->root);
  steps -= given - run.steps_left;
  if (run.steps_left == 0)
    return {};
  return conclude(run, is_match, event, names);
}

std::string event_filter::problem_with(const event_view& event) const {
  cesql::evaluation run{event};
  if (!takes_all())
    run.boolean(compiled_->root);
  return problem_after(run);
}

std::pair<filter_verdict, std::string>
event_filter::explain(const event_view& event, name_census* names,
                      bool is_strict) const {
  cesql::evaluation run{event};
  bool is_match = takes_all() || run.boolean(compiled_->root);
  auto verdict = conclude(run, is_match, event, names);
  if (is_strict && verdict == filter_verdict::match && run.padded_number)
    return {filter_verdict::error,
            cesql::print(*run.padded_number)
              + " is a text with a leading zero or plus sign, which equals "
                "the number only by a cast; write KEY=VALUE without spaces "
                "for exactly that value"};
  return {verdict, verdict == filter_verdict::error ? problem_after(run) : ""};
}

std::string_view event_filter::text() const {
  return takes_all() ? "TRUE" : std::string_view{compiled_->text};
}

bool event_filter::reads_data() const {
  return !takes_all() && mentions_data(compiled_->root);
}

std::vector<required_attribute> event_filter::required_attributes() const {
  return takes_all() ? requirements{} : compiled_->required;
}

bool event_filter::rules_out(const event_view& event) const {
  return !takes_all()
         && std::ranges::any_of(compiled_->required, [&](const auto& wanted) {
              const auto& name = wanted.name;
              return (name == "id" || name == "subject" || name == "type")
                     && !std::binary_search(
                       wanted.values.begin(), wanted.values.end(),
                       attribute_text(event, name).value_or(""));
            });
}

std::optional<std::string_view> attribute_text(const event_view& event,
                                               std::string_view name) {
  if (name == "specversion")
    return to_string(event.version());
  if (auto found = cesql::find_attribute(event, name))
    return found->value;
  return {};
}

} // namespace eventd::actors
