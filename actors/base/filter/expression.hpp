// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "actors/base/filter/filter.hpp"
#include "storage/model/error.hpp"

/// CloudEvents SQL 1.0, with the additions that docs/reference/filters.md
/// describes.
namespace eventd::actors::cesql {

/// How deep brackets, operators and calls may nest. It bounds the stack of
/// every function that walks an expression. A deeper one is refused.
inline constexpr size_t depth_max = 64;

enum class type : uint8_t {
  boolean,
  integer,
  string,
  decimal, ///< Our addition: any other number that JSON data may have.
};

struct value {
  type is = type::boolean;
  double number = 0; ///< Exact for an integer, and 0 or 1 for a boolean.
  /// The value of a string. For another type, its original spelling, or empty.
  std::string_view text = {};
};

/// The ways to write an operation. A later one binds more tightly.
enum class syntax : uint8_t {
  logic,
  comparison,
  sum,
  product,
  postfix, ///< LIKE and IN.
  prefix,
  call,
};

struct node;
class evaluation;

/// An operator or a function. It evaluates and casts its own operands.
struct operation {
  std::string_view name;
  syntax form;
  type returns;
  value (*apply)(evaluation&, const node&);
  size_t arguments_min = 1; ///< Only for a call.
  size_t arguments_max = 1;
};

/// @param name in upper case
/// @returns null if there is none
const operation* find_operation(std::string_view name, syntax form);

/// A sequence of member names and array indexes.
using data_path = std::vector<std::variant<std::string, size_t>>;

struct node {
  enum class kind : uint8_t { literal, attribute, data, operation };

  kind what = kind::literal;
  type is = type::boolean; ///< The type of a literal or an operation.
  size_t height = 1;
  double number = 0;
  std::string text = {};     ///< A literal's value, or an attribute's name.
  std::string spelling = {}; ///< How to print it, unless it is an operation.
  const operation* op = nullptr;
  std::vector<node> operands = {};      ///< AND and OR may have many.
  data_path path = {};                  ///< Only for data.
  std::vector<std::string> pieces = {}; ///< Only for the pattern of LIKE.

  bool applies(std::string_view name) const { return op && op->name == name; }
  bool reads_event() const {
    return what == kind::attribute || what == kind::data;
  }
  bool operator==(const node&) const = default;
};

struct expression {
  node root;
  std::string text; ///< As `print` writes it.
  std::vector<required_attribute> required;
  std::vector<node> names; ///< The attributes and fields for a `name_census`.
};

/// @errors `ec::invalid_request` with the position, in characters from 1. These
///   are the specification's ParseError and MissingFunctionError.
/// @param is_mixed is set if the text has two of AND, OR and XOR side by side,
///   with no brackets that say which comes first. May be null.
result<node> parse(std::string_view text, bool* is_mixed = nullptr);

/// Returns a text that `parse` turns into an equal node.
std::string print(const node& x);

/// Returns the name as an expression must spell it: in backticks if it is a
/// keyword or a number.
std::string spell_attribute(std::string_view name);

} // namespace eventd::actors::cesql
