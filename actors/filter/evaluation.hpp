// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/filter/expression.hpp"
#include "storage/model/event.hpp"

namespace eventd::actors::cesql {

/// An evaluation may take so many steps, and so many more for each byte of the
/// event. A step is about one byte of text that an operation reads or writes.
/// So the time of every filter is linear in the size of the event.
inline constexpr size_t steps_base = 16'384;
inline constexpr size_t steps_per_byte = 64;

/// All texts that one evaluation makes. Each thread keeps this much room.
inline constexpr size_t made_text_bytes_max = size_t{1} << 20;

/// The specification's errors that depend on the event.
enum class error_kind : uint8_t {
  none,
  math,
  cast,
  missing_attribute,
  function_evaluation,
  generic, ///< It went beyond one of the limits above.
};

/// An integer if the number is whole and has 32 bits, else a decimal.
value number_value(double x, std::string_view text = {});

/// Reads digits with an optional sign and fraction.
std::optional<value> read_number(std::string_view text);

/// Evaluates nodes for one event, in the specification's "fail fast mode":
/// the first error stays, and values mean nothing after it. It uses buffers of
/// its thread, so a thread has one evaluation at a time, and texts hold until
/// the next one. It allocates only to grow those buffers.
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
    return x.op ? x.op->apply(*this, x) : read(x);
  }

  value cast(const value& x, type to) {
    return x.is == to ? x : convert(x, to);
  }

  bool boolean(const node& x) { return cast(of(x), type::boolean).number != 0; }
  int64_t integer(const node& x) {
    return static_cast<int64_t>(cast(of(x), type::integer).number);
  }
  /// Also pays for reading the text.
  std::string_view string(const node& x) {
    auto text = cast(of(x), type::string).text;
    return spend(text.size()) ? text : "";
  }

  /// Makes a text of both.
  std::string_view join(std::string_view front, std::string_view back);

  /// @returns false, and fails, if no step is left after these
  bool spend(size_t steps) {
    steps_left = steps < steps_left ? steps_left - steps : 0;
    if (steps_left == 0)
      fail(error_kind::generic);
    return steps_left > 0;
  }

  value fail(error_kind why) {
    if (error == error_kind::none)
      error = why;
    return {};
  }

  error_kind error = error_kind::none;
  size_t steps_left;

private:
  value convert(const value& x, type to);
  value read(const node& x);
  value read_data(const data_path& path);

  const event_view& event_;
  size_t made_bytes_ = 0;
  std::optional<bool> is_json_; ///< None until the data was parsed.
};

} // namespace eventd::actors::cesql
