// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "storage/model/error.hpp"

/// CloudEvents SQL 1.0, with the additions that docs/filters.md describes.
namespace eventd::actors::cesql {

/// How deep brackets, operators and calls may nest. It bounds the stack of
/// every function that walks an expression. A deeper one is refused.
inline constexpr size_t depth_max = 64;

enum class type : uint8_t {
  boolean,
  integer,
  string,
  decimal, ///< An addition: any other number that JSON data may have.
};

struct value {
  type is = type::boolean;
  double number = 0; ///< Exact for an integer, and 0 or 1 for a boolean.
  /// Of a string. Of another type, how it was written, or empty.
  std::string_view text = {};
};

/// How an operation is written. A later one binds more tightly.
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
  size_t arguments_min = 1; ///< Of a call.
  size_t arguments_max = 1;
};

/// @param name in upper case
/// @returns null if there is none
const operation* find_operation(std::string_view name, syntax form);

/// Names of members, and indexes of arrays.
using data_path = std::vector<std::variant<std::string, size_t>>;

struct node {
  enum class kind : uint8_t { literal, attribute, data, operation };

  kind what = kind::literal;
  type is = type::boolean; ///< Of a literal or an operation.
  size_t height = 1;
  double number = 0;
  std::string text = {};     ///< Of a literal, or the name of an attribute.
  std::string spelling = {}; ///< How to print it, unless it is an operation.
  const operation* op = nullptr;
  std::vector<node> operands = {};      ///< AND and OR may have many.
  data_path path = {};                  ///< Of data.
  std::vector<std::string> pieces = {}; ///< Of the pattern of LIKE.

  bool applies(std::string_view name) const { return op && op->name == name; }
  bool reads_event() const {
    return what == kind::attribute || what == kind::data;
  }
  bool operator==(const node&) const = default;
};

struct expression {
  node root;
  std::string text; ///< As `print` writes it.
};

/// @errors `ec::invalid_request` with the position, in characters from 1. These
///   are the specification's ParseError and MissingFunctionError.
result<node> parse(std::string_view text);

/// A text that `parse` turns into an equal node.
std::string print(const node& x);

/// How an expression names an attribute: in backticks, if it is a keyword.
std::string spell_attribute(std::string_view name);

} // namespace eventd::actors::cesql
