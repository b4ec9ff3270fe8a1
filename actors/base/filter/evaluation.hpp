// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/filter/expression.hpp"
#include "actors/base/filter/parsed_data.hpp"
#include "storage/model/event.hpp"

namespace eventd::actors::cesql {

/// An evaluation may take `steps_base` steps, plus `steps_per_byte` for each
/// byte of the event. A step is about one byte of text that an operation reads
/// or writes. So every filter takes time linear in the size of the event.
inline constexpr size_t steps_base = 16'384;
inline constexpr size_t steps_per_byte = 64;

/// In parsed data, a number beyond 64 bits is a string that begins with this.
/// Unicode reserves U+FFFF for such internal use.
inline constexpr std::string_view huge_number_mark = "\uFFFF";

/// The most bytes of text that one evaluation may create. Each thread keeps a
/// buffer of this size.
inline constexpr size_t made_text_bytes_max = size_t{1} << 20;

/// As `event_view::find`, but also knows two names of Knative's filters:
/// `schemaurl`, and `datamediatype` for the content type without parameters.
std::optional<attribute_view> find_attribute(const event_view& event,
                                             std::string_view name);

/// Whether a reader sees this attribute, although no stored event has it.
bool is_added_by_reads(std::string_view name);

/// The specification's errors that depend on the event, and then our own.
enum class error_kind : uint8_t {
  none,
  math,
  cast,
  missing_attribute,
  function_evaluation,
  generic, ///< The evaluation exceeded one of the limits above.
  null,    ///< The data lacks a field. As NULL in SQL, it is only unknown.
  not_json,
  not_stored, ///< See `is_added_by_reads`.
};

/// Returns an integer if the number is whole and fits 32 bits, or else a
/// decimal.
value number_value(double x, std::string_view text = {});

/// Reads digits with an optional sign and fraction.
std::optional<value> read_number(std::string_view text);

/// Evaluates nodes for one event, in the specification's "fail fast mode": it
/// keeps the first error, and values mean nothing after that. Only AND, OR and
/// IN go on after a `null`.
///
/// It uses buffers of its thread. So a thread can have only one evaluation at a
/// time, and texts are valid only while it lives.
class evaluation {
public:
  explicit evaluation(const event_view& event)
    : steps_left(steps_base + steps_per_byte * event.record().size()),
      event_(event) {}

  value of(const node& x) {
    if (x.what == node::kind::literal)
      return {x.is, x.number, x.text};
    if (error != error_kind::none)
      return {};
    return x.op ? x.op->apply(*this, x) : read(*(last_read = &x));
  }

  value cast(const value& x, type to) {
    return x.is == to ? x : convert(x, to);
  }

  bool boolean(const node& x) { return cast(of(x), type::boolean).number != 0; }
  int64_t integer(const node& x) {
    return static_cast<int64_t>(cast(of(x), type::integer).number);
  }
  /// Also charges the steps for reading the text.
  std::string_view string(const node& x) {
    auto text = cast(of(x), type::string).text;
    return spend(text.size()) ? text : "";
  }

  /// Returns the two texts joined.
  std::string_view join(std::string_view front, std::string_view back);

  /// Charges these steps. If none is left then, it fails and returns false.
  bool spend(size_t steps) {
    steps_left = steps < steps_left ? steps_left - steps : 0;
    if (steps_left == 0)
      fail(error_kind::generic);
    return steps_left > 0;
  }

  value fail(error_kind why) {
    if (error == error_kind::none || why == error_kind::generic)
      error = why;
    return {};
  }

  /// Whether the event has this attribute or field, which may be `null`.
  /// Returns nothing if the evaluation has not parsed its data.
  std::optional<bool> has(const node& x);

  error_kind error = error_kind::none;
  size_t steps_left;
  bool charges_parsing = false;    ///< Whether parsing the data takes steps.
  const node* last_read = nullptr; ///< The last attribute or data that it read.
  const node* last_missing = nullptr; ///< The last that the event lacked.
  bool has_typed_null = false;        ///< TYPEOF has returned 'null'.
  /// The field or attribute whose text, such as "0042", has equalled a number.
  const node* padded_number = nullptr;
  /// An attribute that an OR has missed. By the specification, the result is
  /// then an error. The evaluation goes on to learn if that loses a match.
  const node* missed_in_or = nullptr;

private:
  value convert(const value& x, type to);
  value miss(error_kind why) {
    last_missing = last_read;
    return fail(why);
  }
  value read(const node& x);
  value read_data(const data_path& path);

  const event_view& event_;
  size_t made_bytes_ = 0;
  /// None until the data was parsed, and null if it is not JSON.
  std::optional<std::shared_ptr<const simdjson::dom::document>> json_;
};

} // namespace eventd::actors::cesql
