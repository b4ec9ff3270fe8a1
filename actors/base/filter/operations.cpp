// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <span>
#include <utility>

#include "actors/base/filter/characters.hpp"
#include "actors/base/filter/evaluation.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors::cesql {

namespace {

value truth(bool x) {
  return {type::boolean, x ? 1.0 : 0.0};
}

value string_value(std::string_view x) {
  return {type::string, 0, x};
}

value checked_integer(evaluation& run, int64_t x) {
  auto made = number_value(static_cast<double>(x));
  return made.is == type::integer ? made : run.fail(error_kind::math);
}

// -- logic --------------------------------------------------------------------

template <type To>
value cast_to(evaluation& run, const node& x) {
  return run.cast(run.of(x.operands[0]), To);
}

template <auto Apply>
value opposite(evaluation& run, const node& x) {
  return truth(Apply(run, x).number == 0);
}

/// OR stops at the first true operand, and AND at the first false one. Without
/// one, an unknown operand makes the result unknown.
template <bool Decisive>
value stop_at(evaluation& run, const node& x) {
  auto unknown = error_kind::none;
  for (const auto& operand : x.operands) {
    auto is_decisive = run.boolean(operand) == Decisive;
    if (run.error == error_kind::none) {
      if (is_decisive)
        return truth(Decisive);
      continue;
    }
    if (Decisive && run.error == error_kind::missing_attribute)
      run.missed_in_or = run.missed_in_or ? run.missed_in_or : run.last_read;
    else if (run.error != error_kind::null)
      return {};
    unknown = std::exchange(run.error, error_kind::none);
  }
  return unknown == error_kind::none ? truth(!Decisive) : run.fail(unknown);
}

value either(evaluation& run, const node& x) {
  auto left = run.boolean(x.operands[0]);
  return truth(left != run.boolean(x.operands[1]));
}

/// Returns the error and clears it. An exceeded limit is not cleared.
error_kind take_error(evaluation& run) {
  if (run.error == error_kind::generic)
    return run.error;
  return std::exchange(run.error, error_kind::none);
}

/// Clears the error if it is only that a field of the data is missing.
bool take_null(evaluation& run) {
  return run.error == error_kind::null && take_error(run) == error_kind::null;
}

/// Only a value that exists can fail to be cast.
value exists(evaluation& run, const node& x) {
  run.of(x.operands[0]);
  auto error = take_error(run);
  return truth(error == error_kind::none || error == error_kind::cast);
}

value attempt(evaluation& run, const node& x) {
  const auto* missed_before = std::exchange(run.missed_in_or, nullptr);
  auto made = run.of(x.operands[0]);
  auto has_missed = std::exchange(run.missed_in_or, missed_before) != nullptr;
  return truth(take_error(run) == error_kind::none && !has_missed
               && made.is == type::boolean && made.number != 0);
}

/// Returns the name that JSON has for the type.
value type_name(evaluation& run, const node& x) {
  const auto& operand = x.operands[0];
  auto found = run.of(operand);
  if (take_null(run)) {
    run.has_typed_null = true;
    return string_value("null");
  }
  if (run.error == error_kind::cast && !operand.path.empty()) {
    take_error(run);
    return found; // "object" or "array"
  }
  return string_value(found.is == type::string    ? "string"
                      : found.is == type::boolean ? "boolean"
                                                  : "number");
}

// -- comparisons --------------------------------------------------------------

/// Returns the number that `written` spells, and that was rounded to `number`.
/// A double cannot tell neighbouring ids of 64 bits apart.
long double exactly(double number, const value& written) {
  constexpr double exact_max = 0x1p53;
  long double exact = number;
  if (std::abs(number) < exact_max)
    return exact;
  auto text = written.text.substr(written.text.starts_with('-') ? 1 : 0);
  auto whole = parse_number(take_word(text, '.'));
  return whole && static_cast<double>(*whole) == std::abs(number)
           ? std::copysign(static_cast<long double>(*whole), exact)
           : exact;
}

/// JSON often has prices as text. CESQL would refuse to cast their fractions.
value number_or_text(evaluation& run, const node& x) {
  auto found = run.of(x);
  if (x.what != node::kind::data || found.is != type::string
      || !run.spend(found.text.size()))
    return found;
  auto number = read_number(found.text);
  return number && number->is == type::decimal
           ? value{type::decimal, number->number, found.text}
           : found;
}

std::optional<int64_t> time_in(evaluation& run, const value& x) {
  constexpr size_t time_bytes_max = 80;
  constexpr size_t parse_steps = 200;
  if (x.is != type::string || x.text.size() > time_bytes_max
      || x.text.find(':') == x.text.npos || !run.spend(parse_steps))
    return {};
  if (auto ms = parse_rfc3339(x.text))
    return ms;
  auto ms = parse_time(x.text);
  return ms ? std::optional{*ms} : std::nullopt;
}

/// Casts `x` to the type of `model`. Numbers are compared as they are.
bool is_same(evaluation& run, const value& x, const value& model) {
  if (model.is == type::string) {
    auto text = run.cast(x, type::string).text;
    return text.size() == model.text.size() && run.spend(text.size())
           && text == model.text;
  }
  if (x.is == type::decimal && model.is == type::integer)
    return x.number == model.number;
  return exactly(run.cast(x, model.is).number, x)
         == exactly(model.number, model);
}

/// Reads a price as a number only if it is compared with numbers alone.
value left_of(evaluation& run, const node& x, std::span<const node> others) {
  auto is_number = [](const node& other) {
    return other.what == node::kind::literal
           && (other.is == type::integer || other.is == type::decimal);
  };
  return x.what == node::kind::data && std::ranges::all_of(others, is_number)
           ? number_or_text(run, x)
           : run.of(x);
}

/// Whether JSON would not write the number like that: "0042" or "+49".
bool is_padded(std::string_view number) {
  auto digits = number.substr(number.starts_with('-') ? 1 : 0);
  return digits.starts_with('+')
         || (digits.size() > 1 && digits[0] == '0' && digits[1] != '.');
}

value equals(evaluation& run, const node& x) {
  auto left = left_of(run, x.operands[0], std::span{x.operands}.subspan(1));
  auto right = run.of(x.operands[1]);
  auto is_equal = is_same(run, left, right);
  if (is_equal && right.is != type::string && is_padded(left.text))
    run.padded_number = x.operands.data();
  return truth(is_equal);
}

value among(evaluation& run, const node& x) {
  auto list = std::span{x.operands}.subspan(1);
  auto left = left_of(run, x.operands[0], list);
  if (run.error != error_kind::none)
    return {};
  auto has_null = false;
  for (const auto& element : list) {
    auto candidate = run.of(element);
    if (take_null(run)) {
      has_null = true;
    } else if (is_same(run, candidate, left)) {
      if (left.is != type::string && is_padded(left.text))
        run.padded_number = x.operands.data();
      return truth(true);
    }
  }
  return has_null ? run.fail(error_kind::null) : truth(false);
}

template <class Compare>
value ordered(evaluation& run, const node& x) {
  auto left = number_or_text(run, x.operands[0]);
  auto right = number_or_text(run, x.operands[1]);
  if (auto second = time_in(run, right))
    if (auto first = time_in(run, left))
      return truth(Compare{}(*first, *second));
  auto as = left.is == type::decimal || right.is == type::decimal
              ? type::decimal
              : type::integer;
  auto second = run.cast(right, as).number; // Only the first error counts.
  return truth(Compare{}(exactly(run.cast(left, as).number, left),
                         exactly(second, right)));
}

value like(evaluation& run, const node& x) {
  auto text = run.string(x.operands[0]);
  auto found = is_like(text, x.operands[1].pieces, run.steps_left);
  return truth(run.spend(1) && found);
}

// -- integers -----------------------------------------------------------------

template <class Compute, bool Divides = false>
value arithmetic(evaluation& run, const node& x) {
  auto left = run.integer(x.operands[0]);
  auto right = run.integer(x.operands[1]);
  if (Divides && right == 0)
    return run.fail(error_kind::math);
  return checked_integer(run, Compute{}(left, right));
}

value negative(evaluation& run, const node& x) {
  return checked_integer(run, -run.integer(x.operands[0]));
}

value absolute(evaluation& run, const node& x) {
  return checked_integer(run, std::abs(run.integer(x.operands[0])));
}

// -- strings ------------------------------------------------------------------

value length(evaluation& run, const node& x) {
  return checked_integer(run, count_characters(run.string(x.operands[0])));
}

template <bool HasDelimiter>
value concat(evaluation& run, const node& x) {
  auto delimiter = HasDelimiter ? run.string(x.operands[0]) : "";
  auto parts = std::span{x.operands}.subspan(HasDelimiter ? 1 : 0);
  std::string_view made;
  for (const auto& part : parts) {
    if (&part != parts.data())
      made = run.join(made, delimiter);
    made = run.join(made, run.string(part));
  }
  return string_value(made);
}

template <bool ToUpper>
value in_case(evaluation& run, const node& x) {
  // Looking up a character takes much longer than copying it.
  constexpr size_t lookup_steps = 6;
  auto rest = run.string(x.operands[0]);
  std::string_view made;
  while (!rest.empty() && run.spend(lookup_steps)) {
    auto character = first_characters(rest, 1);
    rest.remove_prefix(character.size());
    made = run.join(made, change_case(character, ToUpper));
  }
  return string_value(made);
}

value trim(evaluation& run, const node& x) {
  return string_value(trim_spaces(run.string(x.operands[0])));
}

template <auto Take>
value one_end(evaluation& run, const node& x) {
  auto text = run.cast(run.of(x.operands[0]), type::string).text;
  auto n = run.integer(x.operands[1]);
  if (n < 0)
    return run.fail(error_kind::function_evaluation);
  text = Take(text, n);
  run.spend(text.size());
  return string_value(text);
}

value substring(evaluation& run, const node& x) {
  auto text = run.string(x.operands[0]);
  auto size = static_cast<int64_t>(count_characters(text));
  auto from = run.integer(x.operands[1]);
  auto n = x.operands.size() > 2 ? run.integer(x.operands[2]) : size;
  if (std::abs(from) > size || n < 0)
    return run.fail(error_kind::function_evaluation);
  auto rest = last_characters(text, from > 0 ? size - from + 1 : -from);
  return string_value(first_characters(rest, n));
}

constexpr auto operations = std::to_array<operation>({
  {"AND", syntax::logic, type::boolean, stop_at<false>},
  {"OR", syntax::logic, type::boolean, stop_at<true>},
  {"XOR", syntax::logic, type::boolean, either},
  {"=", syntax::comparison, type::boolean, equals},
  {"!=", syntax::comparison, type::boolean, opposite<equals>},
  {"<>", syntax::comparison, type::boolean, opposite<equals>},
  {"<", syntax::comparison, type::boolean, ordered<std::less<>>},
  {"<=", syntax::comparison, type::boolean, ordered<std::less_equal<>>},
  {">", syntax::comparison, type::boolean, ordered<std::greater<>>},
  {">=", syntax::comparison, type::boolean, ordered<std::greater_equal<>>},
  {"+", syntax::sum, type::integer, arithmetic<std::plus<>>},
  {"-", syntax::sum, type::integer, arithmetic<std::minus<>>},
  {"*", syntax::product, type::integer, arithmetic<std::multiplies<>>},
  {"/", syntax::product, type::integer, arithmetic<std::divides<>, true>},
  {"%", syntax::product, type::integer, arithmetic<std::modulus<>, true>},
  {"LIKE", syntax::postfix, type::boolean, like},
  {"NOT LIKE", syntax::postfix, type::boolean, opposite<like>},
  {"IN", syntax::postfix, type::boolean, among},
  {"NOT IN", syntax::postfix, type::boolean, opposite<among>},
  {"NOT", syntax::prefix, type::boolean, opposite<cast_to<type::boolean>>},
  {"-", syntax::prefix, type::integer, negative},
  {"EXISTS", syntax::prefix, type::boolean, exists},
  {"LENGTH", syntax::call, type::integer, length},
  {"CONCAT", syntax::call, type::string, concat<false>, 0, SIZE_MAX},
  {"CONCAT_WS", syntax::call, type::string, concat<true>, 1, SIZE_MAX},
  {"LOWER", syntax::call, type::string, in_case<false>},
  {"UPPER", syntax::call, type::string, in_case<true>},
  {"TRIM", syntax::call, type::string, trim},
  {"LEFT", syntax::call, type::string, one_end<first_characters>, 2, 2},
  {"RIGHT", syntax::call, type::string, one_end<last_characters>, 2, 2},
  {"SUBSTRING", syntax::call, type::string, substring, 2, 3},
  {"ABS", syntax::call, type::integer, absolute},
  {"INT", syntax::call, type::integer, cast_to<type::integer>},
  {"BOOL", syntax::call, type::boolean, cast_to<type::boolean>},
  {"STRING", syntax::call, type::string, cast_to<type::string>},
  {"TYPEOF", syntax::call, type::string, type_name},
  {"TRY", syntax::call, type::boolean, attempt},
});

} // namespace

const operation* find_operation(std::string_view name, syntax form) {
  for (const auto& x : operations)
    if (x.form == form && x.name == name)
      return &x;
  return nullptr;
}

} // namespace eventd::actors::cesql
