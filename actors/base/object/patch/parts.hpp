// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/base/object/patch/field_set.hpp"
#include "actors/base/object/schema.hpp"

/// Splits a document into parts that different managers can set. The parts of
/// an object are its fields. Those of a list with a `merge_key` or `is_set` are
/// its elements. Everything else is a single value: a text, a number, any other
/// list, and an empty object or list.
/// Pure; a document is nested at most `limits::json_depth_max` deep.
namespace eventd::actors {

/// The schema of a whole document: the fields of its kind, plus those that
/// every object has.
class document_schema {
public:
  explicit document_schema(const schema& fields);
  document_schema(const document_schema&) = delete;
  document_schema& operator=(const document_schema&) = delete;

  const schema& get() const { return all_; }

private:
  std::vector<field> fields_;
  schema all_;
};

/// Returns the schema of a field, or `schemas::any` if `shape` lacks it.
const schema& schema_of(const schema& shape, std::string_view field);

/// Returns the schema of the elements of a list, or the values of a map.
const schema& items_of(const schema& shape);

/// Returns the name of a list element in a `field_set`: "k:{\"port\":80}" or
/// "v:\"x\"". Returns none if the list is a single value, or the element has no
/// key.
std::optional<std::string> branch_of(const schema& list,
                                     const boost::json::value& element);

struct part {
  std::string branch; ///< Its name in a `field_set`.
  const boost::json::value* value;
  const schema* shape;
};

/// Returns the parts of `x`; none if it is a single value.
std::vector<part> parts_of(const schema& shape, const boost::json::value& x);

/// Returns all fields that are set in `x`.
field_set fields_of(const schema& shape, const boost::json::value& x);

struct difference {
  field_set set;  ///< Added or changed.
  field_set gone; ///< Removed.
};
difference compare(const schema& shape, const boost::json::value& was,
                   const boost::json::value& is);

/// Returns `x` with everything that `more` sets. An existing list element keeps
/// its position, and a new one comes last.
boost::json::value merged(const schema& shape, const boost::json::value& x,
                          const boost::json::value& more);

/// Returns `x` without the fields in `gone`, and without objects and lists that
/// this leaves empty. The fields in `kept` stay, and so does the key of an
/// element that has such a field.
boost::json::value pruned(const schema& shape, const boost::json::value& x,
                          const field_set& gone, const field_set& kept);

} // namespace eventd::actors
